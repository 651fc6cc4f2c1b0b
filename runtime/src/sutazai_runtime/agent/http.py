"""The agent by HTTP: /v1/tasks, /health, /metrics. Errors are application/problem+json."""

from __future__ import annotations

import logging
import re
import time
from http import HTTPStatus

from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse, Response
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, Counter, Gauge, Histogram, generate_latest
from pydantic import BaseModel, Field
from starlette.datastructures import MutableHeaders
from starlette.exceptions import HTTPException
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from sutazai_runtime import __version__
from sutazai_runtime.agent.access import OPEN_PATHS
from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.callers import caller_of
from sutazai_runtime.agent.consumers import Consumers
from sutazai_runtime.agent.erasure import add_erasure
from sutazai_runtime.agent.handling import Outcome, Problem, failure_status, submit
from sutazai_runtime.agent.history import add_history
from sutazai_runtime.agent.lookup import find
from sutazai_runtime.agent.model_api.errors import client_fields
from sutazai_runtime.agent.model_api.routes import BODIES, add_model_api
from sutazai_runtime.agent.openapi import add_openapi, query_parameters
from sutazai_runtime.agent.parsing import edge_request_id, parsed, parsed_query, quoted
from sutazai_runtime.agent.service import Service
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.clients.history.reader import History
from sutazai_runtime.core import tracing
from sutazai_runtime.schemas.erasure import Scope as ErasureScope
from sutazai_runtime.schemas.memory import ForgetRequest, RecallRequest, SearchRequest, StoreRequest, plain
from sutazai_runtime.schemas.task import LARGEST_TENANT, TaskRequest

PROBLEM = "application/problem+json"
# An agent that is about to go, or overloaded, is one of many: another one may answer at once.
RETRY_AFTER_SECONDS = "1"
TRACE_ID = "x-trace-id"
BUCKETS = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 600)

log = logging.getLogger(__name__)


class Health:
    """Whether the agent wants new requests."""

    def __init__(self) -> None:
        self.draining = False
        #: Whether other agents reach Redis and this one does not. A new container would not help, so only `/health?routing` fails.
        self.withdrawn = False


class Metrics:
    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        self.requests = Counter(
            "sutazai_agent_requests",
            "Completed HTTP requests",
            ["method", "route", "status"],
            registry=self.registry,
        )
        self.seconds = Histogram(
            "sutazai_agent_request_seconds",
            "HTTP request latency in seconds",
            ["method", "route"],
            registry=self.registry,
            buckets=BUCKETS,
        )
        # Prometheus' rate() misses the first request of a series that does not start at 0.
        for route in ("/v1/tasks", *BODIES):
            self.seconds.labels("POST", route)
        self.space_rejections = Counter(
            "sutazai_agent_result_storage_rejections",
            "Requests rejected because Redis had no space for their results",
            registry=self.registry,
        )
        self.tokens = Counter(
            "sutazai_model_tokens",
            "Tokens that models have read and generated. Sum over all agents",
            ["consumer", "model", "type"],
            registry=self.registry,
        )
        self.in_flight = Gauge("sutazai_agent_requests_in_flight", "HTTP requests in progress", registry=self.registry)
        self.draining = Gauge(
            "sutazai_agent_draining", "1 while the agent shuts down after SIGTERM", registry=self.registry
        )


class Measure:
    """ASGI middleware. The route, not the path, is a label: paths have ids in them, and there would be no end of series."""

    def __init__(self, app: ASGIApp, metrics: Metrics) -> None:
        self.app, self.metrics = app, metrics

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await self.app(scope, receive, send)
            return
        began, status = time.monotonic(), 499  # the client went before the answer

        async def noting(message: Message) -> None:
            nonlocal status
            if message["type"] == "http.response.start":
                status = message["status"]
            await send(message)

        self.metrics.in_flight.inc()
        try:
            await self.app(scope, receive, noting)
        finally:
            self.metrics.in_flight.dec()
            route = getattr(scope.get("route"), "path", "none")
            self.metrics.requests.labels(scope["method"], route, status).inc()
            self.metrics.seconds.labels(scope["method"], route).observe(time.monotonic() - began)


