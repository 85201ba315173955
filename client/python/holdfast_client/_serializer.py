"""Frames values with the id of their schema, as Confluent's serializers do, and caches the schemas: SchemaService."""

import struct
from collections.abc import Callable
from typing import Any, NamedTuple

from ._api import Message, enum_name
from ._calls import Caller
from ._waiting import Steps

_HEAD = struct.Struct(">bI")
_READERS_MAX = 1000

References = dict[str, str]  # the text of each name, after those that it refers to
Writer = Callable[[Any], bytes]
Reader = Callable[[bytes], Any]


class Definition(NamedTuple):
    text: str
    imports: dict[str, Any]  # the Definition of each name


class Format:
    """A schema of the application. The module `schemas` has the formats."""

    _name: str
    _view = "SCHEMA_VIEW_UNSPECIFIED"  # the form in which it gets the text of a schema
    _definition: Definition | None  # None: the latest version of the subject

    def _writer(self, text: str, references: References) -> Writer:
        raise NotImplementedError

    def _reader(self, text: str, references: References) -> Reader:
        raise NotImplementedError


class BaseSerializer:
    def __init__(
        self, cluster: Caller, topic: str, schema: Format, *, key: bool = False, register: bool = True
    ) -> None:
        """For the subject TOPIC-value, or TOPIC-key. Without `register`, the subject must have the schema already."""
        if not isinstance(schema, Format):
            raise TypeError("give the schema as Avro(...), Json(...) or Protobuf(...) of holdfast_client.schemas")
        if not isinstance(topic, str):
            raise TypeError(f"topic must be a str, not {topic!r}")
        self._cluster, self._format, self._registers = cluster, schema, register
        self._subject = f"{topic}-{'key' if key else 'value'}"
        self._writer: tuple[bytes, Writer] | None = None
        self._readers: dict[int, Reader] = {}

    def _encode(self, value: Any) -> Steps[bytes | None]:
        """Raises ValueError if the value does not match the schema. None stays None."""
        if value is None:
            return None
        if not self._writer:
            definition = self._format._definition
            id = (yield from self._register(self._subject, definition)).id if definition else 0
            id, text, references = yield from self._get(id)
            self._writer = _HEAD.pack(0, id), self._format._writer(text, references)
        head, write = self._writer
        try:
            return head + write(value)
        except Exception as error:
            raise ValueError(f"the value does not match the schema of {self._subject}: {error}") from error

    def _decode(self, data: bytes | None) -> Steps[Any]:
        """Raises ValueError if the bytes do not match the schema that they name. None stays None."""
        if data is None:
            return None
        if not isinstance(data, bytes | bytearray | memoryview):
            raise TypeError(f"give the bytes of a key or a value, not a {type(data).__name__}")
        marker, id = _HEAD.unpack_from(data) if len(data) >= _HEAD.size else (1, 0)
        if marker != 0 or not 0 < id < 1 << 31:
            raise ValueError("the bytes do not begin with the id of a schema, so no serializer has written them")
        if not (read := self._readers.get(id)):
            _, text, references = yield from self._get(id)
            if len(self._readers) >= _READERS_MAX:
                self._readers.clear()
            read = self._readers[id] = self._format._reader(text, references)
        try:
            return read(bytes(data[_HEAD.size :]))
        except Exception as error:
            raise ValueError(f"cannot decode bytes of the schema {id}: {error!r}") from error

    def _register(self, subject: str, definition: Definition) -> Steps[Message]:
        references = []
        for name, imported in definition.imports.items():
            version = (yield from self._register(name, imported)).version
            references.append({"name": name, "subject": name, "version": version})
        fields = {"format": self._format._name, "text": definition.text, "references": references}
        method = f"SchemaService/{'RegisterSchema' if self._registers else 'LookUpSchema'}"
        return (yield from self._cluster._call(method, "repeatable", subject=subject, definition=fields)).schema

    def _get(self, id: int) -> Steps[tuple[int, str, References]]:
        method = "SchemaService/GetSchema"
        found = yield from self._cluster._call(
            method, "none", id=id, subject=self._subject, view=self._format._view, resolve_references=True
        )
        definition = found.schema.definition
        if (actual := enum_name("SchemaFormat", definition.format)) != self._format._name:
            raise ValueError(f"the schema {found.schema.id} has {actual}, but the serializer has {self._format._name}")
        return found.schema.id, definition.text, {one.name: one.text for one in found.resolved_references}
