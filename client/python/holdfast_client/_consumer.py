"""The side of a consumer that the application sees: callbacks, pause, seek and lag."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from time import monotonic
from typing import Literal

from ._api import convert
from ._calls import Caller
from ._checks import Seconds, check_functions
from ._errors import raise_item_errors
from ._lifetime import Abandoned
from ._link import SILENCE_SECONDS
from ._log import log
from ._membership import Member, Membership
from ._records import Start, TopicPartition, new_group, to_start
from ._streams import OnDeleted, raise_deleted
from ._waiting import Steps, Wait, call_back

OnPartitions = Callable[[list[TopicPartition]], object]
Partitions = Iterable[tuple[str, int] | int]

_PAUSED_MAX = 10_000


class BaseConsumer(Member):
    _cluster: Caller

    def __init__(
        self,
        cluster: Caller,
        topics: str | Sequence[str],
        group: str,
        *,
        start: Start = "earliest",
        create: bool | Mapping[str, object] = True,
        processing_timeout: float | None = None,
        window_records: int | None = None,
        on_deleted: OnDeleted = raise_deleted,
        on_assigned: OnPartitions | None = None,
        on_revoked: OnPartitions | None = None,
        on_lost: OnPartitions | None = None,
        timeout: Seconds | None = None,
    ) -> None:
        """Joins a consumer group. `start`, and settings in `create`, apply only if the group does not exist yet."""
        check_functions(self._can_await, on_assigned=on_assigned, on_revoked=on_revoked, on_lost=on_lost)
        self._on_assigned, self._on_revoked, self._on_lost = on_assigned, on_revoked, on_lost
        self._topics: list[str] = convert("ConsumeOpen", {"topics": topics}).get("topics", [])
        # The partitions that the callbacks know, and their membership.
        self._announced: frozenset[TopicPartition] = frozenset()
        self._announced_in = Membership()
        # The state of the transaction that has the records in hand.
        self._transaction: Literal["open", "committing", "aborted"] | None = None
        settings = {
            "topics": self._topics,
            "create_with": new_group(start, create),
            "processing_timeout": processing_timeout,
            "window_records": window_records,
        }
        super().__init__(cluster, group, settings, bool(on_assigned or on_revoked or on_lost), on_deleted, timeout)

    def pause(self, partitions: Partitions | None = None) -> None:
        """The loop gets no further record of these partitions, or of any. The consumer keeps them."""
        chosen = self._resolve(partitions)
        with self._monitor:
            self._check_open()
            if len(self._paused | chosen) > _PAUSED_MAX:
                raise ValueError(f"pause all partitions, or at most {_PAUSED_MAX}")
            self._set_paused(self._is_all_paused or partitions is None, self._paused | chosen)

    def resume(self, partitions: Partitions | None = None) -> None:
        """Ends the pause of these partitions, or of all."""
        chosen = self._resolve(partitions)
        with self._monitor:
            self._check_open()
            if partitions is not None and not chosen:
                return
            paused = self._paused | (self._membership.partitions if self._is_all_paused else frozenset())
            self._set_paused(False, set() if partitions is None else paused - chosen)

    def seek(self, to: Start | int, topic: str | None = None, partition: int | None = None) -> None:
        """Moves the group in one partition, or in all of the topic. The loop continues there, or raises the failure."""
        target: dict[str, object] = {"to": to_start(to), "topic": topic or self._only_topic(), "partition": partition}
        convert("SeekTarget", target)
        with self._monitor:
            self._check_open()
            self._seeks.append(target)
            self._rewind()

    def _lag(self, timeout: Seconds | None = None) -> Steps[dict[TopicPartition, int]]:
        """The records after the committed offset, for each partition of the group."""
        method = "ConsumerGroupService/DescribeConsumerGroup"
        if not self._responses:
            yield from self._ready()
        group = yield from self._cluster._call(method, "none", timeout, name=self._group)
        raise_item_errors(group.partitions)
        return {TopicPartition(one.partition.topic, one.partition.partition): one.lag for one in group.partitions}

    def _set_paused(self, is_all: bool, partitions: set[TopicPartition]) -> None:
        if (is_all, partitions) != (self._is_all_paused, self._paused):
            self._is_all_paused, self._paused = is_all, partitions
            self._rewind()

    def _only_topic(self) -> str:
        if len(self._topics) != 1 or self._topics[0].endswith("*"):
            raise ValueError("name the topic, because the consumer can have several")
        return self._topics[0]

    def _resolve(self, partitions: Partitions | None) -> set[TopicPartition]:
        if not isinstance(partitions, Iterable | None):
            raise TypeError(f"give a list of partitions, such as [{partitions!r}]")
        chosen = set()
        for one in partitions or ():
            pair = (self._only_topic(), one) if isinstance(one, int) else one
            if isinstance(partitions, bytes) or not isinstance(pair, tuple | list) or len(pair) != 2:
                raise TypeError(f"give a list of numbers, or of pairs of topic and number, not {partitions!r}")
            chosen.add(TopicPartition(**convert("TopicPartition", {"topic": pair[0], "partition": pair[1]})))
            if not any(
                pair[0] == name or (name[-1:] == "*" and pair[0].startswith(name[:-1])) for name in self._topics
            ):
                raise ValueError(f"choose a topic of {self._topics}: the consumer does not read {pair[0]!r}")
        return chosen

    def acknowledge(self) -> None:
        """Marks the present record or batch as finished, unless a transaction has it. The loop's next turn does too."""
        if not self._transaction:
            super().acknowledge()

    def _may_begin(self) -> bool:
        membership = self._membership
        return (
            not (self._is_stopped or self._in_hand or self._transaction or self._loop_failure)
            and membership.handled_assignments == membership.assignments
            and monotonic() < membership.fresh_until
        )

    def _has_work(self) -> bool:
        membership = self._membership
        if self._transaction == "committing":
            return False
        return bool(
            (self._inbox and monotonic() < membership.fresh_until)
            or self._transaction
            or self._loop_failure
            or (self._announced and self._announced_in.has_ended)
            or (membership.handled_assignments < membership.assignments and not membership.has_ended)
        )

    def _report_event(self) -> Steps[bool]:
        self._give_back()
        if failure := self._loop_failure:
            self._loop_failure = None
            raise failure
        yield from self._announce_loss()
        with self._monitor:
            membership = self._membership
            assignments, partitions = membership.assignments, membership.partitions
        if membership.handled_assignments < assignments and not membership.has_ended:
            self._announced_in = membership
            yield from self._announce(partitions)
            with self._monitor:
                membership.handled_assignments = assignments
                self._rewind()
            return True
        return (yield from super()._report_event())

    def _give_back(self) -> None:
        """A `break` or an abort has left records in hand. They may belong to a partition that is paused or gone."""
        with self._monitor:
            if self._transaction == "open":
                raise RuntimeError("end the transaction before the loop continues. For several records, use batches")
            leftovers, self._in_hand, self._transaction = self._in_hand, 0, None
            if leftovers:
                self._rewind()

    def _announce_loss(self) -> Steps[None]:
        if self._announced and self._announced_in.has_ended:
            if self._on_lost:
                yield from call_back(self._on_lost, sorted(self._announced))
            self._announced = frozenset()

    def _announce(self, partitions: frozenset[TopicPartition]) -> Steps[None]:
        revoked, assigned = self._announced - partitions, partitions - self._announced
        if revoked and self._on_revoked:
            yield from call_back(self._on_revoked, sorted(revoked))
        self._announced -= revoked
        if assigned and self._on_assigned:
            yield from call_back(self._on_assigned, sorted(assigned))
        self._announced |= assigned

    def _close(self, cause: BaseException | None) -> Steps[None]:
        if self._is_closed:
            return
        self.stop()
        try:
            try:
                if not isinstance(cause, Abandoned):
                    yield from self._announce_loss()
                    yield from self._announce(frozenset())
            except Exception:
                yield from self._commit_and_leave()
                raise
            yield from self._commit_and_leave()
        finally:
            self._abort()
        if self._loop_failure:
            raise self._loop_failure

    def _commit_and_leave(self) -> Steps[None]:
        yield Wait(self._monitor, lambda: not self._seeks or self._has_ended, SILENCE_SECONDS)
        if self._seeks:
            log.warning("the node has not confirmed a seek of the group %s", self._group)
        self._is_closing = True
        self._leave()
        yield Wait(self._monitor, lambda: not self._held or self._has_ended)
        yield Wait(self._monitor, lambda: self._has_ended or self._membership.has_ended, SILENCE_SECONDS)
        if not self._has_ended and not self._membership.has_ended:
            log.warning("the node has not confirmed the last commit, so the group may deliver some records again")