class NameTrace:
    """ASGI middleware: each answer says in which trace it is, if FastAPI has made a span for the request."""

    def __init__(self, app: ASGIApp) -> None:
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        async def naming(message: Message) -> None:
            if message["type"] == "http.response.start" and tracing.trace_id() != tracing.NO_TRACE:
                MutableHeaders(scope=message)[TRACE_ID] = tracing.trace_id()
            await send(message)

        await self.app(scope, receive, naming)


class RejectWhileWithdrawn:
    """ASGI middleware. The gateway retries on another agent, also if the fault keeps Consul from changing the routes."""

    def __init__(self, app: ASGIApp, health: Health) -> None:
        self.app, self.health = app, health

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        app = self.app
        if self.health.withdrawn and scope["type"] == "http" and scope["path"] not in OPEN_PATHS:
            problem = Problem(HTTPStatus.SERVICE_UNAVAILABLE, "this agent cannot reach Redis. Retry the request")
            app = problem_response(Request(scope), problem)
        await app(scope, receive, send)


class TaskQuery(BaseModel):
    """Other parameters are ignored, such as one that a client adds to bypass a cache."""

    tenant_id: int | None = Field(None, ge=1, le=LARGEST_TENANT, description="The tenant that owns the task")


def wait_of(request: Request, longest: float) -> float:
    """RFC 7240: `Prefer: respond-async` doesn't wait, `Prefer: wait=5` not longer than that."""
    prefer = ",".join(request.headers.getlist("prefer"))
    if re.search(r"(?:^|[,;\s])respond-async(?:$|[,;\s])", prefer):
        return 0
    wanted = re.search(r"(?:^|[,;\s])wait=(\d{1,6})(?:$|[,;\s])", prefer)
    return min(float(wanted[1]), longest) if wanted else longest


def problem_response(request: Request, problem: Problem) -> Response:
    temporary = problem.status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.TOO_MANY_REQUESTS)
    headers = {"Retry-After": RETRY_AFTER_SECONDS} if temporary else None
    body = problem.body() | client_fields(problem, request.scope["path"])
    return JSONResponse(body, int(problem.status), headers, PROBLEM)


def outcome_response(outcome: Outcome, pending: HTTPStatus) -> Response:
    where = outcome.url
    if outcome.answer is None:
        return JSONResponse(
            {**outcome.body(), "url": where}, int(pending), {"Location": where, "Retry-After": RETRY_AFTER_SECONDS}
        )
    return JSONResponse(outcome.body())


