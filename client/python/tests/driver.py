"""Runs the package in the fault scenarios that all clients share.

driver.py produce|read|subscribe|request ADDRESSES TOPIC
driver.py consume|work|transfer|settle|prepare|relay-records|relay-jobs ADDRESSES TOPIC GROUP
"""

import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from holdfast_client import Client, HoldfastError


def report(value, result):
    line = f"failed {value} {result.outcome}" if isinstance(result, HoldfastError) else f"stored {value}"
    os.write(1, f"{line}\n".encode())  # in one piece, because threads share the output


def lines():
    return (line.rstrip("\n").split(" ", 1) for line in sys.stdin)


def insist(call):
    while True:
        try:
            return call()
        except HoldfastError as error:
            print(error, file=sys.stderr)
            time.sleep(0.2)


def show(record):
    print(record.key.decode(), record.value.decode(), flush=True)


def until_end_of_input(receiver):
    def watch():
        while os.read(0, 4096):
            pass
        receiver.stop()

    threading.Thread(target=watch, daemon=True).start()
    return receiver


def copy(client, source, target):
    def handle(inputs, transaction):
        for record in inputs if isinstance(inputs, list) else [inputs.record]:
            transaction.send(target, record.value, key=record.key)

    client.transactions(target).process(until_end_of_input(source), handle)


def prepare(client, topic, group):
    def store(key, value):
        prepared = insist(lambda: client.prepare(topic, group, value, key=key, message_id=value))
        report(value, prepared)
        with suppress(HoldfastError):
            if int(value) % 4 < 2:
                (prepared.roll_back if int(value) % 2 else prepared.commit)(timeout=5)

    client.checker(group, lambda question: "roll_back" if int(question.value) % 2 else "commit")
    for key, value in lines():
        store(key, value)


def request(client, subject):
    def answer(requests):
        for message in requests:
            with suppress(HoldfastError):
                message.reply(message.value, timeout=5)

    def ask(key, value):
        reply = insist(lambda: client.request(subject, value, key=key))
        report(reply.value.decode(), reply)

    threading.Thread(target=answer, args=[client.subscribe(subject, group=subject)], daemon=True).start()
    with ThreadPoolExecutor(32) as threads:
        for key, value in lines():
            threads.submit(ask, key, value)


def run(client, command, topic, group=None):
    if command == "produce":
        producer = client.producer(topic, delivery_timeout=600)
        for key, value in lines():
            producer.send(value, key=key, on_done=partial(report, value))
    elif command == "read":
        for record in until_end_of_input(client.reader(topic, consistency="any")):
            show(record)
    elif command == "consume":
        for record in until_end_of_input(client.consumer(topic, group)):
            show(record)
    elif command == "work":
        for job in until_end_of_input(client.worker(topic, group, create=False, prefetch=50)):
            with job:
                show(job.record)
    elif command == "subscribe":
        for message in until_end_of_input(client.subscribe(topic, start="earliest")):
            show(message)
    elif command == "transfer":
        copy(client, client.consumer(topic, group), group)
    elif command == "settle":
        copy(client, client.worker(topic, group, create=False), group)
    elif command == "prepare":
        prepare(client, topic, group)
    elif command == "relay-records":
        producer = client.producer(group)
        for record in until_end_of_input(client.consumer(topic, group)):
            producer.send(record.value, key=bytes(1000))
    elif command == "relay-jobs":
        producer = client.producer(group)
        until_end_of_input(client.worker(topic, group)).run(
            lambda job: producer.send(job.record.value, key=bytes(1000)), 8
        )
    elif command == "request":
        request(client, topic)
    else:
        sys.exit(__doc__)


if __name__ == "__main__":
    with Client(sys.argv[2], timeout=600) as client:
        run(client, sys.argv[1], *sys.argv[3:])
