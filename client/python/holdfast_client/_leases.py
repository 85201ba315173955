"""Keeps the leases of a worker alive, and settles them: QueueService.Settle."""

import math
from itertools import islice, takewhile
from time import monotonic
from typing import Any

from ._api import convert, message_class
from ._checks import Seconds
from ._cluster import Cluster
from ._errors import HoldfastError, closed_error, item_error, with_outcome
from ._link import SILENCE_SECONDS, Link
from ._log import log
from ._sends import Span
from ._threads import start_thread
from ._waiting import Monitor

Settlement = dict[str, Any]

ACCEPT: Settlement = {"outcome": "OUTCOME_ACCEPT", "even_if_expired": True}
RELEASE: Settlement = {"outcome": "OUTCOME_RELEASE"}

_Request = message_class("SettleRequest")
_SETTLEMENTS_MAX = 1000
_SENDS_SECONDS = 0.05  # a wait for sends delays other settlements by at most this time


def failed(outcome: str, reason: str, delay: Seconds | None = None) -> Settlement:
    if not isinstance(reason, str):
        raise TypeError(f"the reason must be a str, not {reason!r}. Give a delay by its name")
    text = reason[:200].encode(errors="replace")
    settlement = convert("Settlement", {"outcome": f"OUTCOME_{outcome}", "reason": text, "delay": delay})
    if delay is not None and settlement["delay"]["seconds"] > 30 * 86400:
        raise ValueError(f"delay must be at most 30 days, in seconds or as a timedelta, not {delay!r}")
    return settlement


class Lease:
    settlement: Settlement | None = None
    error: HoldfastError | None = None
    refusal: HoldfastError | None = None  # a failed send has turned the accept into a retry
    deadline = math.inf  # of the settlement
    is_in_doubt = is_in_transaction = False
    warns = True  # whether a failure goes to the log

    def __init__(self, token: bytes, seconds: float, now: float) -> None:
        self.token, self.seconds, self.renewed = token, seconds, now
        self.span = Span(0)  # until the application takes the job


