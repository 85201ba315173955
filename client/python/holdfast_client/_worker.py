"""The member of a queue group: QueueService.Poll."""

import socket
import uuid
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from datetime import timedelta
from time import monotonic

from ._api import encode
from ._checks import Seconds, check_handler, count
from ._cluster import Cluster
from ._jobs import BaseJob, report_failure, settlement_after
from ._leases import RELEASE, Lease, Leases
from ._link import SILENCE_SECONDS
from ._log import log
from ._loops import Items
from ._prefetch import Prefetch
from ._receiver import INBOX_BYTES_MAX, Receiver
from ._records import Start, new_group
from ._sends import Span, handling
from ._threads import thread_or_task
from ._together import Together
from ._waiting import LET_OTHER_TASKS_RUN, Steps, Wait, call_back

_POLL_SECONDS = 1  # a close waits for the poll, because the records of a cancelled one can stay leased
_RECORDS_MAX = 10_000
_UNBEGUN_SECONDS = 1
_UNSENT_MAX = 4000


class BaseWorker[J: BaseJob](Receiver[J]):
    """Leases more records as the loops of the application need them. Threads and tasks can share a worker."""

    _job_class: type[J]

    def __init__(
        self,
        cluster: Cluster,
        topic: str,
        group: str,
        *,
        start: Start = "earliest",
        create: bool | Mapping[str, object] = True,
        prefetch: int | None = None,
        lease: timedelta | float | None = None,
        member: str | None = None,
        selector: str = "",
        timeout: Seconds | None = None,
    ) -> None:
        """Joins a queue group. `start`, and settings in `create`, apply only if the group does not exist yet."""
        self._request = encode(
            "PollRequest",
            topic=topic,
            group=group,
            member=member or f"{socket.gethostname()[:80]}-{uuid.uuid4().hex[:12]}",
            lease=lease,
            create_with=new_group(start, create),
            selector=selector,
        )
        self._fixed_prefetch = None if prefetch is None else count("prefetch", prefetch)
        self._prefetch, self._group_id, self._waiting_loops = Prefetch(), 0, 0
        self._wake_at = 0  # a loop that leaves no more jobs in the inbox wakes the thread that polls
        self._last_taken: tuple[Lease, object] | None = None
        self._in_handler: set[object] = set()
        self._leases = Leases(cluster, topic, group)
        super().__init__(cluster, timeout)

    def _receive(self) -> None:
        while wanted := self._await_demand():
            self._poll(wanted)

    def _poll(self, wanted: int) -> None:
        # The first poll returns at once, because `with` waits for it. Jobs in the inbox may need a release soon.
        wait = None if not self._responses else _POLL_SECONDS / 10 if self._inbox else _POLL_SECONDS
        tail = encode("PollRequest", group_id=self._group_id, records_max=wanted, wait=wait)
        response = self._link.call("QueueService/Poll", self._request + tail, SILENCE_SECONDS)
        self._group_id = response.group_id or self._group_id
        now, size = monotonic(), response.ByteSize() // max(len(response.deliveries), 1)
        jobs = [self._job_class(self._leases, delivery, now, size) for delivery in response.deliveries]
        self._leases.add([job._lease for job in jobs])
        with self._monitor:
            self._inbox.extend(jobs)
            self._inbox_bytes += size * len(jobs)
            self._responses += 1
            self._monitor.notify_all()

    def _await_demand(self) -> int:
        """How many jobs the next poll asks for. 0 after a stop."""
        leases = self._leases
        Wait(leases.monitor, lambda: len(leases.unsent) + len(leases.accepted) < _UNSENT_MAX).in_thread()
        with self._monitor:
            while True:
                now = monotonic()
                while self._inbox and (self._is_stopped or self._has_waited_too_long(self._inbox[0], now)):
                    leases.settle(self._pop()._lease, RELEASE, warns=True)
                if self._is_stopped:
                    return 0
                if wanted := self._demand(now):
                    return wanted
                self._monitor.wait(_UNBEGUN_SECONDS / 10 if self._inbox else None)

    def _has_waited_too_long(self, job: J, now: float) -> bool:
        return not self._fixed_prefetch and now - job._arrived > _UNBEGUN_SECONDS

    def _demand(self, now: float) -> int:
        missing = self._waiting_loops - len(self._inbox)
        if self._fixed_prefetch:
            return self._fixed_prefetch if missing > 0 or not self._responses else 0
        spare = self._prefetch.spare(now) if self._inbox_bytes < INBOX_BYTES_MAX else 0
        self._wake_at = spare // 2
        if missing + (spare + 1) // 2 <= 0:
            return 0 if self._responses else 1
        self._prefetch.polled(spare)
        return min(missing + spare, _RECORDS_MAX)

    def _pop(self) -> J:
        job = self._inbox.popleft()
        self._inbox_bytes -= job._size
        return job

    @contextmanager
    def _while_waiting(self) -> Iterator[None]:
        with self._monitor:
            self._waiting_loops += 1
            if self._waiting_loops > len(self._inbox):
                self._monitor.notify_all()
        try:
            yield
        finally:
            with self._monitor:
                self._waiting_loops -= 1

    def _next_job(self, begun: float | None, idle_timeout: Seconds | None) -> Steps[J | None]:
        """`begun` is when this loop has got its previous job."""
        if begun is not None:
            with self._monitor.lock:
                self._prefetch.finished(begun, monotonic())
            yield LET_OTHER_TASKS_RUN
        while not (job := self._take()):
            if not (yield from self._has_more(idle_timeout)):
                return None
        return job

    def _take(self) -> J | None:
        with self._monitor.lock:
            while self._inbox and not self._is_stopped:
                job = self._pop()
                if len(self._inbox) == self._wake_at:
                    self._monitor.notify_all()
                lease = job._lease
                # The node has begun the lease a little before its response arrived.
                if not lease.error and monotonic() < lease.renewed + 0.9 * lease.seconds:
                    job._worker, lease.span = self, Span(self._leases.sends.count)
                    if not self._leases.has_blocks:
                        self._last_taken = lease, thread_or_task()
                    return job
                self._leases.settle(lease, RELEASE, warns=not lease.error)
        return None

    def _jobs(self, *, limit: int | None = None, idle_timeout: float | None = None) -> Items[J]:
        """Ends after `limit` jobs, or after `idle_timeout` seconds without a job."""
        self._begin_loop(limit, idle_timeout)
        taken, begun = 0, None
        while (limit is None or taken < limit) and (job := (yield from self._next_job(begun, idle_timeout))):
            taken, begun = taken + 1, monotonic()
            with self._around([job.record]):
                yield job

    def _run_handler(
        self, handler: Callable[[J], object], concurrency: int = 1, *, idle_timeout: Seconds | None = None
    ) -> Steps[None]:
        """Calls the handler for each job, until `stop`. A return accepts the job, and an exception retries it."""
        check_handler(self._can_await, handler)

        def handle(job: J) -> Steps[None]:
            try:
                with self._around([job.record]):
                    yield from call_back(handler, job)
            except BaseException as failure:
                job._end(failure)
                if not isinstance(failure, Exception):
                    raise
                report_failure(job, failure)
            else:
                job._end(None)

        self._begin_loop(count("concurrency", concurrency), idle_timeout)
        yield Together([self._handle_all(handle, idle_timeout) for _ in range(concurrency)], self.stop)

    def _handle_all(self, handle: Callable[[J], Steps[None]], idle_timeout: Seconds | None) -> Steps[None]:
        self._leases.has_blocks = True
        owner, begun = thread_or_task(), None
        self._in_handler.add(owner)
        try:
            while job := (yield from self._next_job(begun, idle_timeout)):
                begun = monotonic()
                with handling(job._lease.span):
                    yield from handle(job)
        finally:
            with self._monitor:
                self._in_handler.discard(owner)
                self._monitor.notify_all()

    def _close(self, cause: BaseException | None) -> Steps[None]:
        if self._is_closed:
            return
        try:
            self.stop()
            if cause is None:
                self._in_handler.discard(thread_or_task())  # a handler can close its worker
                yield Wait(self._monitor, lambda: not self._in_handler)
            self._is_closing = True
            self._settle_rest(cause)
            yield Wait(self._monitor, lambda: self._has_ended, SILENCE_SECONDS)
            self._settle_rest(None)
            yield Wait(self._leases.monitor, lambda: not self._leases.accepted)
            yield Wait(self._leases.monitor, lambda: not self._leases.held, SILENCE_SECONDS)
        finally:
            self._abort()

    def _settle_rest(self, cause: BaseException | None) -> None:
        leases = self._leases
        with self._monitor:
            while self._inbox:
                leases.settle(self._pop()._lease, RELEASE, warns=True)
        with leases.monitor:
            begun = [lease for lease in leases.held if not leases.is_settled(lease)]
            # An exception is a job's failure only if it cannot come from another job.
            is_guilty = len(begun) == 1 and not leases.has_blocks and self._last_taken == (begun[0], thread_or_task())
            for lease in begun:
                leases.settle(lease, settlement_after(cause) if is_guilty else RELEASE, warns=True)
        if begun and cause is None:
            log.warning(
                "the worker closes before %d jobs of %s are settled, so they come again", len(begun), leases.topic
            )

    def _abort(self) -> None:
        super()._abort()
        self._leases.close()

    def _after_fork(self) -> None:
        super()._after_fork()
        self._leases.after_fork()
