"""Uses Pulsar's client for Python, and writes what each case has observed to the file that the argument names."""

import sys
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pulsar
from pulsar import CompressionType, ConsumerType, MessageId
from pulsar.schema import AvroSchema, Integer, JsonSchema, Record, String, StringSchema

PATIENCE_MS = 30_000
client = pulsar.Client("pulsar://127.0.0.1:6650")


class Order(Record):
    item = String()
    count = Integer()


def send(topic, *values):
    producer = client.create_producer(topic)
    return [producer.send(value.encode(), partition_key=value) for value in values]


def drain(consumer, expected):
    values = []
    while True:
        try:
            message = consumer.receive(PATIENCE_MS if len(values) < expected else 2000)
        except pulsar.Timeout:
            return values
        values.append(message.data().decode())
        consumer.acknowledge(message)


def refusal(call):
    try:
        call()
        return "accepted"
    except pulsar.PulsarException as error:
        return type(error).__name__


def fields(topic):
    consumer = client.subscribe(topic, "s")
    client.create_producer(topic).send(b"\0\xff", properties={"a": "b"}, partition_key="k", ordering_key="o", event_timestamp=42)
    got = consumer.receive(PATIENCE_MS)
    return got.data(), got.properties(), got.partition_key(), got.ordering_key(), got.event_timestamp()


def compressed_batches(topic):
    consumer = client.subscribe(topic, "s")
    for name in ("LZ4", "ZLib", "ZSTD", "SNAPPY"):
        producer = client.create_producer(topic, compression_type=getattr(CompressionType, name), batching_enabled=True)
        producer.send_async(name.encode(), None)
        producer.send(b"+")
    return drain(consumer, 8)


def chunks(topic):
    producer = client.create_producer(topic, chunking_enabled=True)
    return refusal(lambda: producer.send(bytes(6 << 20))), refusal(lambda: producer.send(b"small"))


def exclusive(topic):
    consumer = client.subscribe(topic, "s")
    send(topic, "a", "b", "c")
    busy = refusal(lambda: client.subscribe(topic, "s"))
    consumer.receive(PATIENCE_MS)
    consumer.acknowledge_cumulative(consumer.receive(PATIENCE_MS))
    consumer.close()
    return busy, drain(client.subscribe(topic, "s"), 1)


def key_shared(topic):
    consumers = [client.subscribe(topic, "s", ConsumerType.KeyShared) for _ in range(2)]
    send(topic, *"abcdefghijklmnopqrstuvwxyz" * 2)
    left, right = (drain(consumer, 1) for consumer in consumers)
    return len(left + right), set(left).isdisjoint(right), bool(left and right)


def delay(topic):
    consumer = client.subscribe(topic, "s", ConsumerType.Shared)
    producer = client.create_producer(topic)
    producer.send(b"later", deliver_after=timedelta(seconds=6))
    producer.send(b"now")
    return drain(consumer, 2)


def dead_letter(topic):
    dead = client.subscribe(topic + "-dead", "s")
    policy = pulsar.ConsumerDeadLetterPolicy(2, topic + "-dead")
    consumer = client.subscribe(topic, "s", ConsumerType.Shared, negative_ack_redelivery_delay_ms=200, dead_letter_policy=policy)
    send(topic, "a")
    counts = []
    for _ in range(3):
        message = consumer.receive(PATIENCE_MS)
        counts.append(message.redelivery_count())
        consumer.negative_acknowledge(message)
    return counts, drain(dead, 1)


def seek(topic):
    consumer = client.subscribe(topic, "s")
    send(topic, "a", "b")
    first = drain(consumer, 2)
    consumer.seek(MessageId.earliest)
    return first, drain(consumer, 2)


def reader(topic):
    source = client.create_reader(topic, send(topic, "a", "b", "c")[0])
    return [source.read_next(PATIENCE_MS).data() for _ in iter(source.has_message_available, False)]


def table_view(topic):
    send(topic, "a", "b", "a")
    table = client.create_table_view(topic)
    return len(table), table.get("a")


def schemas(topic):
    results = []
    for kind in (AvroSchema, JsonSchema):
        name = topic + kind.__name__
        consumer = client.subscribe(name, "s", schema=kind(Order))
        client.create_producer(name, schema=kind(Order)).send(Order(item="tea", count=2))
        order = consumer.receive(PATIENCE_MS).value()
        results.append((order.item, order.count, refusal(lambda: client.create_producer(name, schema=StringSchema()))))
    return results


cases = [fields, compressed_batches, chunks, exclusive, key_shared, delay, dead_letter, seek, reader, table_view, schemas]
with ThreadPoolExecutor() as threads, open(sys.argv[1], "w") as output:
    runs = [threads.submit(case, "python-" + case.__name__) for case in cases]
    for case, run in zip(cases, runs):
        print(f"{case.__name__}: {run.exception() or run.result()}", file=output, flush=True)
client.close()