class Leases:
    """A thread sends the extensions and settlements that are due. The monitor guards all leases."""

    def __init__(self, cluster: Cluster, topic: str, group: str) -> None:
        self.topic, self.group, self.monitor = topic, group, Monitor()
        self.held: set[Lease] = set()  # until the settlement has a result, or the lease is lost
        self.unsent: dict[Lease, None] = {}  # the settlements among them, in order
        self.accepted: dict[Lease, None] = {}  # those whose accept waits for sends, in order
        self.has_blocks = False  # the application settles with `with job`, or with a handler
        self._next_extension, self._is_closed = math.inf, False
        self._link, self._timeout, self.sends = Link(cluster), cluster._timeout, cluster._sends
        start_thread("leases", self._run)

    def add(self, leases: list[Lease]) -> None:
        with self.monitor:
            if self._is_closed:
                raise closed_error()
            self.held.update(leases)
            first = min((lease.renewed + lease.seconds / 3 for lease in leases), default=math.inf)
            if first < self._next_extension:
                self._next_extension = first
                self.monitor.notify_all()

    def settle(self, lease: Lease, settlement: Settlement, *, warns: bool) -> bool:
        """False if the lease has a settlement already, or the worker is closed."""
        with self.monitor.lock:
            if self.is_settled(lease) or self._is_closed:
                return False
            lease.warns, lease.error = warns, None
            self.held.add(lease)
            self.sends.end(lease.span)
            if settlement is not ACCEPT:
                self._queue(lease, settlement)
            elif self.sends.are_done(lease.span.end):
                self._queue_accept(lease)
            else:
                self.accepted[lease] = None
                if len(self.accepted) == 1:
                    self.monitor.notify_all()
            return True

    def is_settled(self, lease: Lease) -> bool:
        return bool(lease.settlement) or lease in self.accepted

    def _queue_accept(self, lease: Lease) -> None:
        lease.refusal = self.sends.refusal(lease.span)
        if lease.refusal and lease.warns:
            log.warning("a job of %s comes again, because a send has failed: %s", self.topic, lease.refusal)
        self._queue(lease, failed("RETRY", str(lease.refusal)) if lease.refusal else ACCEPT)

    def _queue(self, lease: Lease, settlement: Settlement) -> None:
        lease.settlement, lease.deadline = settlement, monotonic() + self._timeout
        self.unsent[lease] = None
        if len(self.unsent) == 1:
            self.monitor.notify_all()

    def forget(self, lease: Lease) -> None:
        """A transaction has accepted the job."""
        with self.monitor:
            lease.settlement = ACCEPT
            self.held.discard(lease)
            self.unsent.pop(lease, None)
            self.monitor.notify_all()

    def close(self) -> None:
        with self.monitor:
            self._is_closed = True
            self._apply([(lease, closed_error("UNKNOWN")) for lease in self.held], monotonic())
        self._link.close()

    def after_fork(self) -> None:
        self.monitor, self.held, self.unsent, self._is_closed = Monitor(), set(), {}, True
        self.accepted = {}

    def _run(self) -> None:
        while due := self._await_due():
            request = _Request(topic=self.topic, group=self.group)
            for lease, settlement in due.items():
                extension = settlement or convert("Settlement", {"outcome": "OUTCOME_EXTEND", "delay": lease.seconds})
                request.settlements.add(lease_token=lease.token, **extension)
            # A silent node must leave time for another one.
            sent, timeout = monotonic(), min(SILENCE_SECONDS, *(lease.seconds / 6 for lease in due))
            try:
                results = self._link.call("QueueService/Settle", request.SerializeToString(), timeout).results
                errors = [item_error(result.error) if result.HasField("error") else None for result in results]
            except HoldfastError as failure:
                errors = [failure] * len(due)
            with self.monitor:
                pairs = zip(due, errors, strict=True)
                self._apply(
                    [(one, error) for one, error in pairs if one.settlement is due[one] and one in self.held], sent
                )
            if passing := next((error for error in errors if error and error.retry_after is not None), None):
                self._link.fail_over(passing)

    def _await_due(self) -> dict[Lease, Settlement | None]:
        """None stands for an extension."""
        while True:
            with self.monitor:
                if self._is_closed:
                    return {}
                for lease in list(takewhile(lambda one: self.sends.are_done(one.span.end), self.accepted)):
                    del self.accepted[lease]
                    self._queue_accept(lease)
                now = monotonic()
                due = list(islice(self.unsent, _SETTLEMENTS_MAX))
                if now >= self._next_extension:
                    times = {one: one.renewed + one.seconds / 3 for one in self.held if not one.settlement}
                    self._next_extension = min(times.values(), default=math.inf)
                    due += [lease for lease, time in times.items() if time <= now][:_SETTLEMENTS_MAX]
                if due:
                    return {lease: lease.settlement for lease in due}
                if not self.accepted:
                    self.monitor.wait(min(self._next_extension - now, 3600))
                    continue
                awaited = next(iter(self.accepted)).span.end
            self.sends.until_done(awaited, _SENDS_SECONDS).in_thread()

    def _apply(self, results: list[tuple[Lease, HoldfastError | None]], sent: float) -> None:
        failures = []
        for lease, error in results:
            if error and error.retry_after is not None and monotonic() < lease.deadline:
                lease.is_in_doubt |= bool(lease.settlement) and error.outcome != "NOT_APPLIED"
            elif error or lease.settlement:
                # The outcome of LEASE_LOST covers the earlier attempts.
                is_unknown = error and lease.is_in_doubt and error.reason != "LEASE_LOST"
                lease.error = with_outcome(error, "UNKNOWN") if error and is_unknown else error
                self.held.discard(lease)
                self.unsent.pop(lease, None)
                self.accepted.pop(lease, None)
                if error and lease.warns:
                    failures.append(lease.error)
            else:
                lease.renewed = sent
        self.monitor.notify_all()
        if failures:
            message = "%d jobs of %s have lost their lease or are not settled, so they may come again: %s"
            log.warning(message, len(failures), self.topic, failures[0])
