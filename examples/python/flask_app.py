"""Publishes each POST to /orders, and ships the orders in a thread of each process.

gunicorn --workers 2 --preload --config python:flask_app flask_app:app
"""

import threading

from flask import Flask, request

from holdfast_client import Client, Job

app = Flask(__name__)
client = Client()  # the forked processes can use it
client.topics.create("web-orders", subjects="web.orders", exist_ok=True)


@app.post("/orders")
def order() -> dict[str, int | None]:
    return {"offset": client.publish("web.orders", request.get_data()).offset}


def ship(job: Job) -> None:
    print(f"shipped {job.record.value!r}\n", end="", flush=True)


def post_worker_init(process: object) -> None:
    """gunicorn calls it in each process, after the fork."""
    worker = client.worker("web-orders", group="shipping")
    threading.Thread(target=worker.run, args=[ship]).start()


def worker_exit(server: object, process: object) -> None:
    """gunicorn calls it after SIGTERM. The close waits for the running handler."""
    client.close(timeout=20)
