"""Keeps the leases of a worker alive, and settles them: QueueService.Settle."""

import math
import threading
from time import monotonic

from ._api import Message, encode, seconds
from ._cluster import Cluster
from ._errors import HoldfastError, closed_error, item_error, with_outcome
from ._link import SILENCE_SECONDS, Link
from ._waiting import Monitor, log

_SETTLEMENTS_MAX = 1000


class Lease:
    def __init__(self, delivery: Message) -> None:
        self.token, self.seconds = delivery.lease_token, seconds(delivery.lease)
        self.request = self.encode("EXTEND", delay=self.seconds)
        self.due = monotonic() + self.seconds / 3
        self.deadline = math.inf  # of the settlement
        self.is_settled = self.is_in_doubt = self.warns = False
        self.error: HoldfastError | None = None

    def encode(self, outcome: str, **fields: object) -> bytes:
        settlement = {"lease_token": self.token, "outcome": f"OUTCOME_{outcome}", **fields}
        return encode("SettleRequest", settlements=[settlement])


class Leases:
    """A thread sends the extensions and settlements that are due. The monitor guards all leases."""

    def __init__(self, cluster: Cluster, topic: str, group: str) -> None:
        self.monitor = Monitor()
        self.held: set[Lease] = set()  # until the settlement has a result, or the lease is lost
        self._head = encode("SettleRequest", topic=topic, group=group)
        self._link, self._timeout = Link(cluster), cluster._timeout
        threading.Thread(target=self._run, name="holdfast-leases", daemon=True).start()

    def add(self, lease: Lease) -> None:
        with self.monitor:
            if self._link.closed.is_set():
                raise closed_error()
            self.held.add(lease)
            self.monitor.notify_all()

    def settle(self, lease: Lease, outcome: str, *, warns: bool, **fields: object) -> bool:
        """False if the lease has a settlement already. With `warns`, a failure goes to the log."""
        with self.monitor:
            if lease.is_settled:
                return False
            lease.request = lease.encode(outcome, even_if_expired=outcome == "ACCEPT", **fields)
            lease.is_settled, lease.warns, lease.error = True, warns, None
            lease.due, lease.deadline = 0, monotonic() + self._timeout
            self.add(lease)
            return True

    def close(self) -> None:
        self._link.close()
        with self.monitor:
            for lease in list(self.held):
                self._apply(lease, closed_error("UNKNOWN"))
            self.monitor.notify_all()

    def _run(self) -> None:
        while requests := self._await_due():
            # A silent node must leave time for another one.
            timeout = min(SILENCE_SECONDS, *(lease.seconds / 6 for lease in requests))
            try:
                response = self._link.call("QueueService/Settle", self._head + b"".join(requests.values()), timeout)
                errors = [item_error(result.error) if result.error.reason else None for result in response.results]
            except HoldfastError as failure:
                errors = [failure] * len(requests)
            with self.monitor:
                for (lease, request), error in zip(requests.items(), errors, strict=True):
                    if lease.request is request and lease in self.held:
                        self._apply(lease, error)
                self.monitor.notify_all()
            if passing := next((error for error in errors if error and error.retry_after is not None), None):
                self._link.fail_over(passing)

    def _await_due(self) -> dict[Lease, bytes]:
        with self.monitor:
            while not self._link.closed.is_set():
                now = monotonic()
                if due := [lease for lease in self.held if lease.due <= now]:
                    return {lease: lease.request for lease in due[:_SETTLEMENTS_MAX]}
                self.monitor.wait(min((lease.due - now for lease in self.held), default=None))
        return {}

    def _apply(self, lease: Lease, error: HoldfastError | None) -> None:
        if error and error.retry_after is not None and monotonic() < lease.deadline:
            lease.is_in_doubt |= lease.is_settled and error.outcome != "NOT_APPLIED"
        elif error or lease.is_settled:
            # The outcome of LEASE_LOST covers the earlier attempts.
            is_unknown = error and lease.is_in_doubt and error.reason != "LEASE_LOST"
            lease.error = with_outcome(error, "UNKNOWN") if error and is_unknown else error
            self.held.discard(lease)
            if error and lease.warns:
                log.warning("a job is not settled, so the group may deliver it again: %s", lease.error)
        else:
            lease.due = monotonic() + lease.seconds / 3
