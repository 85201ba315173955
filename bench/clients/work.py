"""Trivial jobs, with the defaults of each client: work.py holdfast|pika fill|work ADDRESSES QUEUE COUNT

`work` prints the jobs per second, and the microseconds of processor time for each, counted from the first job.
"""

import sys
import time
from typing import Any

CLIENT, LOAD, ADDRESSES, QUEUE = sys.argv[1:5]
COUNT = int(sys.argv[5])
VALUE = bytes(100)


class Meter:
    def __init__(self) -> None:
        self.jobs, self.start, self.processor = 0, 0.0, 0.0

    def is_last(self) -> bool:
        self.jobs += 1
        if self.jobs == 1:
            self.start, self.processor = time.monotonic(), time.process_time()
        return self.jobs == COUNT


def with_holdfast(meter: Meter) -> None:
    from holdfast_client import Client

    with Client(ADDRESSES) as client:
        if LOAD == "fill":
            client.topics.create(QUEUE, exist_ok=True)
            with client.producer(QUEUE) as producer:
                for _ in range(COUNT):
                    producer.send(VALUE)
        else:
            with client.worker(QUEUE, "work") as worker:
                worker.run(lambda job: worker.stop() if meter.is_last() else None)


def with_pika(meter: Meter) -> None:
    import pika

    def handle(channel: Any, delivery: Any, properties: object, body: bytes) -> None:
        channel.basic_ack(delivery.delivery_tag)
        if meter.is_last():
            channel.stop_consuming()

    addresses = [address.rsplit(":", 1) for address in ADDRESSES.split(",")]
    nodes = [pika.ConnectionParameters(host, int(port)) for host, port in addresses]
    with pika.BlockingConnection(nodes) as connection:
        channel = connection.channel()

        def declare() -> int:
            declared = channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum"})
            return declared.method.message_count or 0

        declare()
        if LOAD == "fill":
            for _ in range(COUNT):
                channel.basic_publish("", QUEUE, VALUE, pika.BasicProperties(delivery_mode=2))
            deadline = time.monotonic() + 600
            while declare() < COUNT:
                assert time.monotonic() < deadline, "the queue has not got all jobs"
                connection.sleep(0.2)
        else:
            channel.basic_consume(QUEUE, handle)
            channel.start_consuming()


meter = Meter()
{"holdfast": with_holdfast, "pika": with_pika}[CLIENT](meter)
if LOAD == "work":  # after the close, which waits for the last acknowledgements
    print(meter.jobs / (time.monotonic() - meter.start), (time.process_time() - meter.processor) * 1e6 / meter.jobs)
