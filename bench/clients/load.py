"""One load of bench/clients.sh: load.py CLIENT LOAD ADDRESSES TOPIC SECONDS RECORDS"""

import os
import signal
import sys
import time
import uuid
from collections.abc import Callable, Iterable
from contextlib import closing

CLIENT, LOAD, ADDRESSES, TOPIC = sys.argv[1:5]
SECONDS, RECORDS = float(sys.argv[5]), int(sys.argv[6])
KEYS = [f"key-{number}".encode() for number in range(1000)]
VALUE = os.urandom(100)


class Meter:
    def __init__(self) -> None:
        self.start, self.processor = time.monotonic(), time.process_time()

    def is_over(self, count: int) -> bool:
        return count >= RECORDS or time.monotonic() - self.start >= SECONDS

    def report(self, count: int) -> None:
        """Prints the records per second, and the microseconds of processor time for each."""
        print(count / (time.monotonic() - self.start), (time.process_time() - self.processor) * 1e6 / count)


def produce(send: Callable[[bytes], object], flush: Callable[[], object]) -> None:
    for key in KEYS:
        send(key)
    flush()
    if LOAD == "outage":
        os.kill(os.getpid(), signal.SIGSTOP)
    meter, count = Meter(), 0
    while not meter.is_over(count):
        for key in KEYS:
            send(key)
        count += len(KEYS)
    flush()
    meter.report(count)


def consume(values: Iterable[bytes | None]) -> None:
    for count, value in enumerate(values):
        assert value and len(value) == len(VALUE)
        if count == 0:
            meter = Meter()
        elif count % 1000 == 0 and meter.is_over(count):
            return meter.report(count)


def with_holdfast() -> None:
    from holdfast_client import Client

    with Client(ADDRESSES) as client:
        if LOAD == "consume":
            consume(record.value for record in client.consumer(TOPIC, uuid.uuid4().hex))
        else:
            producer = client.producer(TOPIC)
            produce(lambda key: producer.send(VALUE, key=key), producer.flush)


def with_kafka() -> None:
    from kafka import KafkaConsumer, KafkaProducer  # type: ignore[import-untyped]

    servers = ADDRESSES.split(",")
    if LOAD == "consume":
        consumer = KafkaConsumer(
            TOPIC, bootstrap_servers=servers, group_id=uuid.uuid4().hex, auto_offset_reset="earliest"
        )
        with closing(consumer):
            consume(record.value for record in consumer)
        return
    producer = KafkaProducer(
        bootstrap_servers=servers, acks="all", retries=1000, batch_size=256 << 10, linger_ms=5, enable_idempotence=True
    )
    with closing(producer):
        produce(lambda key: producer.send(TOPIC, VALUE, key), producer.flush)
        assert not producer.metrics()["producer-metrics"]["record-error-rate"], "some records have failed"


{"holdfast-python": with_holdfast, "kafka-python": with_kafka}[CLIENT]()
