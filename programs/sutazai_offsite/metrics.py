"""The results of uploads and drills, as a file for the node exporter's textfile collector."""

from __future__ import annotations

import fcntl
import json
from collections.abc import Iterable
from pathlib import Path

from .restic import Settings, write
from .stores import Store


def publish(settings: Settings, stores: Iterable[Store]) -> None:
    with Path(settings["state_directory"], "metrics.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        lines = []
        for store in stores:
            upload, drill = store.recorded("upload"), store.recorded("drill")
            values = {
                # Absent while a rebuild only downloads, so that no alert fires.
                "configured_timestamp_seconds": store.recorded("configured").get("time"),
                "upload_interval_seconds": settings["interval_seconds"],
                "upload_timestamp_seconds": upload.get("time"),
                "backup_max_age_seconds": settings["max_age_seconds"],
                "backup_timestamp_seconds": upload.get("data_time") or None,
                "drill_max_age_seconds": settings["drill_max_age_seconds"],
                "drill_timestamp_seconds": drill.get("time"),
                "drill_rpo_seconds": drill["rpo_seconds"] if drill.get("passed") else None,
                "drill_rto_seconds": drill["rto_seconds"] if drill.get("passed") else None,
            }
            label = f'store="{store.name}"'
            lines += [
                f"sutazai_offsite_{name}{{{label}}} {value}" for name, value in values.items() if value is not None
            ]
            if drill:
                labels = f"{label},backup={json.dumps(drill['backup'])}"
                lines.append(f"sutazai_offsite_drill_failed{{{labels}}} {int(not drill['passed'])}")
        write(Path(settings["metrics_file"]), "".join(f"{line}\n" for line in sorted(lines)), 0o644)
