"""Starts a Celery worker on each of two addresses of one cluster, and uses them. It prints "passed" at its end."""
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

import celery
from celery.exceptions import TaskRevokedError

os.environ["BROKER"] = sys.argv[1]
from celery_tasks import add, app, fail_until, hang_once, now, worker_name  # noqa: E402

PATIENCE = 100
NAMES = ["one@test", "two@test"]


def start_worker(name, address):
    return subprocess.Popen(
        [sys.executable, "-B", "-m", "celery", "-A", "celery_tasks", "worker", "--hostname", name, "--concurrency", "1"],
        cwd=pathlib.Path(__file__).parent, env={**os.environ, "BROKER": address}, start_new_session=True)


def kill(worker):
    if worker.poll() is None:
        os.killpg(worker.pid, signal.SIGKILL)
        worker.wait()


def equal(actual, expected):
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.1)


def failure_of(result):
    return type(result.get(PATIENCE, propagate=False))


def ask(command, names=NAMES, **arguments):
    replies = app.control.broadcast(command, arguments, destination=names, reply=True, timeout=PATIENCE)
    return {name: answer for reply in replies for name, answer in reply.items()}


def returns_results():
    results = [add.delay(i, 1) for i in range(100)]
    equal([result.get(PATIENCE) for result in results], list(range(1, 101)))
    equal(celery.chain(add.s(1, 2), add.s(3), add.s(4))().get(PATIENCE), 10)
    equal(celery.group(add.s(i, i) for i in range(3))().get(PATIENCE), [0, 2, 4])
    equal(failure_of(add.delay(1, "a")), TypeError)


def counts_down():
    """Waiting tasks are more than the workers' prefetch, which they must therefore raise."""
    start = time.time()
    waiting = [now.apply_async(countdown=3600) for _ in range(20)]
    soon = now.apply_async(countdown=1)
    assert soon.get(PATIENCE) >= start + 1
    until(lambda: sum(map(len, ask("scheduled").values())) == len(waiting))


def retries():
    equal(fail_until.delay(2).get(PATIENCE), 2)
    equal(failure_of(fail_until.delay(10)), ValueError)


def obeys_remote_control():
    equal(ask("ping"), {name: {"ok": "pong"} for name in NAMES})
    assert all("celery_tasks.add" in tasks for tasks in ask("registered").values())
    ask("add_consumer", NAMES[1:], queue="special")
    equal(worker_name.apply_async(queue="special").get(PATIENCE), NAMES[1])
    ask("cancel_consumer", NAMES[1:], queue="special")
    until(lambda: [queue["name"] for queue in ask("active_queues")[NAMES[1]]] == ["celery"])
    ask("revoke", task_id="unwanted")
    equal(failure_of(add.apply_async((1, 1), task_id="unwanted")), TaskRevokedError)


def sends_events():
    ask("enable_events")
    succeeded = []
    with app.connection() as connection:
        receiver = app.events.Receiver(connection, handlers={"task-succeeded": succeeded.append})

        def has_event():
            add.delay(20, 22).get(PATIENCE)
            next(events)
            return succeeded

        events = receiver.itercapture(limit=None, timeout=PATIENCE, wakeup=True)
        until(has_event)
        events.close()
    equal(succeeded[0]["result"], "42")


def repeats_the_task_of_a_dead_worker():
    with tempfile.TemporaryDirectory() as folder:
        note = pathlib.Path(folder, "worker")
        result = hang_once.delay(str(note))
        until(lambda: note.exists() and note.read_text())
        kill(workers.pop(note.read_text()))
        equal(result.get(PATIENCE), [*workers, True])


def shuts_down_and_purges():
    app.control.shutdown()
    for worker in workers.values():
        worker.wait(PATIENCE)
    with app.connection() as connection:
        until(lambda: connection.default_channel.queue_declare("celery", passive=True).message_count >= 20)
    assert app.control.purge() >= 20
    equal(app.control.purge(), 0)


workers = {name: start_worker(name, address) for name, address in zip(NAMES, sys.argv[1:])}
try:
    until(lambda: len(app.control.ping(NAMES)) == 2)
    for check in (returns_results, counts_down, retries, obeys_remote_control, sends_events, repeats_the_task_of_a_dead_worker,
                  shuts_down_and_purges):
        check()
        print("ok", check.__name__, flush=True)
    print("passed")
finally:
    for started in workers.values():
        kill(started)
