"""Calls the `on_done` functions of a producer in a thread of their own, so that they can wait for the producer."""

from collections import deque
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from ._log import log
from ._threads import start_thread
from ._waiting import Monitor, Wait

_WAITING_MAX = 100_000
_LINGER_SECONDS = 0.1

_is_callback = ContextVar("holdfast_is_callback", default=False)


class Callbacks:
    """Keeps their order. The monitor of the producer guards it."""

    def __init__(self, monitor: Monitor) -> None:
        self._monitor = monitor
        self._waiting: deque[tuple[Callable[[Any], object], object]] = deque()
        self._added = self._called = 0
        self._is_running = False

    def add(self, function: Callable[[Any], object], result: object) -> None:
        self._waiting.append((function, result))
        self._added += 1
        if not self._is_running:
            self._is_running = True
            start_thread("callbacks", self._run)

    def has_room(self) -> bool:
        return len(self._waiting) < _WAITING_MAX or _is_callback.get()

    def until_called(self) -> Wait:
        """A callback does not wait for other callbacks, which may wait for it."""
        count = 0 if _is_callback.get() else self._added
        return Wait(self._monitor, lambda: self._called >= count)

    def drop(self) -> None:
        """For the child of a fork, where gevent keeps the thread."""
        self._waiting.clear()

    def _run(self) -> None:
        _is_callback.set(True)
        while True:
            with self._monitor:
                if not self._monitor.wait_for(lambda: self._waiting, _LINGER_SECONDS):
                    self._is_running = False
                    return
                count = len(self._waiting)
            for _ in range(count):
                try:
                    if self._waiting:
                        function, result = self._waiting.popleft()
                        function(result)
                except BaseException:  # also sys.exit, which would end only this thread
                    log.exception("on_done has failed")
            with self._monitor:
                self._called += count
                self._monitor.notify_all()
