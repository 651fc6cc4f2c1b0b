"""The agent by gRPC: the standard health service, and Tasks (tasks.proto)."""

from __future__ import annotations

import math
from typing import Any

import grpc.aio
from grpc_health.v1 import health_pb2, health_pb2_grpc
from grpc_health.v1._async import HealthServicer

from sutazai_runtime.agent import tasks_pb2, tasks_pb2_grpc
from sutazai_runtime.agent.callers import CALLER
from sutazai_runtime.agent.handling import Outcome, submit
from sutazai_runtime.agent.identity import IdentitySettings, Verifier
from sutazai_runtime.agent.lookup import FindInHistory, find
from sutazai_runtime.agent.parsing import invalid, parsed
from sutazai_runtime.agent.rpc_access import RpcAccess
from sutazai_runtime.agent.service import Service
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.core.settings import CannotStart
from sutazai_runtime.schemas.memory import RecallRequest, plain

SERVICE = "sutazai.agent.v1.Tasks"


def answer_of(outcome: Outcome) -> tasks_pb2.Answer:
    body = outcome.body()
    known = {field.name for field in tasks_pb2.Answer.DESCRIPTOR.fields}
    recalled = body.pop("recalled", ())
    return tasks_pb2.Answer(recalled=recalled, **{key: str(value) for key, value in body.items() if key in known})


class Tasks(tasks_pb2_grpc.TasksServicer):
    def __init__(self, settings: AgentSettings, service: Service, history: FindInHistory | None = None) -> None:
        self._settings, self._service, self._history = settings, service, history

    async def Submit(self, request: Any, context: Any) -> tasks_pb2.Answer:
        body = {name: getattr(request, name) for name in ("tenant_id", "agent_id", "prompt", "recall")}
        task = plain(parsed({**body, "task_id": request.task_id or None}, RecallRequest, self._settings))
        CALLER.get().require(task.tenant_id)
        longest = self._settings.wait_seconds
        wait = request.wait_seconds if request.HasField("wait_seconds") else longest
        if math.isnan(wait) or wait < 0:
            raise invalid((("wait_seconds",), "Input should be a number of 0 or more"))
        return answer_of(await submit(self._service, task, min(wait, longest)))

    async def Get(self, request: Any, context: Any) -> tasks_pb2.Answer:
        return answer_of(
            await find(self._service, request.task_id, CALLER.get(), request.tenant_id or None, self._history)
        )


class Rpc:
    """The server, and its health, which says that it doesn't serve before it stops."""

    def __init__(
        self,
        settings: AgentSettings,
        service: Service,
        verifier: Verifier | None = None,
        history: FindInHistory | None = None,
    ) -> None:
        # What a client may send is limited as it is by HTTP.
        # Without so_reuseport a second agent on the same port would take half of the calls, unnoticed.
        self.server = grpc.aio.server(
            interceptors=[RpcAccess(verifier or Verifier(IdentitySettings.load()))],
            options=[("grpc.max_receive_message_length", settings.max_body_bytes), ("grpc.so_reuseport", 0)],
        )
        self.health = HealthServicer()
        health_pb2_grpc.add_HealthServicer_to_server(self.health, self.server)
        tasks_pb2_grpc.add_TasksServicer_to_server(Tasks(settings, service, history), self.server)  # type: ignore[no-untyped-call]  # generated without types
        address = f"{settings.host}:{settings.grpc_port}"
        try:
            self.server.add_insecure_port(address)
        except RuntimeError as error:
            raise CannotStart(f"cannot listen on {address} (SUTAZAI_AGENT_GRPC_PORT): {error}") from error

    async def start(self) -> None:
        await self.server.start()
        await self.set_serving(True)

    async def set_serving(self, serving: bool) -> None:
        statuses = health_pb2.HealthCheckResponse
        for name in ("", SERVICE):
            await self.health.set(name, statuses.SERVING if serving else statuses.NOT_SERVING)

    async def drain(self) -> None:
        await self.health.enter_graceful_shutdown()

    async def stop(self, seconds: float) -> None:
        await self.server.stop(seconds)
