"""Reads a request's JSON body at a bounded cost in CPU time and memory."""

from __future__ import annotations

import json
import re
from http import HTTPStatus
from typing import Any

from starlette.requests import ClientDisconnect, Request

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.parsing import quoted, too_deep
from sutazai_runtime.agent.settings import Limits


async def body_of(request: Request, limits: Limits) -> Any:
    """Ignores the content type, because curl's default declares a form. Pass the result to `parsing.parsed`."""
    data = await _read(request, limits.max_body_bytes)
    try:
        text = data.decode(json.detect_encoding(data), "surrogatepass")
        if has_more_values(text, limits.max_json_values):
            raise Problem(
                HTTPStatus.REQUEST_ENTITY_TOO_LARGE,
                f"the request body has more than the limit of {limits.max_json_values} JSON values",
            )
        return json.loads(text, object_pairs_hook=_object)
    except RecursionError:
        raise too_deep(limits) from None
    except (json.JSONDecodeError, UnicodeDecodeError) as error:
        raise Problem(HTTPStatus.BAD_REQUEST, f"the request body is not valid JSON: {error}") from error
    # Python refuses to convert an integer of more than 4300 digits.
    except ValueError as error:
        raise Problem(HTTPStatus.BAD_REQUEST, "the request body has a number that does not fit into 64 bits") from error


def _object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Parsers disagree about which of two values for a key counts, so a repeated key is rejected."""
    found = dict(pairs)
    if len(found) < len(pairs):
        # The dictionary keeps the order of first occurrences, so the first difference is a repeated key.
        index = next((index for index, key in enumerate(found) if key != pairs[index][0]), len(found))
        raise Problem(HTTPStatus.BAD_REQUEST, f"the request body repeats the key {quoted(pairs[index][0])}")
    return found


async def _read(request: Request, limit: int) -> bytearray:
    too_large = Problem(
        HTTPStatus.REQUEST_ENTITY_TOO_LARGE, f"the request body is larger than the limit of {limit} bytes"
    )
    declared = request.headers.get("content-length", "")
    if re.fullmatch("[0-9]{1,20}", declared) and int(declared) > limit:
        raise too_large
    data = bytearray()
    try:
        async for part in request.stream():
            data += part
            if len(data) > limit:
                raise too_large
    except ClientDisconnect:
        raise Problem(HTTPStatus.BAD_REQUEST, "the connection was closed before the request body ended") from None
    return data


def has_more_values(text: str, limit: int) -> bool:
    """Counts without parsing, because a parsed `{}` takes 25 times its size. The count is exact for valid JSON."""
    if len(text) <= limit:
        return False
    unescaped = text.replace("\\\\", "").replace('\\"', "")
    # A value has at most four quotes, two of them in its key.
    if unescaped.count('"') > 4 * limit:
        return True
    structure = "s".join(unescaped.split('"')[::2])
    for space in " \t\r\n":
        structure = structure.replace(space, "")
    filled = structure.count("[") + structure.count("{") - structure.count("[]") - structure.count("{}")
    return 1 + filled + structure.count(",") > limit
