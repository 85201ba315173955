"""The side of a consumer that talks to the node: one stream of RecordService.Consume for each membership."""

import math
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from time import monotonic

from ._api import Message, encode
from ._checks import Seconds
from ._cluster import Cluster
from ._errors import HoldfastError, item_error
from ._log import log
from ._receiver import stream_ended
from ._records import DeletedRecords, TopicPartition
from ._sends import Span
from ._streams import OnDeleted, RecordStream, to_items
from ._threads import has_greenlets

_FRESH_SECONDS = 5
_SENDS_SECONDS = 0.05  # a wait for sends delays a rewind by at most this time


@dataclass
class Membership:
    id: str = ""
    partitions: frozenset[TopicPartition] = frozenset()
    assignments: int = 0
    handled_assignments: int = 0
    wants_rewind: bool = False
    is_rewinding: bool = False
    sent_seeks: int = 0
    fresh_until: float = math.inf  # later, the node may be gone, and another member may have the records
    is_leaving: bool = False
    has_ended: bool = False


class Member(RecordStream):
    def __init__(
        self,
        cluster: Cluster,
        group: str,
        settings: dict[str, object],
        has_callbacks: bool,
        on_deleted: OnDeleted,
        timeout: Seconds | None,
    ) -> None:
        self._request = encode(
            "ConsumeRequest", open={"group": group, "assignments": True, "may_block": has_greenlets(), **settings}
        )
        self._group, self._has_callbacks = group, has_callbacks
        self._membership, self._last_member_id = Membership(), ""
        self._is_loop_waiting, self._may_join = False, True
        self._is_all_paused = False
        self._paused: set[TopicPartition] = set()
        self._seeks: list[dict[str, object]] = []  # until the node has answered
        self._loop_failure: HoldfastError | None = None
        self._sends = cluster._sends
        # Counts of finished records, each with the sends that its acknowledgement waits for.
        self._held: deque[tuple[int, Span]] = deque()
        super().__init__(cluster, on_deleted, timeout)

    def acknowledge(self) -> None:
        with self._monitor.lock:
            if self._in_hand:
                super().acknowledge()
                if self._held and self._held[-1][1].end == self._sends.count:
                    self._held[-1] = self._processed, self._held[-1][1]
                else:
                    self._held.append((self._processed, self._sends.end(Span(self._first_send))))

    def _release_held(self, acknowledged: int) -> int:
        """Returns the count that the node may get. After a failed send, the other records come again."""
        while self._held and self._sends.are_done(self._held[0][1].end):
            count, span = self._held.popleft()
            if refusal := self._sends.refusal(span):
                self._held.clear()
                self._loop_failure, self._processed_deletions = refusal, 0
                self._leave()
            else:
                acknowledged = count
            if not self._held:
                self._monitor.notify_all()
        return acknowledged

    def _rewind(self) -> None:
        """Returns all records but those in hand to the node."""
        with self._monitor:
            while len(self._inbox) > self._in_hand:
                self._inbox.pop()
            self._membership.wants_rewind = True
            self._monitor.notify_all()

    def _report_again(self, deleted: DeletedRecords) -> None:
        with self._monitor:
            if self._deletions_in_hand:  # otherwise the membership has ended, and the next one gets the report
                self._deletions_in_hand -= 1
                self._rewind()

    def _leave(self) -> None:
        """Ends the stream. Unless the consumer closes, it joins again, and continues at the committed offsets."""
        with self._monitor:
            self._membership.is_leaving, self._in_hand = True, 0
            self._inbox.clear()
            self._monitor.notify_all()

    @contextmanager
    def _while_waiting(self) -> Iterator[None]:
        with self._monitor:
            self._is_loop_waiting = True
            if not self._may_join:
                self._may_join = True
                self._monitor.notify_all()
        try:
            yield
        finally:
            self._is_loop_waiting = False

    def _receive(self) -> None:
        with self._monitor:
            # A loop that hangs must not get partitions again.
            self._monitor.wait_for(lambda: self._may_join or self._seeks or self._is_closing)
            if self._is_closing:
                return
            membership = self._membership = Membership()
        try:
            for response, size in self._link.stream("RecordService/Consume", self._requests(membership)):
                self._accept(membership, response, size)
            if not self._is_closing:
                raise stream_ended()
        except HoldfastError as error:
            if membership.id and not self._link.closed.is_set() and not self._link.is_inherited:
                message = "the consumer has lost its place in the group %s, so uncommitted records come again: %s"
                log.warning(message, self._group, error.message)
            raise
        finally:
            with self._monitor:
                membership.has_ended = True
                if membership.id:
                    self._may_join = self._is_loop_waiting
                self._inbox.clear()
                self._held.clear()
                self._in_hand = self._processed = self._deletions_in_hand = self._processed_deletions = 0
                self._monitor.notify_all()

    def _accept(self, membership: Membership, response: Message, size: int) -> None:
        items = to_items(response.topic, response, response.ownership_epoch)
        with self._monitor:
            if response.member_id:
                self._last_member_id = membership.id = response.member_id
            if response.HasField("rewound"):
                membership.is_rewinding = False
                del self._seeks[: membership.sent_seeks]
                if response.rewound.HasField("error"):
                    self._loop_failure = item_error(response.rewound.error)
            if response.HasField("assignment"):
                owned = response.assignment.partitions
                membership.partitions = frozenset(TopicPartition(one.topic, one.partition) for one in owned)
                membership.assignments += 1
                if not self._has_callbacks:
                    membership.handled_assignments += 1
                    self._rewind()
            membership.fresh_until = monotonic() + _FRESH_SECONDS
            is_unwanted = membership.wants_rewind or membership.is_rewinding or membership.is_leaving
            # The node limits the bytes that it sends ahead.
            self._put([] if is_unwanted else items, size, waits_for_room=False)

    def _requests(self, membership: Membership) -> Iterator[bytes]:
        """A thread of gRPC runs this. It acknowledges when `acknowledge` wakes it, and else ten times a second."""
        with self._monitor:
            opening = {"previous_member_id": self._last_member_id, "paused": self._encode_paused()}
        yield self._request + encode("ConsumeRequest", open={**opening, "rack": self._link.rack_preference()})
        sent, sent_deletions, is_last = 0, 0, False

        def can_rewind() -> bool:
            is_open = bool(membership.id) and not membership.is_leaving
            return membership.wants_rewind and is_open and not membership.is_rewinding

        while not is_last:
            with self._monitor:
                has_news = self._held or self._processed_deletions > sent_deletions
                is_urgent = membership.has_ended or membership.is_leaving or can_rewind()
                if not is_urgent and (self._inbox or not has_news):
                    self._monitor.wait(0.1 if self._inbox else None)
                awaited = self._held[0][1].end if self._held and not can_rewind() else 0
            if not self._sends.are_done(awaited):
                self._sends.until_done(awaited, _SENDS_SECONDS).in_thread()
            with self._monitor:
                if membership.has_ended:
                    return
                processed = self._release_held(sent)
                # The acknowledgement of a deletion must not pass earlier records.
                deletions = 0 if self._held else self._processed_deletions
                is_last = membership.is_leaving and not self._held
                rewind = self._begin_rewind(membership) if can_rewind() else None
            if deletions > sent_deletions:
                sent_deletions = deletions
                yield encode("ConsumeRequest", processed_deletions=deletions)
            if processed > sent:
                sent = processed
                yield encode("ConsumeRequest", processed=processed)
            if rewind:
                yield encode("ConsumeRequest", rewind=rewind)

    def _begin_rewind(self, membership: Membership) -> dict[str, object]:
        membership.wants_rewind, membership.is_rewinding, membership.sent_seeks = False, True, len(self._seeks)
        return {
            "kept": self._processed + self._in_hand,
            "kept_deletions": self._processed_deletions + self._deletions_in_hand,
            "assignments": membership.handled_assignments,
            "paused": self._encode_paused(),
            "seeks": list(self._seeks),
        }

    def _encode_paused(self) -> dict[str, object]:
        return {"all": self._is_all_paused, "partitions": [one._asdict() for one in self._paused]}
