"""Confluent's serializers for Python, on the registry of node 1. records.json has a record for each topic."""

import json
import sys
from pathlib import Path

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format, message_factory
from shop import order_pb2

KAFKA = {"bootstrap.servers": "127.0.0.1:9092"}
RECORDS = json.loads(Path("records.json").read_text("utf-8"))
registry = SchemaRegistryClient({"url": "http://127.0.0.1:8081"})


def referring(kind, text, name, referred):
    registry.register_schema(name, Schema(referred, kind))
    return Schema(text, kind, [SchemaReference(name, name, 1)])


def avro_record(title, **types):
    return json.dumps({"type": "record", "name": title, "fields": [{"name": n, "type": t} for n, t in types.items()]})


def json_object(title, **properties):
    return json.dumps({"title": title, "type": "object", "properties": properties})


def message_class(record):
    return message_factory.GetMessageClass(order_pb2.DESCRIPTOR.pool.FindMessageTypeByName(record["message"]))


def value_of(record):
    return json_format.ParseDict(record["value"], message_class(record)()) if "message" in record else record["value"]


def serializer(topic, record):
    if record["format"] == "AVRO":
        order = avro_record("shop.Order", id="long", customer="shop.Customer", items={"type": "array", "items": "string"})
        return AvroSerializer(registry, referring("AVRO", order, "shop.Customer", avro_record("shop.Customer", name="string")))
    if record["format"] == "JSON":
        order = json_object("Order", id={"type": "integer"}, customer={"$ref": "customer.json"})
        return JSONSerializer(referring("JSON", order, "customer.json", json_object("Customer", name={"type": "string"})), registry)
    if record.get("fromText"):
        # A build registers the files. The serializers must find them by their descriptors.
        order, customer = (Path(f"shop/{name}.proto").read_text("utf-8") for name in ("order", "customer"))
        registry.register_schema(f"{topic}-value", referring("PROTOBUF", order, "shop/customer.proto", customer))
        return ProtobufSerializer(message_class(record), registry, {"auto.register.schemas": False})
    return ProtobufSerializer(message_class(record), registry)


def deserializer(record):
    if record["format"] == "AVRO":
        return AvroDeserializer(registry)
    if record["format"] == "JSON":
        return JSONDeserializer(None, schema_registry_client=registry)
    return ProtobufDeserializer(message_class(record), schema_registry_client=registry)


def produce():
    admin = AdminClient(KAFKA)
    for creation in admin.create_topics([NewTopic(topic, 1) for topic in RECORDS]).values():
        creation.result()
    producer = Producer(KAFKA)
    for topic, record in RECORDS.items():
        if not record.get("derived"):
            value = serializer(topic, record)(value_of(record), SerializationContext(topic, MessageField.VALUE))
            producer.produce(topic, value, "python")
    producer.flush()


def consume():
    missing = {(topic, "node") for topic in RECORDS}
    missing |= {(topic, "python") for topic, record in RECORDS.items() if not record.get("derived")}
    consumer = Consumer({**KAFKA, "group.id": "python", "auto.offset.reset": "earliest"})
    consumer.subscribe(list(RECORDS))
    while missing:
        message = consumer.poll()
        assert not message.error(), message.error()
        topic, writer = message.topic(), message.key().decode()
        value = deserializer(RECORDS[topic])(message.value(), SerializationContext(topic, MessageField.VALUE))
        assert value == value_of(RECORDS[topic]), (topic, writer, value)
        missing.discard((topic, writer))
        print(f"passed {topic}: from {writer} to python")
    consumer.close()
    for subject in registry.get_subjects():
        assert registry.get_versions(subject) == [1], f"an equal schema has added a version to {subject}"


{"produce": produce, "consume": consume}[sys.argv[1]]()
