"""Lets blocking code and asyncio share all logic.

Background threads make the calls to the cluster. An operation of the application is a generator of `Steps`: it changes
shared state, and yields a `Step` where it must wait. `blocking` and `awaitable` turn it into a method.
"""

import asyncio
import inspect
import threading
from collections.abc import Awaitable, Callable, Coroutine, Generator
from contextlib import AbstractContextManager, closing, nullcontext, suppress
from dataclasses import dataclass, replace
from functools import wraps
from time import monotonic
from typing import Any, cast

from ._checks import Seconds, duration
from ._errors import Outcome, timeout_error
from ._threads import start_thread


class Monitor(threading.Condition):
    """A condition for which tasks can wait, too. Its lock is quicker to enter than the condition."""

    def __init__(self, shares_lock_with: Monitor | None = None) -> None:
        self.lock: threading.RLock = shares_lock_with.lock if shares_lock_with else threading.RLock()
        super().__init__(self.lock)
        self.tasks: dict[asyncio.Future[None], Callable[[], object]] = {}

    def notify_all(self) -> None:
        super().notify_all()
        for future in [future for future, is_ready in self.tasks.items() if is_ready()]:
            del self.tasks[future]
            with suppress(RuntimeError):  # its loop is closed
                future.get_loop().call_soon_threadsafe(future.set_result, None)


class Step:
    """The plain step only lets other tasks run."""

    def in_thread(self) -> None:
        pass

    async def in_task(self) -> None:
        await asyncio.sleep(0)


LET_OTHER_TASKS_RUN = Step()

type Steps[T] = Generator[Step, None, T]


@dataclass
class Wait(Step):
    """Ends when the condition holds, or after the timeout."""

    monitor: Monitor
    is_ready: Callable[[], object]
    timeout: float | None = None
    during: Callable[[], AbstractContextManager[None]] = nullcontext

    def in_thread(self) -> None:
        with self.during(), self.monitor:
            self.monitor.wait_for(self.is_ready, self.timeout and min(self.timeout, threading.TIMEOUT_MAX))

    async def in_task(self) -> None:
        future = asyncio.get_running_loop().create_future()
        with self.monitor:
            if self.is_ready():
                future.set_result(None)
            else:
                self.monitor.tasks[future] = self.is_ready
        try:
            with self.during():
                await asyncio.wait([future], timeout=self.timeout)
        finally:
            with self.monitor:
                self.monitor.tasks.pop(future, None)


@dataclass
class _Await(Step):
    pending: Awaitable[object]
    is_done: bool = False
    result: object = None
    failure: Exception | None = None

    def in_thread(self) -> None:
        self.is_done, self.result = True, self.pending  # such as the receipt of a send
        if inspect.iscoroutine(self.pending) or asyncio.isfuture(self.pending):
            self.failure = TypeError("use AsyncClient: a blocking client cannot await this function")

    async def in_task(self) -> None:
        try:
            self.result = await self.pending
        except Exception as failure:
            self.failure = failure
        self.is_done = True


def call_back(function: Callable[..., object], *arguments: object) -> Steps[object]:
    """Calls a function of the application, which can be async. After a cancellation, a loop calls it again."""
    while inspect.isawaitable(result := function(*arguments)):
        step = _Await(result)
        yield step
        if step.failure:
            raise step.failure
        if step.is_done:
            return step.result
    return result


def within[T](timeout: Seconds | None, steps: Steps[T], outcome: Outcome = "UNKNOWN") -> Steps[T]:
    """Ends the steps as a cancellation does, and raises DEADLINE_EXPIRED, if they still wait after the timeout."""
    if timeout is None:
        return (yield from steps)
    seconds = duration("timeout", timeout)
    deadline = monotonic() + seconds
    with closing(steps):
        while True:
            try:
                step = next(steps)
            except StopIteration as end:
                return cast(T, end.value)
            left = deadline - monotonic()
            if not isinstance(step, Wait) or (step.timeout is not None and step.timeout < left):
                yield step
                continue
            yield replace(step, timeout=left)
            with step.monitor:
                if not step.is_ready() and monotonic() >= deadline - 0.01:
                    raise timeout_error(f"check the cluster, or allow more time than {seconds:.3g} s", outcome)


class Background[T]:
    """Runs a function in a thread of its own."""

    _result: T

    def __init__(self, function: Callable[[], T]) -> None:
        self._monitor, self.is_done = Monitor(), False
        self._failure: BaseException | None = None
        start_thread("call", self._run, function)

    def _run(self, function: Callable[[], T]) -> None:
        try:
            self._result = function()
        except BaseException as failure:
            self._failure = failure
        with self._monitor:
            self.is_done = True
            self._monitor.notify_all()

    def end(self) -> Steps[None]:
        while not self.is_done:
            yield Wait(self._monitor, lambda: self.is_done)

    def result(self) -> Steps[T]:
        yield from self.end()
        if self._failure:
            raise self._failure
        return self._result


def blocking[**P, T](operation: Callable[P, Steps[T]]) -> Callable[P, T]:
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


def awaitable[**P, T](operation: Callable[P, Steps[T]]) -> Callable[P, Coroutine[Any, Any, T]]:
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
