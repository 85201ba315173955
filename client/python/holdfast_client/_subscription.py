"""Receives the messages of subjects: SubjectService.Subscribe."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from ._api import Message, encode
from ._checks import Seconds, check_functions
from ._cluster import Cluster
from ._log import log
from ._loops import Items
from ._receiver import Receiver, stream_ended
from ._records import Data, DeletedRecords, Headers, Start, to_start
from ._waiting import LET_OTHER_TASKS_RUN, Steps, call_back


@dataclass(slots=True)
class BaseMessage:
    """`topic`, `partition` and `offset` are None for a live message."""

    subject: str
    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]
    reply_to: str
    event_time: float
    topic: str | None
    partition: int | None
    offset: int | None
    last_value: bool
    _client: Any = field(repr=False, compare=False)
    _position: str = field(repr=False, compare=False)
    _first_send: int = field(default=0, repr=False, compare=False)  # the first that can be its result

    def _reply(self, value: Data, *, headers: Headers = None, timeout: Seconds | None = None) -> Steps[None]:
        """Answers a request."""
        yield from self._client._reply(self, value, headers=headers, timeout=timeout)


def to_message[M: BaseMessage](kind: type[M], client: Cluster, record: Message, source: Message = None) -> M:
    """`source` is the SubjectMessage of a stored message."""
    headers, time = record.headers, record.event_time
    at = source.stored if source else None
    return kind(
        record.subject,
        record.key or (b"" if record.HasField("key") else None),
        record.value or (b"" if record.HasField("value") else None),
        [(header.name, None if header.no_value else header.value) for header in headers] if headers else [],
        record.reply_to,
        time.seconds + time.nanos / 1e9,
        at.topic if at else None,
        at.partition if at else None,
        at.offset if at else None,
        source.last_value if source else False,
        client,
        source.position if source else "",
    )


class Missed(NamedTuple):
    """Messages that a subscriber did not get. `dropped` is their number, if it is known."""

    reason: Literal["dropped", "reconnected", "deleted"]
    dropped: int | None
    deleted: DeletedRecords | None = None


def _warn(missed: Missed) -> None:
    causes = {
        "dropped": f"read faster: the node has dropped {missed.dropped} live messages",
        "reconnected": "it has reconnected, and live messages of the meantime are lost",
        "deleted": f"retention or a trim came first: {missed.deleted}",
    }
    log.warning("a subscription has missed messages: %s", causes[missed.reason])


class BaseSubscription[M: BaseMessage](Receiver[M | Missed]):
    """Threads and tasks can share it. Each message goes to one loop."""

    _message_class: type[M]

    def __init__(
        self,
        cluster: Cluster,
        subjects: str | Sequence[str],
        *,
        group: str | None = None,
        live: bool = False,
        start: Start = "latest",
        last_values: bool = False,
        after: str | None = None,
        on_missed: Callable[[Missed], object] = _warn,
        timeout: Seconds | None = None,
    ) -> None:
        """Subscribes to subjects, which can have the wildcards `*` and `>`. One member of a group gets each message."""
        check_functions(self._can_await, on_missed=on_missed)
        is_live = bool(live or group)
        if is_live + bool(last_values) + (start != "latest") > 1 or (is_live and after):
            raise ValueError("give only one of live or group, start and last_values. `after` needs stored messages")
        self._request = encode(
            "SubscribeRequest", subjects=subjects, group=group, live=live, message_positions=not is_live
        )
        begin = {"last_values": True} if last_values else {} if is_live else {"start": to_start(start)}
        self._begin = encode("SubscribeRequest", **({"after": after} if after else begin))
        self._on_missed, self._position = on_missed, after or ""
        self._position_of_inbox = ""  # after all messages in the inbox
        super().__init__(cluster, timeout)

    @property
    def position(self) -> str | None:
        """The place after the stored messages that the loop has got. Give it as `after` to a later subscription."""
        with self._monitor:
            return (not self._inbox and self._position_of_inbox) or self._position or None

    def _receive(self) -> None:
        kind, client, after = self._message_class, self._cluster, self._position_of_inbox
        request = self._request + (encode("SubscribeRequest", after=after) if after else self._begin)
        for response, size in self._link.stream("SubjectService/Subscribe", iter([request])):
            items: list[M | Missed] = []
            if self._responses and response.HasField("subscribed"):
                items.append(Missed("reconnected", None))
            if response.dropped:
                items.append(Missed("dropped", response.dropped))
            for gap in response.missed:
                deleted = DeletedRecords(
                    gap.partition.topic, gap.partition.partition, gap.from_offset, gap.until_offset
                )
                items.append(Missed("deleted", None, deleted))
            items += [
                to_message(kind, client, one.record, one if one.HasField("stored") else None)
                for one in response.messages
            ]
            with self._monitor:
                self._position = self.position or ""
                self._position_of_inbox = response.position or self._position_of_inbox
                self._put(items, size)
        raise stream_ended()

    def _messages(self, *, limit: int | None = None, idle_timeout: Seconds | None = None) -> Items[M]:
        """Ends after `limit` messages, or after `idle_timeout` seconds without a message."""
        self._begin_loop(limit, idle_timeout)
        taken = 0
        while limit is None or taken < limit:
            while not (item := self._take()):
                if not (yield from self._has_more(idle_timeout)):
                    return
            if isinstance(item, Missed):
                yield from call_back(self._on_missed, item)
                continue
            if self._cluster._around_receive:
                with self._around([item]):
                    yield item
            else:
                yield item
            taken += 1
            if taken % 256 == 0:
                yield LET_OTHER_TASKS_RUN

    def _take(self) -> M | Missed | None:
        with self._monitor.lock:
            if not self._inbox or self._is_stopped:
                return None
            item = self._inbox.popleft()
            if not isinstance(item, Missed):
                self._position, item._first_send = item._position or self._position, self._cluster._sends.count
            if not self._inbox:
                self._monitor.notify_all()
            return item

    def _after_fork(self) -> None:
        super()._after_fork()
        self._position_of_inbox = ""
