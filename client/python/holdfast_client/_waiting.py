"""Lets blocking code and asyncio share all logic.

Background threads make the calls to the cluster. An operation of the application is a generator of `Steps`: it changes
shared state, and yields a `Wait` where it needs a background thread. `blocking` and `awaitable` turn it into a method.
"""

import asyncio
import logging
import threading
from collections.abc import AsyncIterator, Callable, Coroutine, Generator, Iterator
from contextlib import suppress
from functools import wraps
from typing import Any, NamedTuple, ParamSpec, TypeVar, cast

P = ParamSpec("P")
T = TypeVar("T")
C = TypeVar("C", bound="Closable")

log = logging.getLogger("holdfast_client")


def positive(name: str, value: float) -> float:
    if not value > 0:
        raise ValueError(f"{name} must be more than 0, not {value!r}")
    return value


class Monitor(threading.Condition):
    """A condition for which tasks can wait, too."""

    def __init__(self) -> None:
        self.lock = threading.RLock()  # quicker to enter than the condition
        super().__init__(self.lock)
        self.tasks: dict[asyncio.Future[None], Callable[[], object]] = {}

    def notify_all(self) -> None:
        super().notify_all()
        for future in [future for future, is_ready in self.tasks.items() if is_ready()]:
            del self.tasks[future]
            with suppress(RuntimeError):  # its loop is closed
                future.get_loop().call_soon_threadsafe(future.set_result, None)


class Wait(NamedTuple):
    """Ends when the condition holds, or after the timeout."""

    monitor: Monitor
    is_ready: Callable[[], object]
    timeout: float | None = None

    def in_thread(self) -> None:
        with self.monitor:
            self.monitor.wait_for(self.is_ready, self.timeout)

    async def in_task(self) -> None:
        future = asyncio.get_running_loop().create_future()
        with self.monitor:
            if self.is_ready():
                future.set_result(None)
            else:
                self.monitor.tasks[future] = self.is_ready
        try:
            await asyncio.wait([future], timeout=self.timeout)
        finally:
            with self.monitor:
                self.monitor.tasks.pop(future, None)


LET_OTHER_TASKS_RUN = Wait(Monitor(), lambda: True)

Steps = Generator[Wait, None, T]
Items = Generator[Wait | T, None, None]


def blocking(operation: Callable[P, Steps[T]]) -> Callable[P, T]:
    @wraps(operation)
    def method(*args: P.args, **kwargs: P.kwargs) -> T:
        steps = operation(*args, **kwargs)
        try:
            while True:
                next(steps).in_thread()
        except StopIteration as end:
            return cast(T, end.value)
        finally:
            steps.close()

    return method


def awaitable(operation: Callable[P, Steps[T]]) -> Callable[P, Coroutine[Any, Any, T]]:
    @wraps(operation)
    async def method(*args: P.args, **kwargs: P.kwargs) -> T:
        steps = operation(*args, **kwargs)
        try:
            while True:
                await next(steps).in_task()
        except StopIteration as end:
            return cast(T, end.value)
        finally:
            steps.close()

    return method


def iterator(operation: Callable[P, Items[T]]) -> Callable[P, Iterator[T]]:
    @wraps(operation)
    def method(*args: P.args, **kwargs: P.kwargs) -> Iterator[T]:
        for item in operation(*args, **kwargs):
            if isinstance(item, Wait):
                item.in_thread()
            else:
                yield item

    return method


def async_iterator(operation: Callable[P, Items[T]]) -> Callable[P, AsyncIterator[T]]:
    @wraps(operation)
    async def method(*args: P.args, **kwargs: P.kwargs) -> AsyncIterator[T]:
        for item in operation(*args, **kwargs):
            if isinstance(item, Wait):
                await item.in_task()
            else:
                yield item

    return method


class Closable:
    def _ready(self) -> Steps[None]:
        """Begins a `with` block."""
        yield from ()

    def _close(self, cause: BaseException | None) -> Steps[None]:
        """`cause` is the exception that ends a `with` block."""
        raise NotImplementedError

    def _abort(self) -> None:
        """Ends the background threads without waiting."""


class Blocking(Closable):
    def __enter__(self: C) -> C:
        blocking(self._ready)()
        return self

    def __exit__(self, kind: object, cause: BaseException | None, traceback: object) -> None:
        blocking(self._close)(cause)

    def close(self) -> None:
        """Does the same as the end of a `with` block."""
        blocking(self._close)(None)


class Asynchronous(Closable):
    async def __aenter__(self: C) -> C:
        await awaitable(self._ready)()
        return self

    async def __aexit__(self, kind: object, cause: BaseException | None, traceback: object) -> None:
        await awaitable(self._close)(cause)

    async def close(self) -> None:
        """Does the same as the end of an `async with` block."""
        await awaitable(self._close)(None)
