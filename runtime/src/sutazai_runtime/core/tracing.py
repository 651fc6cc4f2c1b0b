"""One trace from a request to its answer and its row in the history, by OpenTelemetry: agent, queue, worker, model server, Redis and PostgreSQL.

Without SUTAZAI_TRACING_URL nothing is recorded.
"""

from __future__ import annotations

import base64
import logging
import socket
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

from opentelemetry import propagate, trace
from opentelemetry.context import Context
from opentelemetry.trace import SpanKind
from pydantic import Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.core.settings import Addresses, CannotStart, Settings, read_secret

if TYPE_CHECKING:  # the package may be installed without what sends traces
    from opentelemetry.sdk.trace.export import SpanExporter

# Soon, as a worker's process that ends takes along what it hasn't sent.
SEND_AFTER_MILLISECONDS = 500
NO_TRACE = "-"
# In which a trace is passed on.
HEADERS = ("traceparent", "tracestate")

tracer = trace.get_tracer("sutazai_runtime")


class TracingSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_TRACING_")

    url: Addresses = Field(
        [],
        description="OTLP/HTTP collectors such as https://10.0.0.91:4318, comma separated; empty disables tracing",
    )
    username: str = "agents"
    password_file: Path | None = None
    ca_file: Path = Path("/etc/sutazai/pki/ca.crt")
    share: float = Field(
        1.0, ge=0, le=1, description="sampling rate for requests without an upstream sampling decision"
    )


def check(settings: TracingSettings) -> None:
    """Raises CannotStart for what `start` could only say in each of a worker's processes."""
    if settings.url:
        exporter(settings).shutdown()


def exporter(settings: TracingSettings) -> SpanExporter:
    try:
        from sutazai_runtime.core.trace_senders import AnyCollector
    except ImportError as error:
        raise CannotStart(
            f"SUTAZAI_TRACING_URL is set, but the exporter is missing. Install sutazai-runtime[tracing]: {error}"
        ) from error
    headers = {}
    if settings.password_file:
        password = read_secret(settings.password_file, "SUTAZAI_TRACING_PASSWORD_FILE")
        login = base64.b64encode(f"{settings.username}:{password}".encode()).decode()
        headers["authorization"] = f"Basic {login}"
    return AnyCollector(settings.url, str(settings.ca_file), headers)


def start(service: str, settings: TracingSettings) -> None:
    """Once for each process that makes spans. One that forks does it in its children: what sends the spans is a thread."""
    if not settings.url:
        return
    sender = exporter(settings)
    from opentelemetry.sdk.resources import Resource
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor
    from opentelemetry.sdk.trace.sampling import ParentBasedTraceIdRatio

    # A container has a host name of its own, so OTEL_RESOURCE_ATTRIBUTES takes precedence.
    resource = Resource({"host.name": socket.gethostname()}).merge(Resource.create({"service.name": service}))
    provider = TracerProvider(resource=resource, sampler=ParentBasedTraceIdRatio(settings.share))
    provider.add_span_processor(BatchSpanProcessor(sender, schedule_delay_millis=SEND_AFTER_MILLISECONDS))
    trace.set_tracer_provider(provider)


def send() -> None:
    """What isn't sent yet, for a process that is about to end."""
    flush = getattr(trace.get_tracer_provider(), "force_flush", None)
    if flush:
        flush()


def came_with(headers: Mapping[str, str]) -> Context:
    """What the caller is in; nothing, if it said nothing."""
    return propagate.extract(headers)


def passed_on() -> dict[str, str]:
    """Headers for whoever is asked next."""
    headers: dict[str, str] = {}
    propagate.inject(headers)
    return headers


def traceparent(span: trace.Span) -> str:
    """For who goes on with a span's trace later; empty if nobody records it."""
    if not span.get_span_context().trace_flags.sampled:
        return ""
    headers: dict[str, str] = {}
    propagate.inject(headers, trace.set_span_in_context(span))
    return headers.get("traceparent", "")


def happened(name: str, began: int, parent: Context) -> None:
    """What another server has done for several traces at once, from `began` (time.time_ns()) until now."""
    tracer.start_span(name, parent, SpanKind.CLIENT, start_time=began).end()


def trace_id() -> str:
    """Of the trace that this is in."""
    found = trace.get_current_span().get_span_context()
    return trace.format_trace_id(found.trace_id) if found.is_valid else NO_TRACE


@contextmanager
def span(name: str, kind: SpanKind, parent: Context | None = None, **attributes: str) -> Iterator[None]:
    """An exception marks it as failed, and goes on. Attributes are named sutazai.<name>."""
    named = {f"sutazai.{key}": value for key, value in attributes.items()}
    with tracer.start_as_current_span(name, context=parent, kind=kind, attributes=named):
        yield


@contextmanager
def part(name: str, **attributes: str) -> Iterator[None]:
    """A span for what another server does, only within a trace: what runs by itself, again and again, begins none."""
    if not trace.get_current_span().is_recording():
        yield
        return
    with span(name, SpanKind.CLIENT, None, **attributes):
        yield


def annotate(attributes: Mapping[str, str | int]) -> None:
    """Adds attributes to the current span."""
    trace.get_current_span().set_attributes(attributes)


def name_in_logs() -> None:
    """Every record has `trace`, for the format of a log."""
    make = logging.getLogRecordFactory()

    def with_trace(*arguments: Any, **keywords: Any) -> logging.LogRecord:
        record = make(*arguments, **keywords)
        record.trace = trace_id()
        return record

    logging.setLogRecordFactory(with_trace)
