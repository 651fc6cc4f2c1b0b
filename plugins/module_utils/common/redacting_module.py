# Apache License 2.0 (see LICENSE)
"""A base class for modules whose options are free-form, such as file contents, and so can contain secrets.

`no_log` on such an option would blank the whole diff and every error message that quotes a part of it.
"""

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule

HIDDEN_CHANGE = "(only redacted values differ)"


def redacted(data: Any) -> Any:
    # Imported here, because most module runs show no diff and need not compile the patterns.
    from ansible_collections.sutazai.platform.plugins.module_utils.common.redaction import Redactor

    return Redactor().data(data)  # type: ignore[no-untyped-call]  # redaction.py has no annotations


def redacted_diff(diff: Any) -> Any:
    """The diff without secrets. A change that redaction would hide is still reported."""
    from ansible_collections.sutazai.platform.plugins.module_utils.common.redaction import redacted_file

    if isinstance(diff, list):
        return [redacted_diff(entry) for entry in diff]
    files = {side: redacted_file(diff[side]) for side in ("before", "after") if isinstance(diff.get(side), str)}
    result = redacted({**diff, **files})
    if diff.get("before") != diff.get("after") and result.get("before") == result.get("after"):
        return {**result, "before": "", "after": f"{HIDDEN_CHANGE}\n"}
    return result


class RedactingModule(AnsibleModule):
    """Keeps its arguments out of the host's journal and its result, and redacts its diff and error message."""

    def log(self, msg: str, log_args: dict[str, str] | None = None) -> None:
        if msg.startswith("Invoked with"):
            msg, log_args = "Invoked", None
        super().log(msg, log_args)

    def exit_json(self, **result: Any) -> None:
        super().exit_json(**self._without_secrets(result))

    def fail_json(self, msg: str, **result: Any) -> None:
        super().fail_json(redacted(msg), **self._without_secrets(result))

    def _without_secrets(self, result: dict[str, Any]) -> dict[str, Any]:
        diff = result.pop("diff", None)
        if diff and self._diff:
            result["diff"] = redacted_diff(diff)
        return {**result, "invocation": {"module_args": {}}}
