"""The application of celery_client.py and of its workers. All settings are the defaults, except for the addresses."""
import os
import pathlib
import time

from celery import Celery

app = Celery("celery_tasks", broker=f"amqp://{os.environ['BROKER']}//", backend="rpc://")


@app.task
def add(a, b):
    return a + b


@app.task
def now():
    return time.time()


@app.task(bind=True)
def fail_until(self, attempt):
    if self.request.retries < attempt:
        raise self.retry(exc=ValueError("not yet"), countdown=0.2)
    return self.request.retries


@app.task(bind=True)
def worker_name(self):
    return self.request.hostname


@app.task(bind=True, acks_late=True)
def hang_once(self, note):
    """The first worker writes its name into the file, and never finishes."""
    file = pathlib.Path(note)
    if not file.exists():
        file.write_text(self.request.hostname)
        time.sleep(3600)
    return self.request.hostname, self.request.delivery_info["redelivered"]
