"""Runs several operations at the same time: in threads for a blocking client, and in tasks for asyncio."""

import asyncio
from collections.abc import Callable
from contextvars import copy_context
from dataclasses import dataclass
from functools import partial

from ._waiting import Background, Step, Steps, awaitable, blocking


def _same(steps: Steps[None]) -> Steps[None]:
    return steps


@dataclass
class Together(Step):
    """`stop` ends the other operations after a failure. A single operation runs in the thread of the caller."""

    operations: list[Steps[None]]
    stop: Callable[[], None]

    def in_thread(self) -> None:
        if len(self.operations) == 1:
            return blocking(_same)(self.operations[0])
        threads = [Background(partial(copy_context().run, self._run, steps)) for steps in self.operations]
        try:
            for thread in threads:
                blocking(thread.end)()
        except SystemExit:  # of a signal handler
            self.stop()
            for thread in threads:
                blocking(thread.end)()
            raise
        except BaseException:
            self.stop()
            raise
        for thread in threads:
            blocking(thread.result)()

    def _run(self, steps: Steps[None]) -> None:
        try:
            blocking(_same)(steps)
        except BaseException:
            self.stop()
            raise

    async def in_task(self) -> None:
        tasks = [asyncio.create_task(awaitable(_same)(steps)) for steps in self.operations]
        try:
            await asyncio.gather(*tasks)
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.wait(tasks)
