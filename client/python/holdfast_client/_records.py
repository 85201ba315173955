"""Records and positions, as applications see them."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from datetime import datetime
from time import time, time_ns
from typing import Literal, NamedTuple, Protocol, TypedDict

from ._api import Message, encode
from ._checks import Seconds, duration

Data = bytes | bytearray | memoryview | str | None
Headers = Mapping[str, Data] | Iterable[tuple[str, Data]] | None
Start = Literal["earliest", "latest"] | datetime


class Received(Protocol):
    """What a record and a message have in common."""

    @property
    def topic(self) -> str | None: ...

    subject: str
    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]


OnSend = Callable[[str, list[tuple[str, Data]]], object]
AroundReceive = Callable[[Sequence[Received]], AbstractContextManager[object]]


class Fields(TypedDict, total=False):
    """The rarer fields of an outgoing record."""

    message_id: str | None
    reply_to: str | None
    priority: int | None
    ttl: Seconds | None
    event_time: datetime | float | None


class TopicPartition(NamedTuple):
    topic: str
    partition: int


@dataclass(slots=True)
class Record:
    """A stored record. Its times are seconds since 1970."""

    topic: str
    partition: int
    offset: int
    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]
    event_time: float
    append_time: float
    subject: str
    reply_to: str
    ownership_epoch: int = field(default=0, compare=False)


class DeletedRecords(NamedTuple):
    """Retention or a trim has deleted these offsets before they were read. `until_offset` is not one of them."""

    topic: str
    partition: int
    from_offset: int
    until_offset: int


def to_record(topic: str, stored: Message, ownership_epoch: int = 0) -> Record:
    """Takes most of a consumer's time, so it reads each field at most once."""
    record = stored.record
    headers, event_time, append_time = record.headers, record.event_time, stored.append_time
    return Record(
        topic,
        stored.partition,
        stored.offset,
        record.key or (b"" if record.HasField("key") else None),
        record.value or (b"" if record.HasField("value") else None),
        [(header.name, None if header.no_value else header.value) for header in headers] if headers else [],
        event_time.seconds + event_time.nanos / 1e9,
        append_time.seconds + append_time.nanos / 1e9,
        record.subject,
        record.reply_to,
        ownership_epoch,
    )


def fill_record(
    record: Message,
    on_send: OnSend | None,
    destination: str,
    value: Data,
    key: Data,
    headers: Headers,
    fields: Mapping[str, object],
) -> None:
    """Writes the arguments of a send into an empty Record. `fields` can also have a `delay`."""
    if key is not None:
        record.key = to_bytes(key)
    if value is not None:
        record.value = to_bytes(value)
    if headers is not None or on_send:
        pairs = _to_pairs(headers)
        if on_send:
            on_send(destination, pairs)
        for name, data in pairs:
            record.headers.add(name=name, value=to_bytes(data), no_value=data is None or None)
    if fields.get("event_time") is None:
        now = record.event_time
        now.seconds, now.nanos = divmod(time_ns(), 1_000_000_000)
    if fields:
        record.MergeFromString(_encode_fields(**fields))  # type: ignore[arg-type]


def _encode_fields(delay: Seconds | None = None, **fields: object) -> bytes:
    if delay is not None:
        if fields.get("deliver_at") is not None:
            raise ValueError("give a delay or deliver_at, not both")
        if not 0 <= (seconds := duration("delay", delay)) <= 366 * 86400:
            raise ValueError(f"delay must be from 0 to a year, in seconds or as a timedelta, not {delay!r}")
        fields["deliver_at"] = time() + seconds
    return encode("Record", **fields)


def _to_pairs(headers: Headers) -> list[tuple[str, Data]]:
    if isinstance(headers, Mapping):
        return list(headers.items())
    pairs = list(headers or ())
    if not all(isinstance(pair, tuple | list) and len(pair) == 2 for pair in pairs):
        raise TypeError(f"headers must be a dict, or a list of pairs of name and value, not {headers!r}")
    return pairs


def to_bytes(data: Data) -> bytes | None:
    if data is None or isinstance(data, bytes):
        return data
    if isinstance(data, str):
        return data.encode()
    if isinstance(data, bytearray | memoryview):
        return bytes(data)
    raise TypeError(f"keys, values and headers are bytes, str or None, not {type(data).__name__}")


def to_start(start: Start | int) -> dict[str, object]:
    if isinstance(start, datetime | int):
        return {"time" if isinstance(start, datetime) else "offset": start}
    if start not in ("earliest", "latest"):
        raise ValueError(f"start must be 'earliest', 'latest' or a datetime, not {start!r}")
    return {start: True}


def new_group(start: Start, create: bool | Mapping[str, object]) -> dict[str, object] | None:
    if not isinstance(create, bool | Mapping):
        raise TypeError(f"create must be True, False or a dict of settings, not {create!r}")
    return None if create is False else {"start": to_start(start), **({} if create is True else create)}
