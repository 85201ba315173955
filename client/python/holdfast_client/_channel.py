"""One connection of grpcio to one node. Its failures are HoldfastErrors."""

import ctypes
import os
import sys
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from typing import ClassVar, cast

import grpc

from ._errors import HoldfastError, call_error

Metadata = list[tuple[str, str]]

_OPTIONS = [
    ("grpc.primary_user_agent", "holdfast-python"),
    ("grpc.max_receive_message_length", 80 << 20),
    ("grpc.enable_http_proxy", 0),
    # A new channel must not inherit the dead connection, or the backoff, of an earlier one.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.keepalive_time_ms", 6_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
]


class Channel:
    is_broken_by_fork: ClassVar[bool] = False
    was_used: ClassVar[bool] = False
    _open: ClassVar[set[Channel]] = set()

    def __init__(self, address: str, certificates: list[bytes] | None) -> None:
        Channel.was_used = True
        # Else an old grpcio restarts its threads in a child, where they close sockets that have reused their numbers.
        os.environ.setdefault("GRPC_ENABLE_FORK_SUPPORT", "0")
        self._address, target = address, "dns:///" + address
        if certificates:
            self._channel = grpc.secure_channel(target, grpc.ssl_channel_credentials(*certificates), _OPTIONS)
        else:
            self._channel = grpc.insecure_channel(target, _OPTIONS)
        self._open.add(self)

    def call(self, method: str, request: bytes, timeout: float, metadata: Metadata) -> bytes:
        with self._translating():
            return cast(bytes, self._channel.unary_unary(method)(request, timeout, metadata))

    def stream(self, method: str, requests: Iterator[bytes], metadata: Metadata) -> Generator[bytes]:
        """Only `close` cancels it."""
        with self._translating():
            self._stream = self._channel.stream_stream(method)(requests, metadata=metadata)
            for response in self._stream:  # noqa: UP028, because the stream has no `close`
                yield response

    def close(self) -> None:
        if not self.is_broken_by_fork:
            self._open.discard(self)
            self._channel.close()

    @contextmanager
    def _translating(self) -> Iterator[None]:
        try:
            yield
        except grpc.RpcError as failure:
            raise call_error(failure, self._address) from None
        except ValueError:
            if self in self._open:
                raise
            raise HoldfastError("UNAVAILABLE", "NOT_APPLIED", f"check the node at {self._address}", 0) from None


def _after_fork() -> None:
    # grpcio loads this module for its first channel, which may be one of another library.
    Channel.is_broken_by_fork = "grpc._channel" in sys.modules or Channel.was_used
    # A child that frees a channel or a stream, even at its exit, hangs or ends the calls of its parent.
    ctypes.pythonapi.Py_IncRef(ctypes.py_object(list(Channel._open)))


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
