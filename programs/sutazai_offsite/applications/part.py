"""One part of an application's data, as seen from one host."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable
from pathlib import Path

from ..restic import Settings

#: Downloads the part into the given new directory, and returns the directory with the part's files.
Download = Callable[[Path], Path]


class Part(ABC):
    def __init__(self, settings: Settings, application: str, options: Settings) -> None:
        self.settings, self.application, self.options = settings, application, options

    @property
    def work(self) -> Path:
        return Path(self.settings["directory"], "work", self.application)

    @abstractmethod
    def is_here(self) -> bool:
        """Whether this host is in charge of the part."""

    @abstractmethod
    def export(self, directory: Path) -> Path | None:
        """Returns the directory to save, which may be the given empty one, or None if the part does not exist."""

    @abstractmethod
    def stage(self, download: Download) -> None:
        """Loads and checks the backup next to the live data."""

    @abstractmethod
    def activate(self) -> None:
        """Replaces the live data with the staged data."""

    @abstractmethod
    def clean(self) -> None:
        """Deletes what `stage` and `activate` have left."""
