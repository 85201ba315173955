"""How many jobs a worker leases ahead by default: many short jobs, and no long ones."""

from collections import deque

_WORK_SECONDS = 0.1
_SPARE_MAX = 2000
_GROWTH = 8  # for each poll, because a few quick jobs prove little


class Prefetch:
    def __init__(self) -> None:
        self._finished: deque[float] = deque(maxlen=_SPARE_MAX)
        self._limit = _GROWTH

    def finished(self, begun: float, now: float) -> None:
        if now - begun < _WORK_SECONDS:
            self._finished.append(now)

    def spare(self, now: float) -> int:
        """As many as the handlers have finished in the last 100 ms."""
        while self._finished and self._finished[0] < now - _WORK_SECONDS:
            self._finished.popleft()
        return min(len(self._finished), self._limit)

    def polled(self, spare: int) -> None:
        self._limit = max(spare, 1) * _GROWTH
