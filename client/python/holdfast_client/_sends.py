"""Follows all sends of a client, so that no input is acknowledged before its results are stored."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from weakref import WeakSet

from ._errors import HoldfastError
from ._threads import thread_or_task
from ._waiting import Monitor, Steps, Wait

_FAILURES_MAX = 1000
_EVERYONE = object()


class Span:
    """The numbers of the sends that began while the application worked on an input. `end` is exclusive."""

    __slots__ = ("end", "first", "is_open", "seen")

    def __init__(self, first: int) -> None:
        self.first, self.end, self.is_open = first, first, True
        self.seen: tuple[Failure, ...] = ()  # before the application finished the input


@dataclass(eq=False)
class Failure:
    """With an `owner`, it concerns only the job of that handler. Otherwise it concerns each input of its time."""

    error: HoldfastError
    topic: str
    sender: object
    owner: Span | None
    is_reported: bool = False
    seen_by: object = None  # a thread or task, or _EVERYONE


_handled: ContextVar[Span | None] = ContextVar("holdfast_span", default=None)


@contextmanager
def handling(span: Span) -> Iterator[None]:
    """The sends inside belong to this span alone."""
    outer = _handled.get()
    _handled.set(span)
    try:
        yield
    finally:
        _handled.set(outer)  # a reset fails if the collector closes the handler in another context


def handled_span() -> Span | None:
    span = _handled.get()
    return span if span and span.is_open else None


class Sends:
    """Senders share the lock, and hold it for `add` and `finish`. Receivers need no lock, so no two locks nest."""

    def __init__(self) -> None:
        self.count = 0
        self.reset()
        every_client.add(self)

    def reset(self) -> None:
        self.monitor = Monitor()
        self.is_frozen = False  # the process is about to end, so a further send waits
        self.unfinished: dict[int, None] = {}
        self._oldest = self.count  # all earlier sends have their result
        self._failures: dict[int, Failure] = {}
        self._last_failed = -1
        # What remains of the failures beyond the limit.
        self._forgotten: tuple[int, Failure] | None = None
        self._unreported: dict[str, Failure] = {}

    def add(self) -> int:
        number = self.count
        self.unfinished[number] = None
        self.count = number + 1
        return number

    def finish(self, numbers: list[int], unseen: dict[int, Failure]) -> None:
        self._failures.update(unseen)
        self._last_failed = max([self._last_failed, *unseen])
        for number in list(self._failures)[:-_FAILURES_MAX] if unseen else ():
            failure = self._failures[number]
            self._forgotten = max(number, self._forgotten[0] if self._forgotten else 0), failure
            if not failure.is_reported:
                self._unreported[failure.topic] = failure
            del self._failures[number]
        for number in numbers:
            del self.unfinished[number]
        while self._oldest < self.count and self._oldest not in self.unfinished:
            self._oldest += 1
        self.monitor.notify_all()

    def are_done(self, end: int) -> bool:
        return self._oldest >= end

    def until_done(self, end: int, timeout: float | None = None) -> Wait:
        return Wait(self.monitor, lambda: self._oldest >= end, timeout)

    def so_far(self, span: Span) -> Span:
        """Extends a span to the present. Call it in the thread or task that works on the input."""
        span.end = self.count
        if failures := self._failures_in(span):
            span.seen = tuple(one for one in failures if one.seen_by in (_EVERYONE, thread_or_task()))
        return span

    def end(self, span: Span) -> Span:
        """The application has finished the input."""
        was_open, span.is_open = span.is_open, False
        return self.so_far(span) if was_open else span

    def refusal(self, span: Span) -> HoldfastError | None:
        """Why the input must not be acknowledged. Call it when the sends of the span are done."""
        failures = [one for one in self._failures_in(span) if one not in span.seen]
        if self._forgotten and span.first <= self._forgotten[0] and span.first < span.end:
            failures.append(self._forgotten[1])
        return _summary(failures) if failures else None

    def confirm(self, span: Span) -> Steps[None]:
        """Waits for the sends of a span, and raises its refusal. The caller then changes nothing."""
        while not self.are_done(span.end):
            yield self.until_done(span.end)
        if error := self.refusal(span):
            raise HoldfastError(error.reason, "NOT_APPLIED", error.message, error.retry_after, error.details)

    def _failures_in(self, span: Span) -> list[Failure]:
        if self._last_failed < span.first:
            return []
        failures = self._failures.copy().items()
        return [one for number, one in failures if span.first <= number < span.end and one.owner in (None, span)]

    def see(self, number: int) -> None:
        """The application has got this failure from its receipt."""
        if failure := self._failures.get(number):
            failure.is_reported, failure.seen_by = True, _EVERYONE

    def report(self, sender: object = None, topic: str | None = None) -> None:
        """Raises the unreported failures of a producer, or of all. A handler does not get those of other handlers."""
        own = handled_span()
        with self.monitor:
            failures = [self._unreported.pop(name) for name in list(self._unreported) if topic in (None, name)]
            failures += [
                one
                for one in self._failures.values()
                if not one.is_reported and sender in (None, one.sender) and (not own or one.owner in (None, own))
            ]
            for one in failures:
                # Another thread can have the input of the send.
                one.seen_by = _EVERYONE if own and one.owner is own else thread_or_task()
            if failures:
                raise _summary(failures)


def _summary(failures: list[Failure]) -> HoldfastError:
    """The failures count as reported. The outcome is NOT_APPLIED only if that holds for each."""
    for one in failures:
        one.is_reported = True
    first = next((one for one in failures if one.error.outcome != "NOT_APPLIED"), failures[0])
    error, others = first.error, f", and so have {len(failures) - 1} more" if len(failures) > 1 else ""
    message = f"{error.message}; a record for {first.topic} has failed{others}"
    return HoldfastError(error.reason, error.outcome, message, error.retry_after, error.details)


every_client: WeakSet[Sends] = WeakSet()


def _after_fork() -> None:
    for sends in every_client:
        sends.reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)  # before the hook of the senders, which take the new lock
