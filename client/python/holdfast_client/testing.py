"""Starts a node for tests. The fixtures of pytest, `holdfast` and `holdfast_node`, use it."""

import os
import random
import shutil
import socket
import subprocess
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from . import AsyncClient, Client, HoldfastError

__all__ = ["Node"]

# The end of its input stops the node, so the node also stops if the test process is killed.
_SUPERVISOR = """
folder=$1; shift
exec 3<&0
"$@" < /dev/null & node=$!
(read -r _ <&3; kill "$node") & watcher=$!
wait "$node"
kill "$watcher" 2> /dev/null
rm -rf "$folder"
"""
_ATTEMPTS = 3  # another process can take the ports first


class _WithoutVariables:
    def _variable(self, name: str) -> str | None:
        return None


class _Client(_WithoutVariables, Client):
    pass


class _AsyncClient(_WithoutVariables, AsyncClient):
    pass


class Node:
    """A `holdfast dev` on free ports, with its data in a temporary folder. It ignores your variables and contexts."""

    def __init__(self, *, timeout: float = 120) -> None:
        """Returns when the node is ready. The launcher is HOLDFAST_BIN, or else `holdfast` on the PATH."""
        launcher = shutil.which(name := os.environ.get("HOLDFAST_BIN") or "holdfast")
        if not launcher:
            raise FileNotFoundError(
                f"set HOLDFAST_BIN to the launcher of Holdfast, or add it to PATH: cannot run {name}"
            )
        deadline = time.monotonic() + timeout
        for _ in range(_ATTEMPTS):
            with tempfile.TemporaryFile() as output, ExitStack() as cleanup:
                self._start(launcher, output.fileno())
                cleanup.callback(self.close)
                while self._process.poll() is None and time.monotonic() < deadline:
                    if b" serves on " in os.pread(output.fileno(), 1 << 20, 0) and self._is_ready():
                        cleanup.pop_all()
                        return
                    time.sleep(0.05)
                text = os.pread(output.fileno(), 1 << 20, 0).decode(errors="replace")
            if time.monotonic() >= deadline:
                break
        raise RuntimeError(f"{launcher} has not started a node. Its output: {text[-2000:]}")

    def _start(self, launcher: str, output: int) -> None:
        port, folder = _free_ports(), tempfile.mkdtemp(prefix="holdfast-test-")
        self.address: str = f"127.0.0.1:{port}"
        variables = {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")}
        command = [launcher, "dev", "--port", str(port), "--dir", str(Path(folder, "data"))]
        self._process = subprocess.Popen(
            ["sh", "-c", _SUPERVISOR, "sh", folder, *command],
            env={**variables, "XDG_CONFIG_HOME": folder},
            stdin=subprocess.PIPE,
            stdout=output,
            stderr=output,
            start_new_session=True,
        )

    def _is_ready(self) -> bool:
        with suppress(HoldfastError), self.client(timeout=5) as client:
            client.topics.list()
            return True
        return False

    def client(self, *, timeout: float = 30) -> Client:
        return _Client(self.address, timeout=timeout)

    def async_client(self, *, timeout: float = 30) -> AsyncClient:
        return _AsyncClient(self.address, timeout=timeout)

    def close(self) -> None:
        """Stops the node, and deletes its data."""
        if self._process.stdin and not self._process.stdin.closed:
            self._process.communicate(b"\n", timeout=120)  # a line, because a forked child keeps the pipe open

    def __enter__(self) -> Node:
        return self

    def __exit__(self, kind: object, cause: object, traceback: object) -> None:
        self.close()


def _free_ports() -> int:
    """The first of four, below the ports that the system gives to connections."""
    for first in random.SystemRandom().sample(range(10_000, 30_000, 4), 100):
        with suppress(OSError), ExitStack() as servers:
            for port in range(first, first + 4):
                servers.enter_context(socket.create_server(("127.0.0.1", port)))
            return first
    raise OSError("cannot find four free ports on 127.0.0.1")
