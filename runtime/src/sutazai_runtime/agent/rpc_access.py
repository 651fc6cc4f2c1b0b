"""The gRPC interceptor that identifies the caller before the message is read, and writes the audit line."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from http import HTTPStatus
from typing import Any

import grpc
import grpc.aio
from google.protobuf.message import DecodeError
from opentelemetry.trace import SpanKind

from sutazai_runtime.agent import audit
from sutazai_runtime.agent.callers import CALLER, Caller
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.identity import Verifier
from sutazai_runtime.core import tracing

OPEN_METHODS = ("/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/Watch")
CODES = {
    HTTPStatus.BAD_REQUEST: grpc.StatusCode.INVALID_ARGUMENT,
    HTTPStatus.UNAUTHORIZED: grpc.StatusCode.UNAUTHENTICATED,
    HTTPStatus.FORBIDDEN: grpc.StatusCode.PERMISSION_DENIED,
    HTTPStatus.NOT_FOUND: grpc.StatusCode.NOT_FOUND,
    HTTPStatus.CONFLICT: grpc.StatusCode.ALREADY_EXISTS,
    HTTPStatus.REQUEST_ENTITY_TOO_LARGE: grpc.StatusCode.RESOURCE_EXHAUSTED,
    HTTPStatus.UNPROCESSABLE_ENTITY: grpc.StatusCode.INVALID_ARGUMENT,
    HTTPStatus.TOO_MANY_REQUESTS: grpc.StatusCode.RESOURCE_EXHAUSTED,
    HTTPStatus.NOT_IMPLEMENTED: grpc.StatusCode.UNIMPLEMENTED,
    HTTPStatus.SERVICE_UNAVAILABLE: grpc.StatusCode.UNAVAILABLE,
    HTTPStatus.GATEWAY_TIMEOUT: grpc.StatusCode.DEADLINE_EXCEEDED,
}


async def respond(handler: Any, context: Any) -> bytes:
    if handler is None:
        raise Problem(HTTPStatus.NOT_IMPLEMENTED, "the method does not exist")
    message = await context.read()
    # gRPC has already ended a call whose message is too large.
    if message is grpc.aio.EOF:
        raise Problem(HTTPStatus.BAD_REQUEST, "the request has no message within the size limit")
    try:
        request = handler.request_deserializer(message)
    except DecodeError as error:
        raise Problem(HTTPStatus.BAD_REQUEST, "the request is not a valid Protocol Buffers message") from error
    response: bytes = handler.response_serializer(await handler.unary_unary(request, context))
    return response


class RpcAccess(grpc.aio.ServerInterceptor):
    """For unary methods, which raise Problem to reject a call."""

    def __init__(self, verifier: Verifier) -> None:
        self._verifier = verifier

    async def intercept_service(self, continuation: Callable[[Any], Awaitable[Any]], handler_call_details: Any) -> Any:
        handler, method = await continuation(handler_call_details), handler_call_details.method
        if method in OPEN_METHODS:
            return handler

        async def call(_messages: Any, context: Any) -> bytes:
            return await self._call(method, handler, context)

        # Unlike a unary handler, a streaming handler starts before gRPC has read the message.
        return grpc.stream_unary_rpc_method_handler(call)

    async def _call(self, method: str, handler: Any, context: Any) -> bytes:
        headers = [(name, value) for name, value in context.invocation_metadata() if isinstance(value, str)]
        caller, status, trace_id = Caller(), audit.CLIENT_CLOSED, audit.trace_id_in(dict(headers))
        try:
            caller = self._verifier.caller("POST", method, headers)
            CALLER.set(caller)
            name = method.rpartition("/")[2] if handler else "unknown"
            with tracing.span(f"agent {name}", SpanKind.SERVER, tracing.came_with(dict(headers))):
                if tracing.trace_id() != tracing.NO_TRACE:
                    trace_id = tracing.trace_id()
                response = await respond(handler, context)
        except Problem as problem:
            status = problem.status
            await context.abort(CODES.get(problem.status, grpc.StatusCode.UNKNOWN), problem.detail)
            raise  # not reached: abort raises
        except Exception:
            status = HTTPStatus.INTERNAL_SERVER_ERROR
            raise
        else:
            status = HTTPStatus.OK
            return response
        finally:
            audit.record(caller, f"gRPC {method}", status, trace_id)
