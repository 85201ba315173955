"""A leased record, and the ways to settle it."""

from datetime import timedelta

from ._api import Message, seconds
from ._checks import Seconds
from ._errors import HoldfastError, with_outcome
from ._leases import ACCEPT, RELEASE, Lease, Leases, Settlement, failed
from ._lifetime import Closable
from ._log import log
from ._records import to_record
from ._waiting import Steps, Wait, within


class Retry(Exception):
    """A handler raises it to get the job again, after this delay or that of the group."""

    def __init__(self, reason: str = "", *, delay: Seconds | None = None) -> None:
        super().__init__(reason)
        self._settlement = failed("RETRY", reason, delay)


class Reject(Exception):
    """A handler raises it to make the job a dead letter."""

    def __init__(self, reason: str = "") -> None:
        super().__init__(reason)
        self._settlement = failed("REJECT", reason)


def settlement_after(cause: BaseException | None) -> Settlement:
    """For an unfinished job. An interrupt or a cancellation is not the job's failure."""
    if isinstance(cause, Retry | Reject):
        return cause._settlement
    return failed("RETRY", repr(cause)) if isinstance(cause, Exception) else RELEASE


def report_failure(job: BaseJob, failure: Exception) -> None:
    if not isinstance(failure, Retry | Reject):
        where = f"{job.record.topic}/{job.record.partition} at offset {job.record.offset}"
        log.warning("the handler has failed for the job of %s", where, exc_info=failure)


class BaseJob(Closable):
    _worker: object = None  # keeps a worker open that the application has dropped
    _timed_out: Settlement | None = None

    def __init__(self, leases: Leases, delivery: Message, now: float, size: int) -> None:
        self.record = to_record(leases.topic, delivery.record)
        self.delivery_count: int = delivery.delivery_count
        self.failure_count: int = delivery.failure_count
        self._leases, self._lease = leases, Lease(delivery.lease_token, seconds(delivery.lease), now)
        self._arrived, self._size = now, size

    def _accept(self, *, timeout: Seconds | None = None) -> Steps[None]:
        """The job is done when the earlier sends are stored. If one has failed unseen, it is retried instead."""
        if self._lease.is_in_transaction:
            raise RuntimeError("do not accept this job: its transaction does that")
        return within(timeout, self._settle(ACCEPT))

    def _retry(
        self, reason: str = "", *, delay: timedelta | float | None = None, timeout: Seconds | None = None
    ) -> Steps[None]:
        """The job has failed. It comes again after the delay, or is a dead letter if it has failed too often."""
        return within(timeout, self._settle(failed("RETRY", reason, delay)))

    def _reject(self, reason: str = "", *, timeout: Seconds | None = None) -> Steps[None]:
        """The job can never succeed. It becomes a dead letter."""
        return within(timeout, self._settle(failed("REJECT", reason)))

    def _release(self, *, timeout: Seconds | None = None) -> Steps[None]:
        """The job comes again at once, and has not failed."""
        return within(timeout, self._settle(RELEASE))

    def _settle(self, settlement: Settlement) -> Steps[None]:
        leases, lease = self._leases, self._lease
        # After a timeout, the same call waits for the same settlement again.
        is_repeated = settlement == self._timed_out
        if not is_repeated and not leases.settle(lease, settlement, warns=False):
            raise HoldfastError("LEASE_LOST", "NOT_APPLIED", "the job is settled already, or its worker is closed")
        try:
            yield Wait(leases.monitor, lambda: lease not in leases.held)
        except GeneratorExit:
            lease.warns, self._timed_out = True, settlement
            raise
        if lease.refusal:
            raise with_outcome(lease.refusal, "NOT_APPLIED")
        if lease.error:
            raise lease.error

    def _ready(self) -> Steps[None]:
        self._leases.has_blocks = True
        yield from ()

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._end(cause)
        yield from ()

    def _end(self, cause: BaseException | None) -> None:
        """Does not wait, so that settlements share calls."""
        if cause is not None or not self._lease.is_in_transaction:
            self._leases.settle(self._lease, ACCEPT if cause is None else settlement_after(cause), warns=True)
