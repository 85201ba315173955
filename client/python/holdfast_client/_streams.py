"""The loops of readers and consumers, and the reader: RecordService.Follow."""

from collections.abc import Callable, Mapping, Sequence
from itertools import islice, takewhile
from typing import Any, Literal

from ._api import Message, encode
from ._checks import Seconds, check_functions, count
from ._cluster import Cluster
from ._errors import HoldfastError
from ._loops import Items
from ._receiver import Receiver
from ._records import DeletedRecords, Record, Start, to_record, to_start
from ._waiting import LET_OTHER_TASKS_RUN, Steps, call_back

OnDeleted = Callable[[DeletedRecords], object]


def raise_deleted(deleted: DeletedRecords) -> None:
    offsets = f"{deleted.from_offset} to {deleted.until_offset - 1} of {deleted.topic}/{deleted.partition}"
    message = f"give on_deleted to continue: the offsets {offsets} were deleted before they were read"
    raise HoldfastError("RECORDS_DELETED", "NOT_APPLIED", message)


def to_items(topic: str, response: Message, ownership_epoch: int = 0) -> list[Record | DeletedRecords]:
    items: list[Record | DeletedRecords] = [to_record(topic, stored, ownership_epoch) for stored in response.records]
    if response.HasField("deleted"):
        gap = response.deleted
        items.insert(0, DeletedRecords(topic, gap.partition, gap.from_offset, gap.until_offset))
    return items


class RecordStream(Receiver[Record | DeletedRecords]):
    """For one loop at a time. A record stays in the inbox until the application has finished it."""

    def __init__(self, cluster: Cluster, on_deleted: OnDeleted, timeout: Seconds | None) -> None:
        check_functions(self._can_await, on_deleted=on_deleted)
        self._on_deleted = on_deleted
        self._in_hand = 0  # the application has so many records from the front of the inbox
        self._holder: object = None  # the loop that has taken them
        self._first_send = 0  # the first that can be their result
        self._processed = 0
        self._deletions_in_hand = self._processed_deletions = 0
        super().__init__(cluster, timeout)

    def _records(self, *, limit: int | None = None, idle_timeout: float | None = None) -> Items[Record]:
        """Ends after `limit` records, or after `idle_timeout` seconds without a record."""
        self._begin_loop(limit, idle_timeout)
        loop, taken = object(), 0
        while limit is None or taken < limit:
            while not (record := self._take(loop)):
                if not (yield from self._has_record(idle_timeout)):
                    return
            if self._cluster._around_receive:
                with self._around([record]):
                    yield record
            else:
                yield record
            self._finish(loop)
            taken += 1
            if taken % 256 == 0:
                yield LET_OTHER_TASKS_RUN

    def _batches(self, size: int = 500, *, idle_timeout: float | None = None) -> Items[list[Record]]:
        """Yields the records that have arrived, up to `size` at a time."""
        self._begin_loop(count("size", size), idle_timeout)
        loop = object()
        while batch := (yield from self._next_batch(loop, size, idle_timeout)):
            with self._around(batch):
                yield batch
            self._finish(loop)

    def _next_batch(self, loop: object, size: int, idle_timeout: Seconds | None) -> Steps[list[Record]]:
        while (yield from self._has_record(idle_timeout)):
            with self._monitor:
                if self._take(loop):
                    batch: list[Any] = list(takewhile(lambda item: type(item) is Record, islice(self._inbox, size)))
                    self._in_hand = len(batch)
                    return batch
        return []

    def _take(self, loop: object) -> Record | None:
        with self._monitor.lock:
            if self._inbox and self._may_begin() and isinstance(first := self._inbox[0], Record):
                self._in_hand, self._holder, self._first_send = 1, loop, self._cluster._sends.count
                return first
        return None

    def _may_begin(self) -> bool:
        return not self._is_stopped

    def _finish(self, loop: object) -> None:
        if self._holder is not loop:
            raise RuntimeError("run one loop at a time: another loop has taken the same records")
        self.acknowledge()

    def _has_record(self, idle_timeout: Seconds | None) -> Steps[bool]:
        """Waits for a record, and reports the events before it."""
        while (yield from self._has_more(idle_timeout)):
            if not (yield from self._report_event()):
                return True
        return False

    def _report_event(self) -> Steps[bool]:
        with self._monitor:
            if not self._inbox or isinstance(first := self._inbox[0], Record):
                return False
            self._inbox.popleft()
            self._deletions_in_hand += 1
            self._monitor.notify_all()
        try:
            yield from call_back(self._on_deleted, first)
        except BaseException:
            if self._on_deleted is not raise_deleted:  # its exception is the report
                self._report_again(first)
            raise
        with self._monitor:
            self._processed_deletions += self._deletions_in_hand
            self._deletions_in_hand = 0
            self._monitor.notify_all()
        return True

    def _report_again(self, deleted: DeletedRecords) -> None:
        with self._monitor:
            self._deletions_in_hand -= 1
            self._inbox.appendleft(deleted)

    def acknowledge(self) -> None:
        """Marks the present record or batch as finished. The next turn of the loop does too, but `break` does not."""
        with self._monitor.lock:
            while self._in_hand:
                self._inbox.popleft()
                self._in_hand -= 1
                self._processed += 1
                if not self._inbox or self._processed % 1000 == 0:
                    self._monitor.notify_all()

    def _after_fork(self) -> None:
        super()._after_fork()
        self._in_hand = 0


class BaseReader(RecordStream):
    def __init__(
        self,
        cluster: Cluster,
        topic: str,
        *,
        start: Start | int | Mapping[int, int] = "earliest",
        partitions: Sequence[int] = (),
        consistency: Literal["leader", "any"] | float = "leader",
        stop_at_end: bool = False,
        on_deleted: OnDeleted = raise_deleted,
        timeout: Seconds | None = None,
    ) -> None:
        """Opens a reader, which belongs to no group. A number as `consistency` permits so many seconds of staleness."""
        self._topic, self._topic_id = topic, 0
        self._next_offsets = dict(start) if isinstance(start, Mapping) else {}
        self._request = encode(
            "FollowRequest",
            topic=topic,
            start=None if isinstance(start, Mapping) else to_start(start),
            partitions=partitions,
            consistency={consistency: True} if isinstance(consistency, str) else {"staleness_max": consistency},
            stop_at_end=stop_at_end,
            next_offsets=self._next_offsets,
        )
        super().__init__(cluster, on_deleted, timeout)

    def _receive(self) -> None:
        request = self._request + encode(
            "FollowRequest", next_offsets=self._next_offsets, topic_id=self._topic_id, rack=self._link.rack_preference()
        )
        for response, size in self._link.stream("RecordService/Follow", iter([request])):
            self._next_offsets.update(response.next_offsets)
            self._topic_id = response.topic_id or self._topic_id
            self._put(to_items(self._topic, response), size)
