"""The inputs of a transaction: the records that a consumer has handed out, or a job."""

from itertools import islice

from ._api import encode
from ._consumer import BaseConsumer
from ._errors import HoldfastError, Outcome
from ._jobs import BaseJob, settlement_after
from ._records import Record
from ._sends import Span


class ConsumedRecords:
    """Only the commit acknowledges them."""

    method = "ConsumerGroupService/CommitOffsets"

    def __init__(self, consumer: BaseConsumer) -> None:
        self._consumer, self.sends = consumer, consumer._sends
        with consumer._monitor:
            if consumer._transaction in ("open", "committing"):
                raise RuntimeError("commit or abort the earlier transaction of this consumer first")
            consumer._transaction = "open"
            self._membership = consumer._membership
            self._earlier = [span for _, span in consumer._held]  # the commit covers their records too
            in_hand = [one for one in islice(consumer._inbox, consumer._in_hand) if isinstance(one, Record)]
        self._last = {(record.topic, record.partition, record.ownership_epoch): record.offset for record in in_hand}

    def begin_commit(self) -> list[Span]:
        """Returns the sends outside the transaction that the commit waits for."""
        self._consumer._transaction = "committing"
        return [*self._earlier, self.sends.end(Span(self._consumer._first_send))]

    def request(self) -> bytes:
        if not self._last or self._membership.has_ended:
            message = "continue the loop: the consumer has no records in hand, or has lost them"
            raise HoldfastError("OWNERSHIP_LOST", "NOT_APPLIED", message)
        offsets = [
            {
                "ownership": {"partition": {"topic": topic, "partition": number}, "ownership_epoch": epoch},
                "offset": at + 1,
            }
            for (topic, number, epoch), at in self._last.items()
        ]
        return encode(
            "CommitOffsetsRequest", group=self._consumer._group, member_id=self._membership.id, offsets=offsets
        )

    def end(self, outcome: Outcome, cause: BaseException | None) -> None:
        consumer = self._consumer
        with consumer._monitor:
            consumer._transaction = None if outcome == "APPLIED" else "aborted"
            if outcome == "APPLIED":
                consumer.acknowledge()
            elif outcome == "UNKNOWN":
                consumer._leave()
            consumer._monitor.notify_all()


class LeasedJob:
    """The commit accepts it."""

    method = "QueueService/Settle"

    def __init__(self, job: BaseJob) -> None:
        if job._lease.is_in_transaction:
            raise RuntimeError("give a job to one transaction only")
        self._leases, self._lease, self.sends = job._leases, job._lease, job._leases.sends
        self._lease.is_in_transaction = self._leases.has_blocks = True

    def begin_commit(self) -> list[Span]:
        self._lease.warns = False  # the commit reports a lost lease
        return [self.sends.end(self._lease.span)]

    def request(self) -> bytes:
        if self._leases.is_settled(self._lease):
            raise HoldfastError("LEASE_LOST", "NOT_APPLIED", "the job is settled already, or its worker is closed")
        accept = {"lease_token": self._lease.token, "outcome": "OUTCOME_ACCEPT"}
        return encode("SettleRequest", topic=self._leases.topic, group=self._leases.group, settlements=[accept])

    def end(self, outcome: Outcome, cause: BaseException | None) -> None:
        if outcome == "APPLIED":
            self._leases.forget(self._lease)
        else:
            self._leases.settle(self._lease, settlement_after(cause), warns=self._lease.warns)
        self._lease.is_in_transaction = False
