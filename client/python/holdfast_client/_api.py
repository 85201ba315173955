"""The messages of the gRPC API. PythonDescriptorsTest generates api.generated.binpb from the .proto files.

Unlike generated modules, descriptors work with every version of protobuf. They have a pool of their own, so that an
application can also load its own stubs of the API.
"""

from collections.abc import Mapping
from datetime import datetime, timedelta
from functools import cache
from importlib import resources
from typing import Any, cast

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

Message = Any

_DURATION = "google.protobuf.Duration"
_pool: Any = descriptor_pool.DescriptorPool()
_descriptors = resources.files("holdfast_client").joinpath("api.generated.binpb").read_bytes()
for _file in descriptor_pb2.FileDescriptorSet.FromString(_descriptors).file:
    _pool.AddSerializedFile(_file.SerializeToString())


@cache
def message_class(name: str, package: str = "holdfast.v1") -> Any:
    factory = cast(Any, message_factory)
    make = getattr(factory, "GetMessageClass", None) or factory.MessageFactory(_pool).GetPrototype  # before 4.22
    return make(_pool.FindMessageTypeByName(f"{package}.{name}"))


def encode(message: str, /, **fields: object) -> bytes:
    """Encodes a message. Nested messages are dictionaries, durations are seconds or timedeltas, and None is absent."""
    kind = message_class(message)
    return cast(bytes, kind(**_convert(kind.DESCRIPTOR, fields)).SerializeToString())


def _convert(descriptor: Any, value: Any) -> Any:
    if descriptor is None or descriptor.GetOptions().map_entry:
        return value
    if isinstance(value, list):
        return [_convert(descriptor, element) for element in value]
    if isinstance(value, Mapping):
        fields = descriptor.fields_by_name
        if unknown := value.keys() - set(fields):
            raise TypeError(f"{descriptor.name} has no setting {min(unknown)!r}: choose from {', '.join(fields)}")
        return {name: _convert(fields[name].message_type, part) for name, part in value.items() if part is not None}
    if isinstance(value, timedelta | datetime):
        value = value.total_seconds() if isinstance(value, timedelta) else value.timestamp()
    if descriptor.name not in ("Duration", "Timestamp") or not isinstance(value, int | float):
        raise TypeError(f"{value!r} is no {descriptor.name}: give times in seconds, and nested settings as a dict")
    whole, micros = divmod(round(value * 1e6), 1_000_000)
    return {"seconds": whole, "nanos": micros * 1000}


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
