"""Sends the records of one topic by the rules of RecordService.Produce."""

import math
from datetime import datetime, timedelta
from time import monotonic
from typing import Any

from ._api import Message, encode, message_class
from ._checks import Seconds, check_functions, duration, positive
from ._cluster import Cluster
from ._errors import HoldfastError, Outcome, item_error, with_outcome
from ._lifetime import is_interrupt
from ._link import ATTEMPT_SECONDS
from ._log import log
from ._records import Data, Headers, fill_record
from ._sender import BUFFER_BYTES, Callback, Receipt, Sender, Stored, late_error
from ._waiting import LET_OTHER_TASKS_RUN, Steps, within

_PRODUCE = "RecordService/Produce"
_Request = message_class("ProduceRequest")
_RARE_FIELDS = ("message_id", "subject", "reply_to", "priority", "ttl", "event_time", "deliver_at", "delay")
_NONE_OF_THEM = (None,) * len(_RARE_FIELDS)


class BaseProducer(Sender):
    def __init__(
        self, cluster: Cluster, topic: str, *, delivery_timeout: float = 120, buffer_bytes: int = BUFFER_BYTES
    ) -> None:
        """Opens a producer, which stores each record once, and the records of a key in order."""
        self._topic, self._head = topic, encode("ProduceRequest", topic=topic)
        self._checked_on_done: Callback | None = None
        seconds = positive("delivery_timeout", duration("delivery_timeout", delivery_timeout))
        super().__init__(cluster, seconds, positive("buffer_bytes", buffer_bytes))

    def _reset(self) -> None:
        super()._reset()
        self._token, self._sequence = b"", 0
        self._warned = -math.inf

    def _send(
        self,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = None,
        message_id: str | None = None,
        subject: str | None = None,
        reply_to: str | None = None,
        priority: int | None = None,
        ttl: timedelta | float | None = None,
        event_time: datetime | float | None = None,
        deliver_at: datetime | float | None = None,
        delay: Seconds | None = None,
        on_done: Callback | None = None,
        timeout: Seconds | None = None,
    ) -> Steps[Receipt]:
        """Puts a record into the buffer, and waits only while that is full. Another thread calls `on_done`."""
        if on_done is not None and on_done != self._checked_on_done:
            check_functions(False, on_done=on_done)
            self._checked_on_done = on_done
        rare = (message_id, subject, reply_to, priority, ttl, event_time, deliver_at, delay)
        fields = {} if rare == _NONE_OF_THEM else dict(zip(_RARE_FIELDS, rare, strict=True))
        # Encoded requests of one record each can be concatenated.
        request = _Request()
        record = request.records.add()
        fill_record(record, self._cluster._on_send, self._topic, value, key, headers, fields)
        elements = 1 + len(record.headers) if headers or self._cluster._on_send else 1
        receipt = Receipt(self, request.SerializeToString(), elements, on_done)
        if self._count % 256 == 255:
            yield LET_OTHER_TASKS_RUN  # before the buffer, so that a cancelled send has no effect
        if timeout is not None or not self._add(receipt):
            yield from within(timeout, self._enqueue(receipt), "NOT_APPLIED")
        return receipt

    def _flush(self, timeout: Seconds | None = None) -> Steps[None]:
        """Waits for all earlier records. Raises an error for the failures that nothing has reported yet."""
        return within(timeout, self._report(gives_up=False))

    def _report(self, gives_up: bool) -> Steps[None]:
        yield self._drained(gives_up)
        yield self._callbacks.until_called()
        self._sends.report(self, self._topic)

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._refuse_sends()
        try:
            yield from self._report(gives_up=is_interrupt(cause))
        finally:
            self._abort()

    def _abandon(self) -> Steps[None]:
        """Leaves the producer open for later exit handlers."""
        if self._unfinished:
            log.warning("close the producer of %s: the program ends with records in its buffer", self._topic)
        try:
            yield from self._report(gives_up=False)
        finally:
            self._warn_of_loss()

    def _abort(self) -> None:
        if not self._link.closed.is_set():
            self._warn_of_loss()
        super()._abort()

    def _warn_of_loss(self) -> None:
        if count := len(self._unfinished):
            log.warning("%d records for %s may be lost, because the producer ends before them", count, self._topic)

    def _deliver(self) -> None:
        self._link.connect()
        if not self._token:
            timeout = min(self._waiting[0]._deadline - monotonic(), ATTEMPT_SECONDS)
            self._token, self._sequence = self._link.call(_PRODUCE, self._head, timeout).producer, 0
        self._repeat(self._take_batch())

    def _repeat(self, batch: list[Receipt]) -> None:
        """Repeats one request until it gets a response, or all its records have failed."""
        self._sequence += 1
        records = b"".join([receipt._data for receipt in batch])
        outcome: Outcome = "NOT_APPLIED"
        pending, is_retry = batch, False
        while pending:
            head = encode("ProduceRequest", producer=self._token, sequence=self._sequence, is_retry=is_retry)
            timeout = min(pending[0]._deadline - monotonic(), ATTEMPT_SECONDS)
            try:
                return self._apply(batch, self._link.call(_PRODUCE, self._head + head + records, timeout))
            except HoldfastError as error:
                outcome = outcome if error.outcome == "NOT_APPLIED" else "UNKNOWN"
                if error.reason == "TOPIC_DELETED":
                    self._token = b""  # a new producer writes to the topic that has the name now
                    if outcome == "NOT_APPLIED":
                        return self._put_back(pending)
                if error.retry_after is None:
                    return self._fail(pending, with_outcome(error, outcome))
                self._link.fail_over(error)
                now = monotonic()
                late = [receipt for receipt in pending if receipt._deadline <= now]
                pending, is_retry = pending[len(late) :], True
                # A retry for the other records can still store the late ones.
                self._fail(late, late_error(error.message, "UNKNOWN" if pending else outcome))
                self._fail_waiting(now, late_error(error.message, "NOT_APPLIED"))

    def _apply(self, batch: list[Receipt], response: Message) -> None:
        self._token = response.producer
        results: list[tuple[Receipt, Stored | HoldfastError]] = []
        again = []
        for receipt, result in zip(batch, response.results, strict=True):
            if receipt._result is not None:
                continue
            if result.send_again:
                again.append(receipt)
            elif result.HasField("error"):
                results.append((receipt, item_error(result.error)))
            else:
                offset = result.offset or (0 if result.HasField("offset") else None)
                results.append((receipt, Stored(result.partition, offset, result.duplicate, result.schedule_id)))
        self._put_back(again)
        self._finish(results)
        if not results:
            self._link.closed.wait(0.05)

    def _finish(self, results: list[tuple[Receipt, Any]]) -> None:
        unseen = [error for one, error in results if isinstance(error, HoldfastError) and not one._on_done]
        if unseen and monotonic() > self._warned + 1 and not self._link.closed.is_set():
            self._warned = monotonic()
            log.warning("%d records for %s have failed: %s", len(unseen), self._topic, unseen[0])
        super()._finish(results)
