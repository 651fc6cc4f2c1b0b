# Apache License 2.0 (see LICENSE)
"""The options of the modules that manage a daemon's files and system user."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  files:
    description: The files and directories, processed in order. List a directory before the files in it.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path of the file or directory.
        type: path
        required: true
      state:
        description: Whether the path is a file with O(files[].content), a directory, a symbolic link to O(files[].src), or absent.
        type: str
        choices: [file, directory, link, absent]
        default: file
      content:
        description: Content of the file. A final newline is added if it is missing.
        type: str
      src:
        description: Target of the link, which need not exist. The link replaces a file at its path. Owner, group and mode do not apply to links.
        type: path
      owner:
        description: Owner of the file or directory.
        type: str
        default: root
      group:
        description: Group of the file or directory.
        type: str
        default: root
      mode:
        description: Permissions, as four octal digits.
        type: str
        default: "0644"
      validate:
        description:
          - Command that validates the new file before it is installed. C(%s) is replaced by the path of a temporary file with the same extension.
          - If validation fails, the file is not installed and the task fails with the command's output.
        type: str
      in_place:
        description: Write into the existing file instead of replacing it, for bind mounts that can't be replaced.
        type: bool
        default: false
  look_for:
    description:
      - Paths to test for existence before any change. Existing paths are returned in RV(found_paths), which saves a separate C(stat) task.
    type: list
    elements: path
    default: []
  user:
    description: The daemon's system user.
    type: dict
    suboptions:
      name:
        description: Name of the user and of its primary group.
        type: str
        required: true
      home:
        description:
          - The home directory, which is not created. If this option is set, a missing user is created, and the user's shell is C(nologin).
          - Omit it for a user that a package creates. The module then manages only O(user.groups).
        type: path
      groups:
        description: Existing groups to add the user to. The user keeps its other groups.
        type: list
        elements: str
        default: []
"""
