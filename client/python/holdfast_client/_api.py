"""The messages of the gRPC API. PythonDescriptorsTest generates api.generated.binpb from the .proto files.

Unlike generated modules, descriptors work with every version of protobuf. They have a pool of their own, so that an
application can also load its own stubs of the API.
"""

import math
from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import cache
from importlib import resources
from typing import Any, cast

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from ._checks import count, duration
from ._log import log

Message = Any

_DURATION = "google.protobuf.Duration"
_pool: Any = descriptor_pool.DescriptorPool()
_descriptors = resources.files("holdfast_client").joinpath("api.generated.binpb").read_bytes()
for _file in descriptor_pb2.FileDescriptorSet.FromString(_descriptors).file:
    _pool.AddSerializedFile(_file.SerializeToString())


@cache
def message_class(name: str, package: str = "holdfast.v1") -> Any:
    return message_factory.GetMessageClass(_pool.FindMessageTypeByName(f"{package}.{name}"))


def encode(message: str, /, **fields: object) -> bytes:
    """Encodes a message. Nested messages are dictionaries, durations are seconds or timedeltas, and None is absent."""
    return cast(bytes, message_class(message)(**convert(message, fields)).SerializeToString())


def convert(message: str, fields: Mapping[str, object]) -> dict[str, Any]:
    """The arguments for the constructor of a message. Refuses what protobuf would misread."""
    return _convert_message(message_class(message).DESCRIPTOR, fields)


def _convert_message(descriptor: Any, values: Mapping[str, object]) -> dict[str, Any]:
    fields = descriptor.fields_by_name
    if unknown := [name for name in values if name not in fields]:
        raise TypeError(f"{descriptor.name} has no setting {unknown[0]!r}: choose from {', '.join(fields)}")
    return {name: _convert_field(fields[name], value) for name, value in values.items() if value is not None}


def _convert_field(field: Any, value: Any) -> Any:
    if field.message_type and field.message_type.GetOptions().map_entry:
        if not isinstance(value, Mapping):
            raise TypeError(f"{field.name} must be a dict, not {value!r}")
        keys, values = (field.message_type.fields_by_name[name] for name in ("key", "value"))
        return {_convert_value(keys, key): _convert_value(values, part) for key, part in value.items()}
    if not field.is_repeated:
        return _convert_value(field, value)
    if isinstance(value, bytes | bytearray | Mapping) or not isinstance(value, Iterable):
        raise TypeError(f"{field.name} must be a list, not {value!r}")
    return [_convert_value(field, element) for element in ([value] if isinstance(value, str) else value)]


def _convert_value(field: Any, value: Any) -> Any:
    if not field.message_type:
        if field.type == field.TYPE_STRING and not isinstance(value, str | bytes):
            raise TypeError(f"{field.name} must be a str, not {value!r}")
        if field.type == field.TYPE_BOOL and value not in (True, False):
            raise TypeError(f"{field.name} must be True or False, not {value!r}")
        if field.type in (field.TYPE_UINT32, field.TYPE_UINT64):
            is_integer = hasattr(value, "__index__") and not isinstance(value, bool)
            return count(field.name, int(value) if is_integer else value, 0)
        return value
    if isinstance(value, Mapping):
        return _convert_message(field.message_type, value)
    if field.message_type.name == "Timestamp":
        time = _since_1970(field.name, value)
    elif field.message_type.name != "Duration":
        raise TypeError(f"give {field.name} as a dict, not as {value!r}")
    elif not 0 <= (time := duration(field.name, value)) < math.inf:
        raise ValueError(f"{field.name} must be a finite time of 0 or more, not {value!r}")
    whole, micros = divmod(round(time * 1e6), 1_000_000)
    return {"seconds": whole, "nanos": micros * 1000}


def _since_1970(name: str, value: object) -> float:
    if isinstance(value, datetime):
        if value.utcoffset() is None:
            _warn_of_local_time(name)
        return value.timestamp()
    advice = f"give {name} as a datetime or in seconds since 1970, not as {value!r}"
    if name == "deliver_at":
        advice += ". For a time from now, give delay"
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise TypeError(advice)
    # A larger number is in milliseconds. A delivery before 2001 is meant as a delay.
    if not abs(value) < 1e11 or (name == "deliver_at" and 0 < value < 1e9):
        raise ValueError(advice)
    return value


@cache
def _warn_of_local_time(name: str) -> None:
    log.warning("%s has no time zone, so it counts as local time: give the datetime a tzinfo", name)


def decode(message: Message) -> dict[str, Any]:
    """The fields that are set, in the form that `encode` takes."""
    fields = {}
    for field, value in message.ListFields():
        if field.enum_type:
            value = enum_name(field.enum_type.name, value) or value
        elif hasattr(value, "items"):
            value = dict(value)
        elif hasattr(value, "extend"):
            value = list(value)
        elif field.message_type:
            value = seconds(value) if field.message_type.full_name == _DURATION else decode(value)
        fields[field.name] = value
    return fields


def enum_name(enum: str, number: int) -> str:
    """Empty for a value of a later version."""
    value = _pool.FindEnumTypeByName(f"holdfast.v1.{enum}").values_by_number.get(number)
    return value.name if value else ""


def seconds(time: Message) -> float:
    return float(time.seconds + time.nanos / 1e9)
