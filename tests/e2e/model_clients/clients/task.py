"""What every Python client is asked to do. task.json has the texts, which the Node.js clients share."""

import asyncio
import inspect
import json
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, Literal

from pydantic import BaseModel

TASK = json.loads(Path(__file__).with_name("task.json").read_text(encoding="utf-8"))
QUESTION, WEATHER, TEXTS, TOKENS = TASK["question"], TASK["weather"], TASK["texts"], TASK["tokens"]
City = Literal["Paris", "Rome"]
calls: list[str] = []


class Place(BaseModel):
    city: City


def weather(city: City) -> str:
    """The weather in a city."""
    calls.append(city)
    return f"It is sunny in {city}."


def user(text: str) -> list[Any]:
    return [{"role": "user", "content": text}]


def run(*features: Callable[[], Any]) -> None:
    """Runs the function that the command line names, and prints its result as JSON."""
    name = sys.argv[1]
    result = next(each for each in features if each.__name__ == name)()
    if inspect.iscoroutine(result):
        result = asyncio.run(result)
    if isinstance(result, Place):
        result = result.model_dump()
    print(json.dumps({"calls": calls, "text": result} if name == "tools" else result))