def create_http(
    settings: AgentSettings,
    service: Service,
    health: Health,
    backend: str,
    history: History | None = None,
    consumers: Consumers | None = None,
) -> FastAPI:
    metrics = Metrics()
    app = FastAPI(
        title="SutazAI agent",
        description="Submit tasks, chat with a model, and manage agent memory and the task history.",
        version=__version__,
        docs_url=None,
        redoc_url=None,
        openapi_url=None,
        # A redirect would name the host and scheme of the last proxy, which clients cannot reach.
        redirect_slashes=False,
        # A span for each request of a client's; not for those that ask for its health.
        telemetry={
            "operation_spans": False,
            "metrics": False,
            "logs": False,
            "exclude": lambda scope: not scope["path"].startswith("/v1/"),
        },
    )
    app.add_middleware(RejectWhileWithdrawn, health=health)
    app.add_middleware(Measure, metrics=metrics)
    app.add_middleware(NameTrace)

    @app.exception_handler(Problem)
    async def problem(request: Request, error: Problem) -> Response:
        return problem_response(request, error)

    @app.exception_handler(HTTPException)
    async def no_such_path(request: Request, error: HTTPException) -> Response:
        answer = problem_response(
            request,
            Problem(HTTPStatus(error.status_code), f"{request.method} {quoted(request.scope['path'])}: {error.detail}"),
        )
        answer.headers.update(error.headers or {})
        return answer

    @app.exception_handler(Exception)
    async def bug(request: Request, _error: Exception) -> Response:
        # uvicorn logs it with its traceback, which is nobody's business outside.
        return problem_response(
            request, Problem(HTTPStatus.INTERNAL_SERVER_ERROR, "internal error. See the agent's log for details")
        )

    @app.get("/health")
    async def get_health(request: Request) -> Response:
        withdrawn = health.withdrawn and "routing" in request.query_params
        status = "draining" if health.draining else "withdrawn" if withdrawn else "ok"
        body = {"status": status, "execution": service.name, "backend": backend}
        return JSONResponse(body, 200 if status == "ok" else 503)

    @app.get("/metrics")
    async def get_metrics() -> Response:
        metrics.draining.set(health.draining)
        metrics.space_rejections.inc(service.new_space_rejections())
        for labels, tokens in await service.new_tokens():
            metrics.tokens.labels(*labels).inc(tokens)
        return Response(generate_latest(metrics.registry), media_type=CONTENT_TYPE_LATEST)

    async def answer(request: Request, kind: type[TaskRequest]) -> Response:
        task = plain(parsed(await body_of(request, settings), kind, settings))
        caller_of(request).require(task.tenant_id)
        if task.task_id is None:
            task = task.model_copy(update={"task_id": edge_request_id(request)})
        outcome = await submit(service, task, wait_of(request, settings.wait_seconds))
        if outcome.answer is not None and outcome.answer["status"] == "failed":
            status = failure_status(outcome.answer)
            raise Problem(status, f"the task failed: {outcome.answer.get('reason', '')}", task_id=outcome.task_id)
        return outcome_response(outcome, HTTPStatus.ACCEPTED)

    @app.post("/v1/tasks", summary="Submit a task")
    async def post_task(request: Request) -> Response:
        """Returns 200 with the result, or 202 with a `Location` header if the task is still pending. Tasks of one agent run in order."""
        return await answer(request, RecallRequest)

    @app.post("/v1/memory/passages", summary="Store passages in an agent's memory")
    async def post_passages(request: Request) -> Response:
        """Creates an embedding for each passage, stores the passages and returns their `ids`."""
        return await answer(request, StoreRequest)

    @app.post("/v1/memory/search", summary="Search an agent's memory")
    async def post_search(request: Request) -> Response:
        """Returns the `passages` that are most similar to the prompt, best match first."""
        return await answer(request, SearchRequest)

    @app.post("/v1/memory/forget", summary="Delete an agent's memory")
    async def post_forget(request: Request) -> Response:
        """Deletes the agent's passages from its memory. Task results and the history keep their copies; POST /v1/erasures removes those too."""
        return await answer(request, ForgetRequest)

    add_model_api(app, settings, service, consumers or Consumers())

    @app.get("/v1/tasks/{task_id}", summary="Get a task's result", openapi_extra=query_parameters(TaskQuery))
    async def get_task(task_id: str, request: Request) -> Response:
        """`status` is `pending`, `done` or `failed`. An unknown task ID is also reported as `pending`."""
        tenant = parsed_query(request, TaskQuery).tenant_id
        outcome = await find(service, task_id, caller_of(request), tenant, history.find if history else None)
        return outcome_response(outcome, HTTPStatus.OK)

    add_erasure(app, settings, service)
    if history:
        add_history(app, settings, history, service.forget)

    bodies: dict[str, type[BaseModel]] = {
        "/v1/tasks": RecallRequest,
        **BODIES,
        "/v1/memory/passages": StoreRequest,
        "/v1/memory/search": SearchRequest,
        "/v1/memory/forget": ForgetRequest,
        "/v1/erasures": ErasureScope,
    }
    add_openapi(app, bodies)
    return app
