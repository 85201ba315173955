"""What all that receive share: a thread that fills an inbox, and the loop of the application."""

import _thread
import warnings
import weakref
from collections import deque
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext
from time import monotonic
from typing import Any

from ._checks import Seconds, count, duration
from ._cluster import Cluster
from ._errors import HoldfastError, closed_error, timeout_error, with_outcome
from ._lifetime import Part, abandon
from ._link import GRACE_SECONDS, Link
from ._records import Received
from ._threads import start_thread
from ._waiting import Monitor, Steps, Wait

INBOX_BYTES_MAX = 8 << 20
_ITEM_BYTES = 400  # of the objects that each item in the inbox needs


def stream_ended() -> HoldfastError:
    return HoldfastError("UNAVAILABLE", "NOT_APPLIED", "the node has ended the stream", 0)


class Receiver[T](Part):
    """After its first response, it outlasts an outage of any length. The monitor guards all state."""

    _opens_at_once = False
    _closes_when_dropped = True

    def __init__(self, cluster: Cluster, open_timeout: Seconds | None) -> None:
        """Starts the thread, so a subclass calls it last."""
        self._cluster, self._link, self._monitor = cluster, Link(cluster), Monitor()
        self._open_timeout = cluster._timeout if open_timeout is None else duration("timeout", open_timeout)
        self._inbox: deque[T] = deque()
        self._inbox_bytes = 0  # since the inbox was last empty
        self._responses = 0
        self._is_stopped = self._is_closing = self._is_closed = self._has_ended = False
        self._failure: Exception | None = None
        self._register()
        start_thread("receiver", self._run)

    def stop(self) -> None:
        """Ends the loop after its present record. Any thread, task or signal handler can call it."""
        with self._monitor:
            self._is_stopped = True
            self._monitor.notify_all()

    def _receive(self) -> None:
        """Fills the inbox from one node, until the end or a failure."""
        raise NotImplementedError

    def _run(self) -> None:
        deadline = monotonic() + self._open_timeout
        try:
            while not self._is_closing:
                earlier = self._responses
                try:
                    return self._receive()
                except HoldfastError as error:
                    has_login_expired = error.reason == "UNAUTHENTICATED" and self._responses > earlier
                    is_final = error.retry_after is None and not has_login_expired
                    if is_final or (not self._responses and monotonic() > deadline):
                        raise with_outcome(error, "NOT_APPLIED") from None
                    self._link.fail_over(error)
        except Exception as error:
            self._failure = error
        finally:
            self._link.close()
            with self._monitor:
                self._has_ended = True
                self._monitor.notify_all()

    def _put(self, items: Sequence[T], size: int, waits_for_room: bool = True) -> None:
        with self._monitor:
            if items:
                self._inbox_bytes = (self._inbox_bytes if self._inbox else 0) + size + _ITEM_BYTES * len(items)
            self._inbox.extend(items)
            self._responses += 1
            self._monitor.notify_all()
            while waits_for_room and self._inbox_bytes >= INBOX_BYTES_MAX and self._inbox and not self._is_closing:
                self._monitor.wait()

    def _ready(self) -> Steps[None]:
        self._begin_loop()
        is_ready = False
        try:
            timeout = self._open_timeout + GRACE_SECONDS
            yield Wait(self._monitor, lambda: self._responses or self._has_ended, timeout)
            if self._failure:
                raise self._failure
            if not self._responses and not self._has_ended:
                raise timeout_error("check the cluster: no node has answered in time", "NOT_APPLIED")
            is_ready = True
        finally:
            if not is_ready:
                self._abort()

    def _begin_loop(self, limit: int | None = None, idle_timeout: Seconds | None = None) -> None:
        if limit is not None:
            count("limit", limit, 0)
        if idle_timeout is not None:
            duration("idle_timeout", idle_timeout)
        self._check_open()

    def _check_open(self) -> None:
        if self._is_closing:
            raise closed_error()

    def _has_work(self) -> bool:
        return bool(self._inbox)

    def _while_waiting(self) -> AbstractContextManager[None]:
        return nullcontext()

    def _has_more(self, idle_timeout: Seconds | None) -> Steps[bool]:
        """Waits for work. False: the loop of the application ends."""
        deadline = None if idle_timeout is None else monotonic() + duration("idle_timeout", idle_timeout)

        def is_ready() -> bool:
            return self._has_work() or self._is_stopped or self._has_ended

        while True:
            yield Wait(self._monitor, is_ready, deadline and deadline - monotonic(), self._while_waiting)
            with self._monitor:
                if self._is_stopped or self._has_work():
                    return not self._is_stopped
                if self._failure:
                    raise self._failure
                if self._has_ended or (deadline is not None and monotonic() >= deadline):
                    return False

    def _around(self, received: Sequence[Received]) -> AbstractContextManager[object]:
        return self._cluster._around_receive(received) if self._cluster._around_receive else nullcontext()

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._abort()
        yield Wait(self._monitor, lambda: self._has_ended)

    def _abort(self) -> None:
        self._is_closing = self._is_closed = True
        self.stop()
        self._link.close()
        self._unregister()

    def _after_fork(self) -> None:
        """The records stay with the parent."""
        self._monitor, self._inbox, self._failure = Monitor(), deque(), closed_error()
        self._is_closing = self._is_closed = self._has_ended = True
        self._unregister()


def closing_when_dropped[R: Receiver[Any]](receiver: R) -> R:
    """The threads keep a receiver alive. So the application gets a second object with the same attributes."""
    handle = object.__new__(type(receiver))
    handle.__dict__ = receiver.__dict__
    weakref.finalize(handle, _on_dropped, receiver).atexit = False
    return handle


def _on_dropped(receiver: Receiver[Any]) -> None:
    if not receiver._is_closing:
        # The collector can run in any thread and under any lock, so this function must not wait.
        _thread.start_new_thread(abandon, (receiver,))
        warnings.warn(f"close each {type(receiver).__name__}, or use `with`", ResourceWarning, stacklevel=1)
