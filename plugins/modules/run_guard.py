"""Documents the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_guard
short_description: Lock the platform for this run, and reject an inventory that is older than the applied one or has a revoked key
version_added: "0.3.0"
description:
  - Run the step V(request) on a few hosts in a fixed order, and then the step V(hold) on the same hosts.
  - A process on the controller renews the lock every 10 seconds, and releases it when C(ansible-playbook) exits. Otherwise, the lock expires after 60
    seconds. That process stops the run if the controller was suspended for longer, or if a later run has started.
  - The revision is the inventory's Git commit and its uncommitted files.
  - A consumer's key or a signing key is revoked once an inventory without that key is recorded.
  - The task never fails, but returns RV(refusal). A host that is unreachable or cannot store the files causes a warning.
options:
  step:
    description: V(request) takes a provisional lock and reads the applied revision. V(hold) keeps or releases the lock, and records the revision.
    type: str
    choices: [request, hold]
    required: true
  requests:
    description: The results of the step V(request).
    type: list
    elements: dict
    default: []
  last:
    description: Whether this is the last host of the step V(hold), which waits until an evicted run has stopped.
    type: bool
    default: true
  recovery:
    description: Whether the run is a disaster recovery. It takes the lock of any other kind of run, and accepts an older inventory with a warning.
    type: bool
    default: false
  defer:
    version_added: 0.4.0
    description: Whether a recovery continues without the lock instead of taking it from another run. Repeat both steps before the first change.
    type: bool
    default: false
  inherited:
    version_added: 0.4.0
    description: The RV(state) of the lost hosts, which a rebuild reads from the bucket.
    type: dict
    default: {}
  restore_keys:
    version_added: 0.4.0
    description: The code from the refusal, which accepts revoked keys again.
    type: str
    default: ""
  record:
    description: Whether to record the inventory as applied. Turn it off for a run that deploys nothing, so that its branch blocks no other clone.
    type: bool
    default: true
  take_lock:
    description: The ID of a run whose lock this run takes. That run then stops.
    type: str
    default: ""
  rollback:
    description: The code from the refusal, which accepts an older inventory.
    type: str
    default: ""
  wait_seconds:
    description: How long to wait for another run to finish.
    type: int
    default: 0
  root:
    description: A prefix for the paths C(/run/sutazai-runs), C(/var/lib/sutazai-revision) and C(/var/lib/sutazai-guard) on the host.
    type: str
    default: ""
attributes:
  check_mode:
    description: Takes no lock and records nothing. An older inventory or a revoked key causes a warning.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Request the lock
  sutazai.platform.run_guard:
    step: request
  register: requested

- name: Hold the lock until the run exits
  sutazai.platform.run_guard:
    step: hold
    requests: ["{{ requested }}"]
  register: held
  failed_when: held.refusal | length > 0
"""

RETURN = r"""
refusal:
  description: Why the run must stop, or an empty string.
  type: str
  returned: always
unavailable:
  description: Whether the host could not store the lock or the revision.
  type: bool
  returned: if true
applied:
  description: The revision that the host has recorded.
  type: dict
  returned: by the step V(request), if there is one
state:
  description: The platform's random C(id), the C(number), ID (C(run)) and C(operator) of its last run, and a counter for each of its C(keys).
  type: dict
  returned: if the host has recorded it
revoked:
  description: Whether the platform has a revoked key.
  type: bool
  returned: by the step V(hold), with RV(state)
older:
  description: What the inventory lacks, if a recovery or check mode accepts it, or an empty string.
  type: str
  returned: by the step V(hold)
held:
  description: Whether the run may change the platform.
  type: bool
  returned: by the step V(hold), if true
evicted:
  description: For the ID of each run whose lock was taken, whether that run may still be alive.
  type: dict
  returned: by the step V(request), if it got the lock
nested:
  description: Whether the lock's holder has started this run, which then needs no lock.
  type: bool
  returned: by the step V(request), if true
"""
