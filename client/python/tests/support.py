"""The tests use the node that the variables of the command line name. PythonClientIT starts one."""

import os
import re
import socket
import subprocess
import sys
import textwrap
import threading
import time
import unittest
import uuid
from contextlib import contextmanager, suppress

from holdfast_client import Client, HoldfastError

PATIENCE = int(os.environ.get("PATIENCE", "120"))
ADDRESS = os.environ["HOLDFAST_ADDRESS"]


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, "the condition has not come true"
        time.sleep(0.02)


def numbers(records):
    return [int(record.value) for record in records]


def take(stream, count):
    return numbers(stream.records(limit=count, idle_timeout=PATIENCE))


class Relay:
    """Another address of the node. It can lose the responses, and refuse connections."""

    def __init__(self):
        host, port = ADDRESS.split(":")
        self.node = (host, int(port))
        self.server = socket.create_server((host, 0))
        self.address = f"{host}:{self.server.getsockname()[1]}"
        self.sockets, self.muted = [], set()
        self.is_down = False
        threading.Thread(target=self._accept, daemon=True).start()

    def mute(self):
        """The present connections carry only requests."""
        self.muted.update(self.sockets[::2])

    def cut(self):
        for end in list(self.sockets):
            with suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def kill(self):
        self.is_down = True
        self.cut()

    def close(self):
        self.kill()
        self.server.shutdown(socket.SHUT_RDWR)
        for end in [self.server, *self.sockets]:
            end.close()

    def _accept(self):
        with suppress(OSError):
            while True:
                near = self.server.accept()[0]
                if self.is_down:
                    near.close()
                    continue
                far = socket.create_connection(self.node)
                self.sockets += [near, far]
                for ends in (near, far), (far, near):
                    threading.Thread(target=self._copy, args=ends, daemon=True).start()

    def _copy(self, source, target):
        with suppress(OSError):
            while data := source.recv(65536):
                if target not in self.muted:
                    target.sendall(data)
        with suppress(OSError):
            if target not in self.muted:
                target.shutdown(socket.SHUT_RDWR)


class WithTopic(unittest.TestCase):
    def setUp(self):
        self.client = self.connect()
        self.topic = self.group = f"python-{uuid.uuid4().hex}"
        self.client.topics.create(self.topic)

    def connect(self, addresses=None, **options):
        return self.enterContext(Client(addresses, **{"timeout": PATIENCE, **options}))

    def relay(self):
        relay = Relay()
        self.addCleanup(relay.close)
        return relay

    def produce(self, values):
        with self.client.producer(self.topic) as producer:
            for value in values:
                producer.send(str(value))

    def stored(self, **options):
        with self.client.reader(self.topic, stop_at_end=True, **options) as reader:
            return list(reader)

    def start(self, source, *arguments, **variables):
        """Runs a program, which has `Client`, `AsyncClient` and TOPIC."""
        head, _, rest = textwrap.dedent(source).rpartition("# then the imports\n")
        program = f"{head}from holdfast_client import AsyncClient, Client\nTOPIC = {self.topic!r}\n{rest}"
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        command = [sys.executable, "-uc", program, *arguments]
        process = self.enterContext(subprocess.Popen(command, env={**os.environ, **variables}, **pipes))
        self.addCleanup(process.kill)
        return process

    def run_program(self, source, *arguments, **variables):
        """Returns what it has printed to both outputs."""
        process = self.start(source, *arguments, **variables)
        output, errors = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 0, errors)
        return output, errors

    @contextmanager
    def warns(self, pattern):
        with self.assertLogs("holdfast_client", "WARNING") as logs:
            yield logs
            until(lambda: re.search(pattern, "\n".join(logs.output)))

    @contextmanager
    def fails(self, reason, outcome="NOT_APPLIED"):
        with self.assertRaises(HoldfastError) as caught:
            yield
        self.assertEqual((caught.exception.reason, caught.exception.outcome), (reason, outcome), caught.exception)
