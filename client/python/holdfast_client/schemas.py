"""The formats for `client.serializer`. Each loads its library when you create it."""

import base64
import io
import json
from collections.abc import Mapping
from typing import Any

from google.protobuf.descriptor_pb2 import FileDescriptorProto
from google.protobuf.message import Message

from ._optional import require
from ._serializer import Definition, Format, Reader, References, Writer

__all__ = ["Avro", "Json", "Protobuf"]

Schema = str | Mapping[str, Any] | list[Any] | None


def _to_definition(schema: Schema) -> Definition | None:
    if schema is None:
        return None
    try:
        return Definition(json.dumps(json.loads(schema) if isinstance(schema, str | bytes) else schema), {})
    except json.JSONDecodeError as error:
        raise ValueError(f"give the schema as a dict or as its JSON, not as the name of a file: {error}") from None


def _is_bytes(schema: object) -> bool:
    """Confluent writes such a value without its length."""
    return (schema.get("type") if isinstance(schema, dict) else schema) == "bytes"


class Avro(Format):
    """Values are dictionaries. With a schema, records of other versions are converted to it."""

    _name = "SCHEMA_FORMAT_AVRO"

    def __init__(self, schema: Schema = None) -> None:
        """Without a schema, it writes with the latest version of the subject."""
        self._avro = require("fastavro", "fastavro")
        self._definition = _to_definition(schema)
        self._own = self._parse(self._definition.text, {}) if self._definition else None

    def _parse(self, text: str, references: References) -> Any:
        named: dict[str, Any] = {}
        for referenced in references.values():
            self._avro.parse_schema(json.loads(referenced), named)
        return self._avro.parse_schema(json.loads(text), named)

    def _writer(self, text: str, references: References) -> Writer:
        schema = self._parse(text, references)

        def write(value: Any) -> bytes:
            self._avro.validate(value, schema)
            self._avro.schemaless_writer(data := io.BytesIO(), schema, value, strict_allow_default=True)
            if not _is_bytes(schema):
                return data.getvalue()
            return bytes(self._avro.schemaless_reader(io.BytesIO(data.getvalue()), "bytes"))

        return write

    def _reader(self, text: str, references: References) -> Reader:
        schema = self._parse(text, references)

        def read(data: bytes) -> Any:
            if _is_bytes(schema):
                self._avro.schemaless_writer(with_length := io.BytesIO(), "bytes", bytes(data))
                data = with_length.getvalue()
            return self._avro.schemaless_reader(io.BytesIO(data), schema, self._own)

        return read


class Json(Format):
    """Values are what the module `json` takes. Both directions check them against the schema of the writer."""

    _name = "SCHEMA_FORMAT_JSON"

    def __init__(self, schema: Schema = None) -> None:
        """Without a schema, it writes with the latest version of the subject."""
        self._jsonschema = require("jsonschema", "jsonschema>=4.18")
        self._definition = _to_definition(schema)

    def _validator(self, text: str, references: References) -> Any:
        schema, options = json.loads(text), {}
        if references:
            drafts = require("referencing.jsonschema", "jsonschema>=4.18")
            options["registry"] = drafts.EMPTY_REGISTRY.with_contents(
                [(name, json.loads(one)) for name, one in references.items()], default_specification=drafts.DRAFT7
            )
        return self._jsonschema.validators.validator_for(schema, self._jsonschema.Draft7Validator)(schema, **options)

    def _writer(self, text: str, references: References) -> Writer:
        validator = self._validator(text, references)

        def write(value: Any) -> bytes:
            validator.validate(value)
            return json.dumps(value, separators=(",", ":"), ensure_ascii=False, allow_nan=False).encode()

        return write

    def _reader(self, text: str, references: References) -> Reader:
        validator = self._validator(text, references)

        def read(data: bytes) -> Any:
            validator.validate(value := json.loads(data))
            return value

        return read


class Protobuf(Format):
    """Values are messages of one generated class. Its imports are registered under the names of their files."""

    _name = "SCHEMA_FORMAT_PROTOBUF"
    _view = "SCHEMA_VIEW_SERIALIZED"

    def __init__(self, message_class: type[Message]) -> None:
        if not isinstance(message_class, type) or not issubclass(message_class, Message):
            raise TypeError(f"give a generated class of messages, not {message_class!r}")
        self._class = message_class
        descriptor: Any = message_class.DESCRIPTOR
        self._definition = _file_definition(descriptor.file)
        self._path = _encode_path(descriptor)

    def _writer(self, text: str, references: References) -> Writer:
        def write(value: Any) -> bytes:
            if not isinstance(value, self._class):
                raise TypeError(f"give a {self._class.__name__}, not a {type(value).__name__}")
            return self._path + value.SerializeToString()

        return write

    def _reader(self, text: str, references: References) -> Reader:
        file = FileDescriptorProto.FromString(base64.b64decode(text))
        descriptor: Any = self._class.DESCRIPTOR

        def read(data: bytes) -> Any:
            stream = io.BytesIO(data)
            path = [_read_number(stream) for _ in range(_read_number(stream))] or [0]
            # Serializers disagree on the indexes of nested messages, so only the outermost one is compared.
            written = f"{file.package}.{file.message_type[path[0]].name}".removeprefix(".")
            if not f"{descriptor.full_name}.".startswith(f"{written}."):
                raise ValueError(f"the data is a {written}, not a {descriptor.full_name}")
            return self._class.FromString(stream.read())

        return read


def _file_definition(file: Any) -> Definition:
    imports = {
        one.name: _file_definition(one) for one in file.dependencies if not one.name.startswith("google/protobuf/")
    }
    return Definition(base64.b64encode(file.serialized_pb).decode(), imports)


def _encode_path(message: Any) -> bytes:
    """The place of a message in its file: a count and indexes, as zigzag varints. The first message is a single 0."""
    file = FileDescriptorProto.FromString(message.file.serialized_pb)
    path, siblings = [], file.message_type
    for name in message.full_name.removeprefix(f"{file.package}.").split("."):
        path.append([sibling.name for sibling in siblings].index(name))
        siblings = siblings[path[-1]].nested_type
    data = bytearray()
    for number in [0] if path == [0] else [len(path), *path]:
        rest = number << 1
        while rest > 127:
            data.append(rest & 127 | 128)
            rest >>= 7
        data.append(rest)
    return bytes(data)


def _read_number(stream: io.BytesIO) -> int:
    number = 0
    for shift in range(0, 35, 7):
        [byte] = stream.read(1)
        number |= (byte & 127) << shift
        if byte < 128:
            break
    return number >> 1
