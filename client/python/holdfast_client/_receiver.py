"""What readers, consumers and workers share: a thread that fills an inbox, and the loop of the application."""

import threading
from collections import deque
from time import monotonic
from typing import Generic

from ._cluster import Cluster
from ._errors import HoldfastError, with_outcome
from ._link import Link
from ._waiting import Closable, Monitor, Steps, T, Wait


class Receiver(Closable, Generic[T]):
    """After its first response, it outlasts an outage of any length. The monitor guards all state."""

    def __init__(self, cluster: Cluster) -> None:
        """Starts the thread, so a subclass calls it last."""
        self._cluster, self._link, self._monitor = cluster, Link(cluster), Monitor()
        self._inbox: deque[T] = deque()
        self._responses = 0
        self._is_stopped = self._is_closing = self._has_ended = False
        self._failure: Exception | None = None
        threading.Thread(target=self._run, name="holdfast-receiver", daemon=True).start()
        cluster._open.add(self)

    def stop(self) -> None:
        """Ends the loop after its present record. Any thread, task or signal handler can call it."""
        with self._monitor:
            self._is_stopped = True
            self._monitor.notify_all()

    def _receive(self) -> None:
        """Fills the inbox from one node, until the end or a failure."""
        raise NotImplementedError

    def _run(self) -> None:
        deadline = monotonic() + self._cluster._timeout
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

    def _ready(self) -> Steps[None]:
        is_ready = False
        try:
            yield Wait(self._monitor, lambda: self._responses or self._has_ended)
            if self._failure:
                raise self._failure
            is_ready = True
        finally:
            if not is_ready:
                self._abort()

    def _has_more(self, idle_timeout: float | None) -> Steps[bool]:
        """Waits for the inbox. False: the loop of the application ends."""
        deadline = None if idle_timeout is None else monotonic() + idle_timeout
        while True:
            timeout = None if deadline is None else deadline - monotonic()
            yield Wait(self._monitor, lambda: self._inbox or self._is_stopped or self._has_ended, timeout)
            with self._monitor:
                if self._is_stopped or self._inbox:
                    return not self._is_stopped
                if self._failure:
                    raise self._failure
                if self._has_ended or (deadline is not None and monotonic() >= deadline):
                    return False

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._abort()
        yield Wait(self._monitor, lambda: self._has_ended)

    def _abort(self) -> None:
        self._is_closing = True
        self.stop()
        self._link.close()
        self._cluster._open.discard(self)
