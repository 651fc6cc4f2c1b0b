# Apache License 2.0 (see LICENSE)
"""Finishing what a killed dpkg has left half done, from a module on the host."""

from __future__ import annotations

import os
import time

from . import dpkg

DPKG = "/var/lib/dpkg"
POLL_SECONDS = 2
ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C.UTF-8"}
KEEP_CONFIGURATION = ("--force-confdef", "--force-confold")


def require_debian(module) -> None:
    if not os.path.isdir(DPKG):
        module.fail_json(
            msg=f"This host is not a Debian system ({DPKG} does not exist), so its packages can't be managed."
        )


def last_output(out: str, err: str) -> str:
    """The end of both streams. apt often prints the cause to stdout, and only a summary to stderr."""
    return "\n".join(text[-800:] for text in (out.strip(), err.strip()) if text)


def status() -> str:
    with open(f"{DPKG}/status", encoding="utf-8", errors="replace") as file:
        return file.read()


def finish_interrupted_work(module, lock_timeout_seconds: int) -> bool:
    """Run what apt asks for in words: dpkg --configure -a. True when it was due."""
    if not dpkg.interrupted(os.listdir(f"{DPKG}/updates")):
        return False
    if module.check_mode:
        return True
    deadline = time.monotonic() + lock_timeout_seconds
    command = ["dpkg", *KEEP_CONFIGURATION, "--configure", "-a"]
    while True:
        rc, out, err = module.run_command(command, environ_update=ENVIRONMENT)
        if rc == 0:
            return True
        # The apt of a run that was killed may still be at work; what it finishes needs no repair.
        if "lock" not in err or time.monotonic() > deadline:
            module.fail_json(
                msg=(
                    f"A package installation on this host was interrupted, and `{' '.join(command)}` failed to "
                    f"complete it: {last_output(out, err)}"
                )
            )
        time.sleep(POLL_SECONDS)


def index_age_seconds() -> float:
    """Since apt's index was last read anew; the first of these is only kept where something asks for it."""
    for path in ("/var/lib/apt/periodic/update-success-stamp", "/var/lib/apt/lists"):
        if os.path.exists(path):
            return time.time() - os.stat(path).st_mtime
    return float("inf")


def install(module, names: list[str]) -> tuple[int, str, str]:
    """Of a module that has lock_timeout_seconds. Services start as their packages want it."""
    command = ["apt-get", "install", "--yes", "--quiet", "--no-install-recommends"]
    command += [f"--option=Dpkg::Options::={option}" for option in KEEP_CONFIGURATION]
    command += [f"--option=DPkg::Lock::Timeout={module.params['lock_timeout_seconds']}"]
    if module.check_mode:
        command.append("--simulate")
    return module.run_command([*command, *names], environ_update=ENVIRONMENT)


def update_index(module) -> None:
    """Of a module that has lock_timeout_seconds."""
    deadline = time.monotonic() + module.params["lock_timeout_seconds"]
    while True:
        rc, out, err = module.run_command(["apt-get", "update", "-q"], environ_update=ENVIRONMENT)
        if rc == 0 and "W: Failed to fetch" not in err:
            return
        if "lock" not in err or time.monotonic() > deadline:
            module.fail_json(
                msg=(
                    f"apt-get update failed: {last_output(out, err)} Check the apt sources in /etc/apt and "
                    "platform_package_proxy."
                )
            )
        time.sleep(POLL_SECONDS)
