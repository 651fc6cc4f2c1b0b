"""Fencing that needs no running code: a kernel timer kills the supervisor, and the supervisor's death kills Neo4j."""

from __future__ import annotations

import ctypes
import os
import signal
import time

#: The prefix of a command that the kernel kills when the thread that started it exits.
DIES_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL", "--"]
TIMER_ABSTIME = 1


def now() -> float:
    """A monotonic clock that also counts while the host is suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class SignalEvent(ctypes.Structure):
    """struct sigevent. A `notify` of 0 is SIGEV_SIGNAL."""

    _fields_ = (
        ("value", ctypes.c_void_p),
        ("signal", ctypes.c_int),
        ("notify", ctypes.c_int),
        ("padding", ctypes.c_char * 48),
    )


class KillTimer:
    """Sends SIGKILL to this process at a deadline, even if the process is stopped or blocked."""

    def __init__(self) -> None:
        self.libc, self.timer = ctypes.CDLL(None, use_errno=True), ctypes.c_void_p()
        event = SignalEvent(signal=signal.SIGKILL)
        self.check(self.libc.timer_create(time.CLOCK_BOOTTIME, ctypes.byref(event), ctypes.byref(self.timer)))

    def set(self, deadline: float) -> None:
        """`deadline` is a value of now(). 0 disarms the timer."""
        times = (ctypes.c_long * 4)(0, 0, int(deadline), int(deadline % 1 * 1e9))
        self.check(self.libc.timer_settime(self.timer, TIMER_ABSTIME, times, None))

    @staticmethod
    def check(result: int) -> None:
        if result:
            raise RuntimeError(f"The fencing timer failed: {os.strerror(ctypes.get_errno())}")
