"""Sends the messages of a client: SubjectService.PublishMessages."""

import math
from typing import NamedTuple, cast

from ._api import Message
from ._calls import IDLE_SECONDS
from ._cluster import Cluster
from ._errors import HoldfastError, item_error, timeout_error
from ._lifetime import is_interrupt
from ._link import ATTEMPT_SECONDS
from ._sender import BUFFER_BYTES, Receipt, Sender
from ._waiting import Steps, within


class Published(NamedTuple):
    """Where a message is stored. `topic` is None if its subject has no home, so only present subscribers got it."""

    topic: str | None
    partition: int | None
    offset: int | None
    duplicate: bool
    schedule_id: str


def _to_result(result: Message) -> Published | HoldfastError:
    if result.HasField("error"):
        return item_error(result.error)
    if not result.HasField("stored"):
        return Published(None, None, None, False, "")
    at = result.stored
    offset = at.offset if at.HasField("offset") else None
    return Published(at.topic, at.partition, offset, result.duplicate, result.schedule_id)


def _can_repeat(result: Published | HoldfastError) -> bool:
    return isinstance(result, HoldfastError) and result.retry_after is not None and result.outcome == "NOT_APPLIED"


class Publisher(Sender):
    _records_max = 5000

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, math.inf, BUFFER_BYTES)

    def publish(self, request: Message, timeout: float) -> Steps[Published]:
        """Takes a request with one message. After a timeout or a cancellation, no further attempt sends it."""
        receipt = Receipt(self, request.SerializeToString(), 1 + len(request.records[0].headers), None)
        receipt._watchers += 1  # the caller gets each failure, or a timeout
        try:
            return (yield from within(timeout, self._store(receipt)))
        except HoldfastError as error:
            if error.reason == "DEADLINE_EXPIRED" and not receipt.done() and self._withdraw(receipt):
                raise timeout_error(error.message, "NOT_APPLIED") from None
            raise
        finally:
            self._withdraw(receipt)

    def _store(self, receipt: Receipt) -> Steps[Published]:
        yield from self._enqueue(receipt)
        return cast(Published, (yield from self._result(receipt)))

    def _withdraw(self, receipt: Receipt) -> bool:
        """False if the message is on its way, or has its result."""
        if receipt.done():
            return False
        with self._monitor:
            receipt._deadline = 0
            if receipt not in self._waiting:
                return receipt not in self._unfinished and not receipt.done()
            self._waiting.remove(receipt)
            self._fail([receipt], timeout_error("the publish has ended", "NOT_APPLIED"))
            return True

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._refuse_sends()
        try:
            yield self._drained(gives_up=is_interrupt(cause))
        finally:
            self._abort()

    def _abandon(self) -> Steps[None]:
        yield from ()

    def _deliver(self) -> None:
        self._link.connect(idle_max=IDLE_SECONDS)
        if not (batch := self._take_batch()):
            return
        try:
            request = b"".join([receipt._data for receipt in batch])
            response = self._link.call("SubjectService/PublishMessages", request, ATTEMPT_SECONDS + 5)
            results = [_to_result(result) for result in response.results]
        except HoldfastError as error:
            results = [error] * len(batch)
        pairs = list(zip(batch, results, strict=True))
        with self._monitor:
            again = {receipt: None for receipt, result in pairs if _can_repeat(result) and receipt._deadline}
            self._put_back(list(again))
        self._finish([pair for pair in pairs if pair[0] not in again])
        for result in results:
            if isinstance(result, HoldfastError) and result.retry_after is not None:
                raise result
