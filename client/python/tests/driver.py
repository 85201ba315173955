"""Runs the package in the fault scenarios that all clients share.

driver.py produce|read ADDRESSES TOPIC
driver.py consume|work ADDRESSES TOPIC GROUP
"""

import os
import sys
import threading
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from holdfast_client import Client, HoldfastError


def report(value, result):
    print(f"failed {value} {result.outcome}" if isinstance(result, HoldfastError) else f"stored {value}", flush=True)


def show(record):
    print(record.key.decode(), record.value.decode(), flush=True)


def until_end_of_input(receiver):
    def watch():
        while os.read(0, 4096):
            pass
        receiver.stop()

    threading.Thread(target=watch, daemon=True).start()
    return receiver


def run(client, command, topic, group=None):
    if command == "produce":
        producer = client.producer(topic, delivery_timeout=600)
        for line in sys.stdin:
            key, value = line.rstrip("\n").split(" ", 1)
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
    else:
        sys.exit(__doc__)


if __name__ == "__main__":
    with Client(sys.argv[2], timeout=600) as client:
        run(client, sys.argv[1], *sys.argv[3:])
