"""Makes calls to one node at a time, and moves to the next node after a failure."""

import random
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from time import monotonic

import grpc

from ._api import Message, message_class
from ._cluster import Cluster, read_certificates
from ._errors import HoldfastError, call_error, closed_error, with_outcome
from ._waiting import log

CONNECT_SECONDS = 5
SILENCE_SECONDS = 15

_OPTIONS = [
    ("grpc.primary_user_agent", "holdfast-python"),
    ("grpc.max_receive_message_length", 80 << 20),
    ("grpc.enable_http_proxy", 0),
    # A new channel must not inherit the dead connection, or the backoff, of an earlier one.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
]


class Link:
    """One thread makes the calls. Any thread can end them with `close`. Methods are named SERVICE/METHOD."""

    def __init__(self, cluster: Cluster) -> None:
        if cluster._is_closed:
            raise closed_error()
        self.closed = threading.Event()
        self._cluster = cluster
        self._node = cluster._last_answered
        self._channels: dict[int, grpc.Channel] = {}
        self._failures = 0

    def connect(self, timeout: float = CONNECT_SECONDS) -> grpc.Channel:
        """Tries a new connection before it carries a request, so that a failure to connect has a known outcome."""
        if channel := self._channels.get(self._node):
            return channel
        cluster = self._cluster
        target = "dns:///" + cluster._addresses[self._node]
        if cluster._certificates:
            with suppress(ValueError):  # the files may be in the middle of a renewal
                cluster._tls = read_certificates(cluster._certificates)
            channel = grpc.secure_channel(target, cluster._tls, _OPTIONS)
        else:
            channel = grpc.insecure_channel(target, _OPTIONS)
        self._channels[self._node] = channel
        if self.closed.is_set():
            self.close()
        try:
            with self._translating():
                channel.unary_unary("/grpc.health.v1.Health/Check")(b"", min(timeout, CONNECT_SECONDS))
        except HoldfastError as error:
            if error.reason == "CLOSED" or error.retry_after is not None:
                raise with_outcome(error, "NOT_APPLIED") from None
        return channel

    def call(self, method: str, request: bytes, timeout: float) -> Message:
        """Makes one attempt."""
        timeout = min(max(timeout, 1), 3600)
        channel = self.connect(timeout)
        with self._translating():
            return self._parse(method, channel.unary_unary(f"/holdfast.v1.{method}")(request, timeout, self._headers()))

    def stream(self, method: str, requests: Iterator[bytes]) -> Iterator[tuple[Message, int]]:
        """Yields each response with its size. Fails if the node is silent."""
        channel = self.connect()
        ended = threading.Event()
        waits_since: float | None = monotonic()

        def watch() -> None:
            while not ended.wait(1):
                if (since := waits_since) is not None and monotonic() - since > SILENCE_SECONDS:
                    call.cancel()

        with self._translating():
            call = channel.stream_stream(f"/holdfast.v1.{method}")(requests, metadata=self._headers())
            threading.Thread(target=watch, name="holdfast-silence", daemon=True).start()
            try:
                for data in call:
                    waits_since = None
                    yield self._parse(method, data), len(data)
                    waits_since = monotonic()
            finally:
                ended.set()
                call.cancel()

    def fail_over(self, error: HoldfastError) -> None:
        """Chooses the next node, and pauses."""
        if self._failures % 60 == 0:
            log.warning("trying again: %s", error.message)
        self._node = (self._node + 1) % len(self._cluster._addresses)
        backoff = 0.03 * 2 ** min(self._failures, 5) * random.uniform(0.5, 1)
        self._failures += 1
        self.closed.wait(min(max(backoff, error.retry_after or 0), 5))

    def close(self) -> None:
        self.closed.set()
        for channel in list(self._channels.values()):
            channel.close()

    def _headers(self) -> list[tuple[str, str]]:
        try:
            return [("authorization", self._cluster._login())] if self._cluster._login else []
        except Exception as error:
            raise HoldfastError("UNAUTHENTICATED", "NOT_APPLIED", f"cannot get a token: {error!r}", 1) from error

    def _parse(self, method: str, data: bytes) -> Message:
        self._failures = 0
        self._cluster._last_answered = self._node
        return message_class(method.partition("/")[2] + "Response").FromString(data)

    @contextmanager
    def _translating(self) -> Iterator[None]:
        try:
            yield
        except (grpc.RpcError, ValueError) as failure:  # a closed channel raises ValueError
            if self.closed.is_set():
                raise closed_error("UNKNOWN") from None
            if isinstance(failure, ValueError):
                raise
            error = call_error(failure, self._cluster._addresses[self._node])
            if error.retry_after is not None and not error.details:
                self._channels.pop(self._node).close()
            raise error from None
