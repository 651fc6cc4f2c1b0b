"""The content of a message: text, and images as data URLs."""

from __future__ import annotations

import base64
import contextlib
import re
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator

DATA_URL = re.compile(r"data:image/[\w.+-]+;base64,")


def valid_base64(data: str) -> str:
    with contextlib.suppress(ValueError):
        if base64.b64decode(data, validate=True):
            return data
    raise ValueError("the image's data is empty or is not valid base64")


def _data_url(url: str) -> str:
    """A model server that fetched URLs would give clients access to the internal network."""
    if not (start := DATA_URL.match(url)):
        raise ValueError("an image must be a URL that starts with data:image/<type>;base64,")
    valid_base64(url[start.end() :])
    return url


def as_parts(kind: str) -> BeforeValidator:
    """Turns a text into one part. With a union, each error would also complain that the list is no text."""

    def convert(value: Any) -> Any:
        return [{"type": kind, "text": value}] if isinstance(value, str) else value

    return BeforeValidator(convert, json_schema_input_type=str | list[dict[str, Any]])


DataUrl = Annotated[str, AfterValidator(_data_url)]
