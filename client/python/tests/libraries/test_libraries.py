"""The parts that need optional libraries, on the node of the fixture."""

import json
import os
import subprocess
import sys
import time
from decimal import Decimal
from pathlib import Path

import pytest
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider

from holdfast_client import Client, HoldfastError, tracing
from holdfast_client.schemas import Avro, Json, Protobuf
from holdfast_client.testing import Node

PATIENCE = 120
ID = {"name": "id", "type": "int"}
AVRO = {"type": "record", "name": "Sale", "fields": [ID]}
JSON = {"type": "object", "properties": {"id": {"type": "integer"}}}


def nested_message_with_an_import():
    pool = descriptor_pool.DescriptorPool()
    for text in (
        'name: "money.proto" syntax: "proto3" package: "shop" message_type {name: "Money"}',
        """name: "sale.proto" syntax: "proto3" package: "shop" dependency: "money.proto" message_type {name: "First"}
        message_type {name: "Outer" nested_type {name: "Sale"
          field {name: "id" number: 1 label: LABEL_OPTIONAL type: TYPE_INT32}
          field {name: "price" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Money"}}}""",
    ):
        pool.AddSerializedFile(text_format.Parse(text, descriptor_pb2.FileDescriptorProto()).SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Outer.Sale"))


def command_line(node, *arguments, text=""):
    command = [os.environ.get("HOLDFAST_BIN", "holdfast"), *arguments, "--address", node.address]
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, text=True, check=True, timeout=PATIENCE).stdout


def test_avro_writes_bytes_without_their_length(holdfast):
    price = holdfast.serializer("price", Avro({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}))

    data = price.encode(Decimal("1.23"))

    assert (data[5:], price.decode(data)) == (bytes([123]), Decimal("1.23"))
    with pytest.raises(ValueError, match="does not match"):
        holdfast.serializer("blob", Avro('"bytes"')).encode(5)


def test_protobuf_refuses_a_message_of_another_type(holdfast):
    sale = nested_message_with_an_import()
    first = message_factory.GetMessageClass(sale.DESCRIPTOR.file.message_types_by_name["First"])
    data = holdfast.serializer("mixed", Protobuf(sale)).encode(sale(id=7))

    with pytest.raises(ValueError, match=r"is a shop\.Outer, not a shop\.First"):
        holdfast.serializer("mixed", Protobuf(first)).decode(data)


def test_serializers_agree_with_the_command_line(holdfast_node, holdfast):
    sale = nested_message_with_an_import()
    formats = {"avro": (Avro(AVRO), dict), "json": (Json(JSON), dict), "protobuf": (Protobuf(sale), sale)}
    holdfast.topics.create("sales")
    with holdfast.producer("sales") as producer:
        for name, (schema, kind) in formats.items():
            serializer = holdfast.serializer(name, schema)
            producer.send(data := serializer.encode(kind(id=7)))
            assert serializer.decode(data) == kind(id=7)
            with pytest.raises(ValueError, match="does not match"):
                serializer.encode({"id": "7"})
            with pytest.raises(ValueError, match="id of a schema"):
                serializer.decode(b"text")

    decoded = command_line(holdfast_node, "consume", "sales", "--decode")
    assert [json.loads(line) for line in decoded.splitlines()] == [{"id": 7}] * 3

    command_line(holdfast_node, "produce", "sales", "--schema", "avro-value", text='{"id": 8}')
    with holdfast.reader("sales", start=3) as reader:
        data = next(reader.records(idle_timeout=PATIENCE)).value
    later = {**AVRO, "fields": [ID, {"name": "item", "type": "string", "default": "?"}]}
    assert holdfast.serializer("avro", Avro(later)).decode(data) == {"id": 8, "item": "?"}
    assert holdfast.serializer("avro", Avro()).encode({"id": 8}) == data
    with pytest.raises(HoldfastError, match="SCHEMA_NOT_FOUND"):
        holdfast.serializer("avro", Avro(later), register=False).encode({"id": 8})


def test_names_what_is_missing(monkeypatch):
    monkeypatch.setitem(sys.modules, "fastavro", None)
    monkeypatch.setenv("HOLDFAST_BIN", "/absent")
    with pytest.raises(ImportError, match="pip install 'fastavro'"):
        Avro(AVRO)
    with pytest.raises(FileNotFoundError, match="set HOLDFAST_BIN"):
        Node()


def test_a_handler_continues_the_trace_of_the_producer(holdfast_node):
    trace.set_tracer_provider(TracerProvider())
    parents = []

    def handle(*_):
        parents.append(trace.get_current_span().parent.span_id)

    with Client(holdfast_node.address, on_send=tracing.inject, around_receive=tracing.span) as client:
        client.topics.create("traced", subjects="traced")
        with client.subscribe("traced") as subscription, client.worker("traced", "w") as worker:
            with trace.get_tracer("test").start_as_current_span("checkout") as checkout:
                client.publish("traced", "x")
            for _ in subscription.messages(limit=1, idle_timeout=PATIENCE):
                handle()
            worker.run(lambda _: (handle(), worker.stop()), idle_timeout=PATIENCE)
        with client.consumer("traced", "c") as consumer, client.transactions("t") as transactions:
            transactions.process(consumer, lambda *_: (handle(), consumer.stop()), idle_timeout=PATIENCE)

    assert parents == [checkout.get_span_context().span_id] * 3
    assert not trace.get_current_span().is_recording()


def test_a_node_ignores_the_variables_and_ends_with_its_process(tmp_path):
    program = "import os, holdfast_client.testing as t; n = t.Node(); n.client().topics.list(); os._exit(0)"
    variables = {**os.environ, "TMPDIR": str(tmp_path), "HOLDFAST_USER": "nobody", "HOLDFAST_CONTEXT": "absent"}
    subprocess.run([sys.executable, "-c", program], env=variables, check=True, timeout=PATIENCE)

    deadline = time.monotonic() + PATIENCE
    while list(Path(tmp_path).glob("holdfast-test-*")):
        assert time.monotonic() < deadline, "the node still runs"
        time.sleep(0.05)


def test_mypy_finds_a_misspelled_setting(tmp_path):
    (tmp_path / "app.py").write_text(
        "from holdfast_client import Client\nClient().topics.create('a', partitions=3, retain_four=60)\n"
    )
    command = [sys.executable, "-m", "mypy", "--strict", "app.py"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=PATIENCE)
    assert 'Unexpected keyword argument "retain_four"' in result.stdout and "Found 1 error" in result.stdout
