"""How many messages wait in RabbitMQ's queues, from its management API."""

from __future__ import annotations

import base64
import re
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any
from urllib.parse import quote

from sutazai_runtime.autoscaler.decision import Missing, Reading
from sutazai_runtime.clients.http import Api, Refused, Unreachable, read_secret
from sutazai_runtime.core.tls import Tls

#: Messages are counted without collecting the statistics of rates, which cost the broker much more.
TOTALS = "disable_stats=true&enable_queue_totals=true"
#: What only the statistics know: how many messages have been acknowledged each second, in the last five and in the last minute.
RATES = "columns=name,state,messages_ready,message_stats.ack_details,message_stats.publish_details&msg_rates_age=60&msg_rates_incr=5"
#: The names that core.partitioning.backlog_name returns.
BACKLOG = re.compile(r"\.backlog\.\d+$")
#: Three nodes that swallow all packets shall not cost the lock.
TIMEOUT_SECONDS = 3.0


class RabbitMQ:
    """A cluster: the first node that answers is asked, and the next time it is asked first."""

    def __init__(self, urls: Sequence[str], username: str, password_file: str, tls: Tls | None = None) -> None:
        def headers() -> Mapping[str, str]:
            pair = base64.b64encode(f"{username}:{read_secret(password_file)}".encode()).decode()
            return {"Authorization": f"Basic {pair}"}

        self.nodes = [Api(url, tls, headers, TIMEOUT_SECONDS) for url in urls]

    def queues(self, virtual_host: str, what: str = TOTALS) -> Any:
        """The queues of a virtual host, as RabbitMQ describes them."""
        path = f"/api/queues/{quote(virtual_host, safe='')}?{what}"
        failures = []
        for node in list(self.nodes):
            try:
                answer = node.request("GET", path)
            except Unreachable as error:
                failures.append(str(error))
                continue
            if answer.ok:
                self.nodes.sort(key=lambda other: other is not node)
                return answer.data
            if answer.status in (401, 403):
                raise Refused(
                    answer.status,
                    f"{node.url} rejected the user ({answer.status}). Check the password. The user needs the tag management and "
                    f'permissions in the virtual host "{virtual_host}"; empty permissions ("^$") are enough.',
                )
            if answer.status == 404:
                raise Refused(404, f'{node.url} has no virtual host "{virtual_host}".')
            # A node that starts or stops answers with an error; another one may do better.
            failures.append(f"{node.url} returned {answer.status}")
        raise Unreachable("; ".join(failures))


def queue_length(document: Any, wanted: Sequence[str], at: float, field: str = "messages_ready") -> Reading | Missing:
    """The messages that wait for a consumer in all wanted queues together; or those that consumers have, by another field.

    A queue that is described without numbers has an unknown length, not none. RabbitMQ says 0, though, for up to 5 s after a quorum queue
    has got another leader; that is shorter than a rule's stabilization_seconds.
    """
    found = _matching(document, wanted)
    if isinstance(found, Missing):
        return found
    silent = sorted(name for name, queue in found.items() if not _is_count(queue.get(field)))
    if silent:
        states = ", ".join(f"{name} ({found[name].get('state', 'in an unknown state')})" for name in silent[:5])
        return Missing(f"RabbitMQ reports no message count for {states}")
    return Reading(float(sum(queue[field] for queue in found.values())), at)


def queue_seconds(document: Any, wanted: Sequence[str], at: float, workers: int) -> Reading | Missing:
    """For how long so many workers have work with what waits, all of them together: the length, by the speed at which tasks have been done lately.

    Divided by the workers it is how long a task waits that comes now.
    """
    waiting, found = queue_length(document, wanted, at), _matching(document, wanted)
    if isinstance(waiting, Missing) or isinstance(found, Missing) or not waiting.total:
        return waiting
    speed = max(_speed(found, name) for name in ("rate", "avg_rate"))
    if not speed:
        return Missing("no task was completed in the last minute, so the wait time cannot be estimated")
    return Reading(waiting.total / speed * workers, at)


def _speed(queues: Mapping[str, Mapping[str, Any]], name: str) -> float:
    """Completed tasks per second. A task that moves to a backlog queue is acknowledged in its partition without being completed."""

    def rate(details: str, of_backlogs: bool) -> float:
        chosen = (queue for key, queue in queues.items() if bool(BACKLOG.search(key)) == of_backlogs)
        # An idle queue has no statistics.
        return sum(float(((queue.get("message_stats") or {}).get(details) or {}).get(name) or 0) for queue in chosen)

    return rate("ack_details", True) + max(0.0, rate("ack_details", False) - rate("publish_details", True))


def _matching(document: Any, wanted: Sequence[str]) -> dict[str, dict[str, Any]] | Missing:
    if not isinstance(document, list) or not all(isinstance(queue, dict) and "name" in queue for queue in document):
        return Missing("RabbitMQ's response is not a list of queues")
    found: dict[str, dict[str, Any]] = {}
    for pattern in wanted:
        matching = {queue["name"]: queue for queue in document if fnmatchcase(queue["name"], pattern)}
        if not matching:
            return Missing(f'RabbitMQ has no queue "{pattern}"')
        found |= matching
    return found


def _is_count(value: Any) -> bool:
    return isinstance(value, int) and not isinstance(value, bool) and value >= 0
