"""Takes a request out of one host's queue when another host has a free slot."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable

import httpx

from sutazai_runtime.clients import model_call

# Ollama and llama-server send "100 Continue" when they get such a request. Until then, it is in the queue of their proxy.
REPORT_START = {"Expect": "100-continue"}
# Gives a request its place in the queue back, if another one took the free slot first.
WAITED_HEADER = "X-Sutazai-Waited-Ms"
PROBE_SECONDS = 1.0


class Vacancy(Exception):
    def __init__(self, address: str) -> None:
        super().__init__(f"the model server {address} has a free slot")
        self.address = address


class VacancyWatch:
    def __init__(self, addresses: Iterable[str], is_free: Callable[[str], bool]) -> None:
        self._is_free, self._times_free = is_free, dict.fromkeys(addresses, 0)
        self._next_probe = time.monotonic() + PROBE_SECONDS

    def check(self) -> None:
        """Raises Vacancy, but only in the call after the probe, because the request can start during a probe."""
        for address, times in self._times_free.items():
            if times > 1:  # a busy host's slot is also free for a moment between two requests
                raise Vacancy(address)
        if time.monotonic() < self._next_probe:
            return
        with model_call.running(model_call.ModelCall()):
            for address, times in list(self._times_free.items()):
                try:
                    self._times_free[address] = times + 1 if self._is_free(address) else 0
                except httpx.HTTPError:
                    self._times_free[address] = 0
        self._next_probe = time.monotonic() + PROBE_SECONDS
