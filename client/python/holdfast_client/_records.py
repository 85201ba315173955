"""Records and positions, as applications see them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Literal, NamedTuple

from ._api import Message

Data = bytes | bytearray | memoryview | str | None
Headers = Mapping[str, Data] | Iterable[tuple[str, Data]] | None
Start = Literal["earliest", "latest"] | datetime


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


class DeletedRecords(NamedTuple):
    """Retention or a trim has deleted these offsets before they were read. `until_offset` is not one of them."""

    topic: str
    partition: int
    from_offset: int
    until_offset: int


def to_record(topic: str, stored: Message) -> Record:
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
    )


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
    return None if create is False else {"start": to_start(start), **({} if create is True else create)}
