"""How objects end: by `with` or `close`, at the exit of the program, or in the child of a fork."""

import atexit
import os
import sys
from functools import cache
from time import monotonic
from typing import Self
from weakref import WeakKeyDictionary, ref

from ._checks import Seconds
from ._cluster import Cluster
from ._errors import HoldfastError, closed_error
from ._last_flush import EXIT_SECONDS, watch_celery
from ._log import log
from ._waiting import Steps, awaitable, blocking, within

_INTERRUPTED_SECONDS = 3


class Abandoned(SystemExit):
    """The cause of a close that the application has not asked for."""


def is_interrupt(cause: BaseException | None) -> bool:
    """True for Ctrl-C and for a cancellation."""
    return cause is not None and not isinstance(cause, Exception | SystemExit)


class Closable:
    _can_await = False

    def _ready(self) -> Steps[None]:
        """Begins a `with` block."""
        yield from ()

    def _close(self, cause: BaseException | None) -> Steps[None]:
        """`cause` is the exception that ends a `with` block."""
        raise NotImplementedError

    def _exit(self, cause: BaseException | None) -> Steps[None]:
        if is_interrupt(cause):
            return _logging_failure(within(_INTERRUPTED_SECONDS, self._close(cause)))
        return self._close(cause)


class Blocking(Closable):
    def __enter__(self) -> Self:
        blocking(self._ready)()
        return self

    def __exit__(self, kind: object, cause: BaseException | None, traceback: object) -> None:
        blocking(self._exit)(cause)

    def close(self, timeout: Seconds | None = None) -> None:
        """Does the same as the end of a `with` block. After the timeout, it gives up the unfinished work."""
        blocking(within)(timeout, self._close(None))


class Asynchronous(Closable):
    _can_await = True

    async def __aenter__(self) -> Self:
        await awaitable(self._ready)()
        return self

    async def __aexit__(self, kind: object, cause: BaseException | None, traceback: object) -> None:
        await awaitable(self._exit)(cause)

    async def close(self, timeout: Seconds | None = None) -> None:  # noqa: ASYNC109, because it then cleans up
        """Does the same as the end of an `async with` block. After the timeout, it gives up the unfinished work."""
        await awaitable(within)(timeout, self._close(None))


class Part(Closable):
    """Has background threads, and ends with its client."""

    _cluster: Cluster
    _closes_last = False  # because handlers and callbacks of the other parts use it

    def _register(self) -> None:
        if self._cluster._is_closed:
            raise closed_error()
        _open[self] = None
        self._registered = ref(self)  # see closing_when_dropped
        watch_exit(os.getpid())

    def _unregister(self) -> None:
        _open.pop(self._registered() or self, None)

    def _abort(self) -> None:
        """Ends the background threads without waiting."""
        raise NotImplementedError

    def _after_fork(self) -> None:
        """Runs in the child, where the threads are gone, and their locks may be held for ever."""
        raise NotImplementedError

    def _abandon(self) -> Steps[None]:
        return self._close(Abandoned())


_open: WeakKeyDictionary[Part, None] = WeakKeyDictionary()


def open_parts(cluster: Cluster | None = None) -> list[Part]:
    return [part for key in _open.keyrefs() if (part := key()) and cluster in (None, part._cluster)]


def abandon(part: Part, timeout: float = EXIT_SECONDS) -> None:
    blocking(_logging_failure)(within(timeout, part._abandon()))


def _logging_failure(steps: Steps[None]) -> Steps[None]:
    try:
        yield from steps
    except HoldfastError as error:
        log.warning("a close has failed: %s", error)


@cache
def watch_exit(pid: int) -> None:
    watch_celery()
    # The children of multiprocessing skip atexit, and forget the finalizers of their parent.
    if (multiprocessing := sys.modules.get("multiprocessing")) and multiprocessing.parent_process():
        sys.modules["multiprocessing.util"].Finalize(None, _at_exit, exitpriority=0)


@atexit.register
def _at_exit() -> None:
    was_interrupted = is_interrupt(getattr(sys, "last_exc", None))
    deadline = monotonic() + (_INTERRUPTED_SECONDS if was_interrupted else EXIT_SECONDS)
    for part in open_parts():
        abandon(part, deadline - monotonic())


def _after_fork() -> None:
    for part in open_parts():
        part._after_fork()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
