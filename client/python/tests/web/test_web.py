"""Runs the web examples on the node of the fixture, and stops them as a service manager does."""

import os
import signal
import socket
import subprocess
import sys
import threading
from pathlib import Path
from urllib.request import ProxyHandler, build_opener

import pytest

EXAMPLES = Path(__file__).resolve().parents[4] / "examples" / "python"
PATIENCE = 120
GUNICORN = "gunicorn --bind fd://{} --workers 2 --timeout 120 --preload --config python:flask_app flask_app:app"


# https://github.com/apache/pulsar-client-python/issues/52: nothing is sent under gunicorn --preload.
@pytest.mark.parametrize(
    ("command", "exit_code"),
    # After a clean shutdown, Uvicorn raises the signal again.
    [(GUNICORN, 0), (f"{GUNICORN} -k gevent", 0), ("uvicorn --fd {} fastapi_app:app", -signal.SIGTERM)],
    ids=["flask", "gevent", "fastapi"],
)
def test_publishes_consumes_and_stops(holdfast_node, holdfast, command, exit_code, tmp_path):
    variables = {**os.environ, "HOLDFAST_ADDRESS": holdfast_node.address, "PYTHONDONTWRITEBYTECODE": "1"}
    with socket.create_server(("127.0.0.1", 0)) as port, (tmp_path / "errors").open("w") as errors:
        arguments = [sys.executable, "-m", *command.format(port.fileno()).split()]
        options = {"stdout": subprocess.PIPE, "stderr": errors, "text": True, "pass_fds": [port.fileno()]}
        with subprocess.Popen(arguments, cwd=EXAMPLES, env=variables, start_new_session=True, **options) as server:
            watchdog = threading.Timer(PATIENCE, os.killpg, [server.pid, signal.SIGKILL])
            watchdog.daemon = True
            watchdog.start()
            try:
                for number in range(5):
                    url = f"http://127.0.0.1:{port.getsockname()[1]}/orders"
                    build_opener(ProxyHandler({})).open(url, str(number).encode(), PATIENCE).close()
                lines = (line for line in server.stdout if line.startswith("shipped"))
                shipped = sorted(next(lines) for _ in range(5))
            finally:
                server.send_signal(signal.SIGTERM)
            assert list(lines) == []
        watchdog.cancel()

    log = (tmp_path / "errors").read_text()
    assert (server.returncode, shipped) == (exit_code, [f"shipped b'{number}'\n" for number in range(5)]), log
    assert "Traceback" not in log and "come again" not in log, log
    with holdfast.worker("web-orders", group="shipping") as worker:
        assert list(worker.jobs(idle_timeout=0.1)) == []
