"""The reader and the consumer: RecordService.Follow and RecordService.Consume."""

import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice, takewhile
from typing import Any, Literal

from ._api import Message, encode
from ._cluster import Cluster
from ._errors import HoldfastError
from ._link import SILENCE_SECONDS
from ._receiver import Receiver
from ._records import DeletedRecords, Record, Start, new_group, to_record, to_start
from ._waiting import LET_OTHER_TASKS_RUN, Items, Steps, Wait, log, positive

_INBOX_BYTES_MAX = 8 << 20
_RECORD_BYTES = 400  # of the objects that each record in the inbox needs

OnDeleted = Callable[[DeletedRecords], object]


def _fail(deleted: DeletedRecords) -> None:
    offsets = f"{deleted.from_offset} to {deleted.until_offset - 1} of {deleted.topic}/{deleted.partition}"
    message = f"give on_deleted to continue: the offsets {offsets} were deleted before they were read"
    raise HoldfastError("RECORDS_DELETED", "NOT_APPLIED", message)


class RecordStream(Receiver[Record | DeletedRecords]):
    """For one loop at a time. A record stays in the inbox until the application has finished it."""

    def __init__(self, cluster: Cluster, on_deleted: OnDeleted) -> None:
        self._on_deleted = on_deleted
        self._inbox_bytes = 0  # since the inbox was last empty
        self._in_hand = 0  # the application has so many records from the front of the inbox
        self._processed = 0
        self._deletions_in_hand = self._processed_deletions = 0
        super().__init__(cluster)

    def _put(self, topic: str, response: Message, size: int) -> None:
        records = [to_record(topic, stored) for stored in response.records]
        with self._monitor:
            self._inbox_bytes = (self._inbox_bytes if self._inbox else 0) + size + _RECORD_BYTES * len(records)
            if response.HasField("deleted"):
                gap = response.deleted
                self._inbox.append(DeletedRecords(topic, gap.partition, gap.from_offset, gap.until_offset))
            self._inbox.extend(records)
            self._responses += 1
            self._monitor.notify_all()
            self._monitor.wait_for(lambda: self._inbox_bytes < _INBOX_BYTES_MAX or not self._inbox or self._is_closing)

    def _records(self, *, limit: int | None = None, idle_timeout: float | None = None) -> Items[Record]:
        """Ends after `limit` records, or after `idle_timeout` seconds without a record."""
        count = 0
        while limit is None or count < limit:
            while not (record := self._take()):
                if not (yield from self._has_record(idle_timeout)):
                    return
            yield record
            self.acknowledge()
            count += 1
            if count % 256 == 0:
                yield LET_OTHER_TASKS_RUN

    def _batches(self, size: int = 500, *, idle_timeout: float | None = None) -> Items[list[Record]]:
        """Yields the records that have arrived, up to `size` at a time."""
        positive("size", size)
        while (yield from self._has_record(idle_timeout)):
            with self._monitor:
                batch: list[Any] = list(takewhile(lambda item: isinstance(item, Record), islice(self._inbox, size)))
                self._in_hand = len(batch)
            if batch:
                yield batch
                self.acknowledge()

    def _take(self) -> Record | None:
        with self._monitor.lock:
            if self._inbox and not self._is_stopped and isinstance(first := self._inbox[0], Record):
                self._in_hand = 1
                return first
        return None

    def _has_record(self, idle_timeout: float | None) -> Steps[bool]:
        """Waits for a record, and reports the deletions before it."""
        while (yield from self._has_more(idle_timeout)):
            with self._monitor:
                if not self._inbox or isinstance(first := self._inbox[0], Record):
                    return True
                self._inbox.popleft()
                self._deletions_in_hand = 1
                self._monitor.notify_all()
            self._on_deleted(first)
            with self._monitor:
                self._processed_deletions += self._deletions_in_hand
                self._monitor.notify_all()
        return False

    def acknowledge(self) -> None:
        """Marks the present record or batch as finished. The next turn of the loop does too, but `break` does not."""
        with self._monitor.lock:
            while self._in_hand:
                self._inbox.popleft()
                self._in_hand -= 1
                self._processed += 1
                if not self._inbox or self._processed % 1000 == 0:
                    self._monitor.notify_all()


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
        on_deleted: OnDeleted = _fail,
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
        )
        super().__init__(cluster, on_deleted)

    def _receive(self) -> None:
        request = self._request + encode("FollowRequest", next_offsets=self._next_offsets, topic_id=self._topic_id)
        for response, size in self._link.stream("RecordService/Follow", iter([request])):
            self._next_offsets.update(response.next_offsets)
            self._topic_id = response.topic_id or self._topic_id
            self._put(self._topic, response, size)


class BaseConsumer(RecordStream):
    def __init__(
        self,
        cluster: Cluster,
        topics: str | Sequence[str],
        group: str,
        *,
        start: Start = "earliest",
        create: bool | Mapping[str, object] = True,
        processing_timeout: float | None = None,
        window_records: int | None = None,
        on_deleted: OnDeleted = _fail,
    ) -> None:
        """Joins a consumer group. `start`, and settings in `create`, apply only if the group does not exist yet."""
        self._member_id = ""
        self._request = encode(
            "ConsumeRequest",
            open={
                "group": group,
                "topics": [topics] if isinstance(topics, str) else topics,
                "create_with": new_group(start, create),
                "processing_timeout": processing_timeout,
                "window_records": window_records,
            },
        )
        super().__init__(cluster, on_deleted)

    def _receive(self) -> None:
        ended = threading.Event()
        try:
            for response, size in self._link.stream("RecordService/Consume", self._requests(ended)):
                self._member_id = response.member_id or self._member_id
                if not self._is_closing:
                    self._put(response.topic, response, size)
        finally:
            with self._monitor:
                ended.set()
                # The group delivers the records and deletions again, perhaps to another member.
                self._inbox.clear()
                self._in_hand = self._processed = self._deletions_in_hand = self._processed_deletions = 0
                self._monitor.notify_all()
        if not self._is_closing:
            raise HoldfastError("UNAVAILABLE", "NOT_APPLIED", "the node has ended the stream", 0)

    def _requests(self, ended: threading.Event) -> Iterator[bytes]:
        """A thread of gRPC runs this. It acknowledges when `acknowledge` wakes it, and else ten times a second."""
        yield self._request + encode("ConsumeRequest", open={"previous_member_id": self._member_id})
        sent, sent_deletions, is_last = 0, 0, False
        while not is_last:
            with self._monitor:
                has_news = (self._processed, self._processed_deletions) != (sent, sent_deletions)
                if not (ended.is_set() or self._is_closing) and (self._inbox or not has_news):
                    self._monitor.wait(0.1 if self._inbox else None)
                if ended.is_set():
                    return
                processed, deletions, is_last = self._processed, self._processed_deletions, self._is_closing
            if deletions > sent_deletions:
                sent_deletions = deletions
                yield encode("ConsumeRequest", processed_deletions=deletions)
            if processed > sent:
                sent = processed
                yield encode("ConsumeRequest", processed=processed)

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._is_closing = True
        self.stop()
        try:
            yield Wait(self._monitor, lambda: self._has_ended, SILENCE_SECONDS)
            if not self._has_ended:
                log.warning("the node has not confirmed the last commit, so the group may deliver some records again")
        finally:
            self._abort()
