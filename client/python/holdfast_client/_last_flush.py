"""Flushes where a process can end without exit handlers: at SIGTERM, at `os._exit` of a fork, and under Celery."""

import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from time import monotonic, sleep
from typing import NoReturn

from ._log import log
from ._sends import every_client
from ._threads import has_greenlets, start_thread

EXIT_SECONDS = 10

_real_exit = os._exit


class _Sigterm:
    """The handler for a program that has none. It flushes, and then lets the signal end the process."""

    def __init__(self) -> None:
        self._reset()

    def _reset(self) -> None:
        self._has_begun = self._is_watching = False
        self._pipe: tuple[int, int] | None = None
        self._lock, self._senders = threading.Lock(), 0

    def install(self) -> None:
        # The first process of a container ignores SIGTERM by default.
        if signal.getsignal(signal.SIGTERM) == signal.SIG_DFL and os.getpid() != 1 and os.name == "posix":
            with suppress(ValueError):  # only the main thread can do it
                signal.signal(signal.SIGTERM, self)
                if not self._pipe and not has_greenlets():
                    self._open_pipe()

    def __call__(self, number: int, frame: object) -> None:
        if self._is_due():  # a later handler may call the one that it has replaced
            self._has_begun = True
            if has_greenlets():  # the signal can interrupt the hub, which must not wait
                start_thread("sigterm", self._terminate)
            else:
                self._terminate()

    def _is_due(self) -> bool:
        return not self._has_begun and signal.getsignal(signal.SIGTERM) is self

    def _terminate(self) -> None:
        try:
            _flush_all()
        finally:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            signal.raise_signal(signal.SIGTERM)

    def _open_pipe(self) -> None:
        self._pipe = _, target = os.pipe()
        os.set_blocking(target, False)
        if (earlier := signal.set_wakeup_fd(target, warn_on_full_buffer=False)) != -1:
            signal.set_wakeup_fd(earlier)  # of an event loop, which wakes the main thread itself

    @contextmanager
    def watched(self) -> Iterator[None]:
        """Python can miss a signal just before its main thread blocks. While senders run, a thread repeats it."""
        if not (pipe := self._pipe):
            yield
            return
        with self._lock:
            self._senders += 1
            if not self._is_watching:
                self._is_watching = True
                start_thread("sigterm", self._repeat, pipe[0])
        try:
            yield
        finally:
            with self._lock:
                self._senders -= 1
            with suppress(BlockingIOError):
                os.write(pipe[1], b"\0")  # wakes that thread

    def _repeat(self, source: int) -> None:
        while numbers := os.read(source, 100):
            if signal.SIGTERM in numbers and self._is_due():
                sleep(0.1)
                if self._is_due() and (main := threading.main_thread().ident):
                    signal.pthread_kill(main, signal.SIGTERM)
            with self._lock:
                if not self._senders:
                    self._is_watching = False
                    return

    def after_fork(self) -> None:
        """The child has no buffered records. It installs the handler again when it sends."""
        if signal.getsignal(signal.SIGTERM) is self:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if self._pipe:
            if (earlier := signal.set_wakeup_fd(-1)) not in (-1, self._pipe[1]):
                signal.set_wakeup_fd(earlier)
            for end in self._pipe:
                os.close(end)
        self._reset()


sigterm = _Sigterm()


def watch_celery() -> None:
    if "celery" in sys.modules:
        import_module("celery.signals").task_postrun.connect(_after_task)


def _exit(status: int) -> NoReturn:
    try:
        _flush_all()
    finally:
        _real_exit(status)


def _flush_all() -> None:
    deadline, clients = monotonic() + EXIT_SECONDS, list(every_client)
    for sends in clients:
        sends.is_frozen = True
    for sends in clients:
        sends.until_done(sends.count, deadline - monotonic()).in_thread()
        if sends.unfinished:
            log.warning("%d records may be lost, because the process ends before them", len(sends.unfinished))


def _after_task(**_: object) -> None:
    for sends in list(every_client):
        sends.until_done(sends.count).in_thread()


def _after_fork() -> None:
    sigterm.after_fork()
    # Servers that fork end their workers with `os._exit`, which has no hook.
    if os._exit is _real_exit:
        os._exit = _exit


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
