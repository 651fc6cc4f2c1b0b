"""An application's setting `backup`, and the parts of its data that a backup contains."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

Application = Mapping[str, Any]
DEFAULTS = {"interval_hours": 24, "keep_days": 7}
MAXIMA = {"interval_hours": 24, "keep_days": 3650}


def _all_parts(application: Application) -> dict[str, dict[str, str]]:
    found: dict[str, dict[str, str]] = {}
    if store := application["stores"].get("postgresql"):
        for database in store["databases"].values():
            found[f"postgresql/{database}"] = {"kind": "database", "database": database, "owner": store["user"]}
    if "redis" in application["stores"]:
        found["redis"] = {"kind": "redis"}
    for volume in application["volumes"]:
        if volume["storage"] != "external":
            place = {key: volume[key] for key in ("docker_name", "path")}
            found[f"volumes/{volume['name']}"] = {"kind": volume["storage"], **place}
    return found


def _selectors(part: str) -> set[str]:
    return {part, part.partition("/")[0]}


def problems(application: Application) -> list[str]:
    found = []
    for key, value in (application["settings"].get("backup") or {}).items():
        if key == "exclude":
            known = sorted({each for part in _all_parts(application) for each in _selectors(part)})
            if not isinstance(value, list) or any(each not in known for each in value):
                found.append(f"backup.exclude is {value!r}. Set it to a list with some of [{', '.join(known)}].")
        elif key == "expire":
            if not isinstance(value, list) or not all(re.fullmatch(r"\d{8}T\d{6}Z", str(each)) for each in value):
                found.append(f"backup.expire is {value!r}. Set it to a list of times, such as [20261124T220000Z].")
        elif key not in DEFAULTS:
            found.append(f"backup.{key} is unknown. Use one of {', '.join(DEFAULTS)}, exclude, expire.")
        elif isinstance(value, bool) or not isinstance(value, int) or not 1 <= value <= MAXIMA[key]:
            found.append(f"backup.{key} is {value!r}. Set it to a whole number from 1 to {MAXIMA[key]}.")
    return found


def parts(application: Application) -> dict[str, dict[str, str]]:
    if (chosen := application["settings"].get("backup")) is False or application["state"] == "absent":
        return {}
    excluded = (chosen or {}).get("exclude", [])
    return {name: part for name, part in _all_parts(application).items() if _selectors(name).isdisjoint(excluded)}


def policy(application: Application) -> dict[str, Any]:
    chosen = application["settings"].get("backup") or {}
    numbers = {key: chosen.get(key, default) for key, default in DEFAULTS.items()}
    # The limit leaves time for a slow backup and for a few hourly retries.
    return {**numbers, "max_age_seconds": (numbers["interval_hours"] + 6) * 3600, "parts": parts(application)}
