"""The member of a queue group: QueueService.Poll."""

import socket
import uuid
from collections.abc import Mapping
from datetime import timedelta
from typing import TypeVar

from ._api import Message, encode
from ._cluster import Cluster
from ._errors import HoldfastError
from ._leases import Lease, Leases
from ._link import SILENCE_SECONDS
from ._receiver import Receiver
from ._records import Start, new_group, to_record
from ._waiting import Closable, Items, Steps, Wait, positive

_POLL_SECONDS = 1  # a close waits for the poll, because the records of a cancelled one can stay leased


def _ending(cause: BaseException | None) -> tuple[str, str]:
    """The outcome and reason for an unfinished job. An interrupt or a cancellation is not the job's failure."""
    return ("RETRY", repr(cause)[:200]) if isinstance(cause, Exception) else ("RELEASE", "")


class BaseJob(Closable):
    def __init__(self, leases: Leases, topic: str, delivery: Message, is_last: bool) -> None:
        self.record = to_record(topic, delivery.record)
        self.delivery_count: int = delivery.delivery_count
        self.failure_count: int = delivery.failure_count
        self._leases, self._lease, self._is_last = leases, Lease(delivery), is_last
        leases.add(self._lease)

    def _accept(self) -> Steps[None]:
        """The job is done. The group never delivers it again."""
        return self._settle("ACCEPT")

    def _retry(self, reason: str = "", *, delay: timedelta | float | None = None) -> Steps[None]:
        """The job has failed. It comes again after the delay, or is a dead letter if it has failed too often."""
        return self._settle("RETRY", reason=reason[:200], delay=delay)

    def _reject(self, reason: str = "") -> Steps[None]:
        """The job can never succeed. It becomes a dead letter."""
        return self._settle("REJECT", reason=reason[:200])

    def _release(self) -> Steps[None]:
        """The job comes again at once, and has not failed."""
        return self._settle("RELEASE")

    def _settle(self, outcome: str, **fields: object) -> Steps[None]:
        if not self._leases.settle(self._lease, outcome, warns=False, **fields):
            raise HoldfastError("LEASE_LOST", "NOT_APPLIED", "the job is settled already, or its worker is closed")
        yield self._result()
        if self._lease.error:
            raise self._lease.error

    def _close(self, cause: BaseException | None) -> Steps[None]:
        """The settlements of a poll share calls: only its last job waits for the result."""
        outcome, reason = ("ACCEPT", "") if cause is None else _ending(cause)
        if self._leases.settle(self._lease, outcome, warns=True, reason=reason) and self._is_last:
            yield self._result()

    def _result(self) -> Wait:
        return Wait(self._leases.monitor, lambda: self._lease not in self._leases.held)


J = TypeVar("J", bound=BaseJob)


class BaseWorker(Receiver[J]):
    """Leases more records when a loop of the application waits for a job. Threads and tasks can share a worker."""

    _job_class: type[J]

    def __init__(
        self,
        cluster: Cluster,
        topic: str,
        group: str,
        *,
        start: Start = "earliest",
        create: bool | Mapping[str, object] = True,
        prefetch: int = 1,
        lease: timedelta | float | None = None,
        member: str | None = None,
        selector: str = "",
    ) -> None:
        """Joins a queue group. `start`, and settings in `create`, apply only if the group does not exist yet."""
        self._topic, self._group_id, self._waiting_loops = topic, 0, 0
        self._request = encode(
            "PollRequest",
            topic=topic,
            group=group,
            member=member or f"{socket.gethostname()[:80]}-{uuid.uuid4().hex[:12]}",
            records_max=positive("prefetch", prefetch),
            lease=lease,
            create_with=new_group(start, create),
            selector=selector,
        )
        self._leases = Leases(cluster, topic, group)
        super().__init__(cluster)

    def _receive(self) -> None:
        while not self._is_stopped:
            # The first poll returns at once, because `with` waits for it.
            tail = encode("PollRequest", group_id=self._group_id, wait=_POLL_SECONDS if self._responses else None)
            response = self._link.call("QueueService/Poll", self._request + tail, SILENCE_SECONDS)
            self._group_id = response.group_id or self._group_id
            with self._monitor:
                for count, delivery in enumerate(response.deliveries, 1):
                    is_last = count == len(response.deliveries)
                    self._inbox.append(self._job_class(self._leases, self._topic, delivery, is_last))
                self._responses += 1
                self._monitor.notify_all()
                self._monitor.wait_for(lambda: self._is_stopped or self._waiting_loops > len(self._inbox))

    def _jobs(self, *, limit: int | None = None, idle_timeout: float | None = None) -> Items[J]:
        """Ends after `limit` jobs, or after `idle_timeout` seconds without a job."""
        count = 0
        while limit is None or count < limit:
            with self._monitor:
                self._waiting_loops += 1
                self._monitor.notify_all()
            try:
                if not (yield from self._has_more(idle_timeout)):
                    return
            finally:
                with self._monitor:
                    self._waiting_loops -= 1
            with self._monitor:
                job = self._inbox.popleft() if self._inbox else None
                self._monitor.notify_all()
            if job and not job._lease.error:
                count += 1
                yield job

    def _close(self, cause: BaseException | None) -> Steps[None]:
        outcome, reason = _ending(cause)
        try:
            self.stop()
            yield Wait(self._monitor, lambda: self._has_ended, SILENCE_SECONDS)
            with self._monitor, self._leases.monitor:
                untouched = {job._lease for job in self._inbox}
                for lease in list(self._leases.held):
                    self._leases.settle(lease, "RELEASE" if lease in untouched else outcome, warns=True, reason=reason)
            yield Wait(self._leases.monitor, lambda: not self._leases.held, SILENCE_SECONDS)
        finally:
            self._abort()

    def _abort(self) -> None:
        super()._abort()
        self._leases.close()
