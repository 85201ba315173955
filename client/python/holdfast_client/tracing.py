"""Carries the context of OpenTelemetry in headers: `Client(on_send=tracing.inject, around_receive=tracing.span)`."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from ._optional import require
from ._records import Data, Received

_context, _propagate, _trace = (
    require(f"opentelemetry.{module}", "opentelemetry-api") for module in ("context", "propagate", "trace")
)


def inject(destination: str, headers: list[tuple[str, Data]]) -> None:
    """Adds `traceparent` for the current span. It replaces that of a forwarded record."""
    carrier: dict[str, str] = {}
    _propagate.inject(carrier)
    headers[:] = [*(header for header in headers if header[0] not in carrier), *carrier.items()]


def _extract(record: Received) -> Any:
    return _propagate.extract({name: value.decode(errors="replace") for name, value in record.headers if value})


@contextmanager
def span(records: Sequence[Received]) -> Iterator[None]:
    """Makes a span current whose parent has sent the first record. It has links to the senders of the other records."""
    parent = _extract(records[0])
    others = (_trace.get_current_span(_extract(record)).get_span_context() for record in records[1:])
    current = _trace.get_tracer("holdfast_client").start_span(
        f"process {records[0].topic or 'message'}",
        parent,
        _trace.SpanKind.CONSUMER,
        {"messaging.system": "holdfast", "messaging.operation.type": "process"},
        [_trace.Link(other) for other in others if other.is_valid],
    )
    earlier = _context.get_current()
    _context.attach(_trace.set_span_in_context(current, parent))
    try:
        yield
    except Exception as error:
        current.record_exception(error)
        current.set_status(_trace.StatusCode.ERROR)
        raise
    finally:
        # `detach` would fail if another task continues the loop, as with asyncio.wait_for.
        if _trace.get_current_span() is current:
            _context.attach(earlier)
        current.end()
