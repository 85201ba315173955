"""Runs channels in a subprocess, for the programs in which grpcio cannot run.

After a fork, grpcio hangs if the parent has used it. With GRPC_ENABLE_FORK_SUPPORT, the child breaks the streams of
its parent. Under gevent, grpcio blocks all greenlets. Plain sockets have none of these problems.

The subprocess gets one socket for each channel, and over that one socket for each call. A call sends its arguments and
requests as pickles, and gets responses, and then None or an error. The subprocess ends when the program does.
"""

import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Generator, Iterable, Iterator
from contextlib import closing, suppress
from functools import cache
from typing import Any, BinaryIO
from weakref import WeakSet

from ._channel import Channel, Metadata
from ._errors import HoldfastError, Outcome
from ._threads import has_greenlets, start_thread

_START = "import sys; sys.path[:] = sys.argv[1:]; from holdfast_client._proxy import main; main()"
_start_locks: dict[tuple[int, bool], threading.Lock] = {}
_sockets: WeakSet[socket.socket] = WeakSet()


def is_needed() -> bool:
    return has_greenlets() or Channel.is_broken_by_fork


class _Connector:
    """Opens sockets to the subprocess, by sending their other ends through its own socket."""

    def __init__(self, own: socket.socket) -> None:
        self.socket, self._lock = own, threading.Lock()

    def connect(self) -> socket.socket:
        near, far = _socket_pair()
        with far, self._lock:
            try:
                socket.send_fds(self.socket, [b"+"], [far.fileno()])
                # macOS can lose a socket that is closed here before it has arrived.
                if not self.socket.recv(1):
                    raise ConnectionResetError
            except OSError:
                near.close()
                raise
        return near


def _socket_pair() -> tuple[socket.socket, socket.socket]:
    pair = socket.socketpair()
    for end in pair:
        end.settimeout(None)  # despite socket.setdefaulttimeout
    _sockets.add(pair[0])
    return pair


@cache
def _subprocess(pid: int) -> _Connector:
    advice = "start processes with spawn, or use no client before the fork, and do not use gevent"
    failure = HoldfastError("UNAVAILABLE", "NOT_APPLIED", f"{advice}: cannot run {sys.executable!r} as Python")
    if getattr(sys, "frozen", False) or not sys.executable:  # the executable of a bundle is the program itself
        raise failure
    near, far = _socket_pair()
    with far:
        command = [sys.executable, "-c", _START, *map(str, sys.path)]
        try:
            subprocess.run(
                command, stdin=far.fileno(), stdout=subprocess.DEVNULL, start_new_session=True, check=True, timeout=60
            )
        except (OSError, subprocess.SubprocessError) as error:
            near.close()
            raise failure from error
    return _Connector(near)


class ProxyChannel:
    """Has the methods of Channel."""

    def __init__(self, address: str, certificates: list[bytes] | None) -> None:
        self._target, self._pid = (address, certificates), os.getpid()
        # A lock from before gevent's patch would block all greenlets, and one from before a fork may be held.
        with _start_locks.setdefault((self._pid, has_greenlets()), threading.Lock()):
            try:
                self._calls = _Connector(_subprocess(self._pid).connect())
            except OSError as error:
                _subprocess.cache_clear()
                raise self._lost(error, "NOT_APPLIED") from None

    def call(self, method: str, request: bytes, timeout: float, metadata: Metadata) -> bytes:
        [response] = self._exchange((method, request, timeout, metadata), None)
        return response

    def stream(self, method: str, requests: Iterator[bytes], metadata: Metadata) -> Generator[bytes]:
        return self._exchange((method, None, None, metadata), requests)

    def close(self) -> None:
        if self._pid == os.getpid():
            with self._calls.socket, suppress(OSError):
                self._calls.socket.shutdown(socket.SHUT_RDWR)

    def _exchange(self, call: object, requests: Iterator[bytes] | None) -> Generator[bytes]:
        outcome: Outcome = "NOT_APPLIED"
        try:
            with self._calls.connect() as own, own.makefile("rb") as responses:
                outcome = "UNKNOWN"
                own.sendall(pickle.dumps((self._target, call)))
                if requests:
                    start_thread("requests", _write, own, requests)
                yield from _read(responses)
        except (OSError, EOFError, pickle.UnpicklingError) as error:
            raise self._lost(error, outcome) from None

    def _lost(self, error: Exception, outcome: Outcome) -> HoldfastError:
        return HoldfastError("UNAVAILABLE", outcome, f"the connection to {self._target[0]} has ended: {error!r}", 0)


def _write(target: socket.socket, messages: Iterable[bytes]) -> None:
    with suppress(OSError):
        try:
            for message in messages:
                target.sendall(pickle.dumps(message))
            target.sendall(pickle.dumps(None))
        except HoldfastError as error:
            target.sendall(pickle.dumps(error))


def _read(source: BinaryIO) -> Iterator[bytes]:
    while (message := pickle.load(source)) is not None:
        if isinstance(message, HoldfastError):
            raise message
        yield message


def _after_fork() -> None:
    """Greenlets of the parent continue in the child, and must not reach the parent's sockets."""
    with open(os.devnull) as nothing:
        for inherited in _sockets:
            if inherited.fileno() >= 0:
                os.dup2(nothing.fileno(), inherited.fileno(), inheritable=False)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)


def main() -> None:
    """The subprocess. It outlasts the signals that stop a service, because the program still needs it to flush."""
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.SIG_IGN)
    if os.fork() == 0:  # so that the program has no child to wait for
        for calls in _accept(socket.socket(fileno=0)):
            start_thread("proxy", _serve_channel, calls)
    os._exit(0)


def _accept(connector: socket.socket) -> Iterator[socket.socket]:
    with connector, suppress(OSError):
        connector.setblocking(True)
        while descriptors := socket.recv_fds(connector, 1, 1)[1]:
            accepted = socket.socket(fileno=descriptors[0])
            accepted.setblocking(True)
            connector.sendall(b"+")
            yield accepted


def _serve_channel(calls: socket.socket) -> None:
    channel = None
    for own in _accept(calls):
        with suppress(OSError, EOFError, pickle.UnpicklingError):
            requests = own.makefile("rb")
            target, call = pickle.load(requests)
            channel = channel or Channel(*target)
            start_thread("proxy", _serve_call, channel, own, requests, *call)
    if channel:
        channel.close()


def _serve_call(channel: Channel, own: socket.socket, source: BinaryIO, method: str, *call: Any) -> None:
    request, timeout, metadata = call

    def requests() -> Iterator[bytes]:
        with suppress(OSError, EOFError, ValueError, pickle.UnpicklingError):
            yield from _read(source)

    def responses() -> Iterator[bytes]:
        if request is None:
            yield from channel.stream(method, requests(), metadata)
        else:
            yield channel.call(method, request, timeout, metadata)

    with own, closing(source), suppress(OSError):
        _write(own, responses())
        own.shutdown(socket.SHUT_RDWR)
