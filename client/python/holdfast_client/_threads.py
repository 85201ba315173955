"""Starts the background threads, which are greenlets under gevent."""

import _thread
import asyncio
import socket
import threading
from collections.abc import Callable
from contextlib import suppress


def has_greenlets() -> bool:
    return socket.socket.__module__.startswith(("gevent", "eventlet"))


def thread_or_task() -> object:
    with suppress(RuntimeError):
        return asyncio.current_task()
    return threading.get_ident()


def start_thread(name: str, function: Callable[..., object], *arguments: object) -> None:
    def run() -> None:
        with suppress(SystemExit):
            function(*arguments)

    if has_greenlets():  # they outlive a fork, and a Thread would then end with a KeyError
        _thread.start_new_thread(run, ())
    else:
        threading.Thread(target=run, name=f"holdfast-{name}", daemon=True).start()
