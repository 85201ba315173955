"""Buffers records, and sends them by the rules of RecordService.Produce."""

import threading
from collections import deque
from collections.abc import Callable, Generator, Iterable, Mapping
from datetime import datetime, timedelta
from time import monotonic, time_ns
from typing import Any, NamedTuple

from ._api import Message, encode, message_class
from ._cluster import Cluster
from ._errors import HoldfastError, Outcome, closed_error, item_error, with_outcome
from ._link import Link
from ._records import Data, Headers, to_bytes
from ._waiting import LET_OTHER_TASKS_RUN, Closable, Monitor, Steps, Wait, awaitable, blocking, log, positive

_PRODUCE = "RecordService/Produce"
_Request = message_class("ProduceRequest")
_ATTEMPT_SECONDS = 30
_REQUEST_BYTES_MAX = 1 << 20
_REQUEST_ELEMENTS_MAX = 65_536
_RECEIPT_BYTES = 200  # of the objects that each buffered record needs
_UNSEEN_FAILURES_MAX = 1000


class Stored(NamedTuple):
    """`offset` is None for a scheduled record, and can be None for a duplicate."""

    partition: int
    offset: int | None
    duplicate: bool
    schedule_id: str


Callback = Callable[[Stored | HoldfastError], object]


class Receipt:
    """The result of a send. Call `result()`, or await the receipt."""

    __slots__ = ("_data", "_deadline", "_elements", "_on_done", "_producer", "_result")
    _deadline: float

    def __init__(self, producer: "BaseProducer", data: bytes, elements: int, on_done: Callback | None) -> None:
        self._producer, self._data, self._elements, self._on_done = producer, data, elements, on_done
        self._result: Stored | HoldfastError | None = None

    def done(self) -> bool:
        return self._result is not None

    def _wait(self) -> Steps[Stored]:
        """Waits until the record is stored, or raises its HoldfastError."""
        while self._result is None:
            yield self._producer._until(self.done)
        if isinstance(self._result, Stored):
            return self._result
        with self._producer._monitor:
            self._producer._unseen_failures.pop(self, None)
        raise self._result.with_traceback(None)

    result = blocking(_wait)

    def __await__(self) -> Generator[Any, None, Stored]:
        return awaitable(self._wait)().__await__()


class BaseProducer(Closable):
    """Any thread or task can send. One thread takes records from the buffer, and gives them their results."""

    def __init__(
        self, cluster: Cluster, topic: str, *, delivery_timeout: float = 120, buffer_bytes: int = 32 << 20
    ) -> None:
        """Opens a producer, which stores each record once, and the records of a key in order."""
        self._delivery_timeout = positive("delivery_timeout", delivery_timeout)
        self._room = positive("buffer_bytes", buffer_bytes)
        self._topic = encode("ProduceRequest", topic=topic)
        self._cluster, self._link, self._monitor = cluster, Link(cluster), Monitor()
        self._waiting: deque[Receipt] = deque()
        self._unfinished: dict[Receipt, int] = {}  # with the number of each record, in order
        self._unseen_failures: dict[Receipt | None, HoldfastError] = {}
        self._count = self._sequence = 0
        self._token = b""
        self._is_closing = False
        self._thread = threading.Thread(target=self._run, name="holdfast-producer", daemon=True)
        self._thread.start()
        cluster._open.add(self)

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
        on_done: Callback | None = None,
    ) -> Steps[Receipt]:
        """Puts a record into the buffer, and waits only while that is full. The producer's thread calls `on_done`."""
        # Encoded requests of one record each can be concatenated.
        request = _Request()
        record = request.records.add(key=to_bytes(key), value=to_bytes(value))
        if headers:
            for name, data in headers.items() if isinstance(headers, Mapping) else headers:
                record.headers.add(name=name, value=to_bytes(data), no_value=data is None or None)
        if event_time is None:
            now = record.event_time
            now.seconds, now.nanos = divmod(time_ns(), 1_000_000_000)
        if message_id or subject or reply_to or (priority, ttl, event_time, deliver_at) != (None,) * 4:
            record.MergeFromString(encode("Record", message_id=message_id, subject=subject, reply_to=reply_to))
            record.MergeFromString(
                encode("Record", priority=priority, ttl=ttl, event_time=event_time, deliver_at=deliver_at)
            )
        receipt = Receipt(self, request.SerializeToString(), 1 + len(record.headers) if headers else 1, on_done)
        while not self._add(receipt):
            yield self._until(lambda: self._room > 0 or self._is_closing)
        if self._count % 256 == 0:
            yield LET_OTHER_TASKS_RUN
        return receipt

    def _add(self, receipt: Receipt) -> bool:
        with self._monitor.lock:
            if self._is_closing or not self._thread.is_alive():
                raise closed_error()
            if self._room <= 0:
                return False
            self._room -= len(receipt._data) + _RECEIPT_BYTES
            receipt._deadline = monotonic() + self._delivery_timeout
            self._unfinished[receipt] = self._count
            self._count += 1
            self._waiting.append(receipt)
            if len(self._waiting) == 1:
                self._monitor.notify_all()
            return True

    def _until(self, is_ready: Callable[[], object]) -> Wait:
        if threading.current_thread() is self._thread:
            raise RuntimeError("on_done must not wait for its own producer")
        return Wait(self._monitor, is_ready)

    def _flush(self) -> Steps[None]:
        """Waits for all earlier records. Raises the first failure that neither `on_done` nor a receipt has reported."""
        count = self._count
        yield self._until(lambda: next(iter(self._unfinished.values()), count) >= count)
        with self._monitor:
            failures, self._unseen_failures = self._unseen_failures, {}
        if failures:
            raise next(iter(failures.values()))

    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._refuse_sends()
        try:
            yield from self._flush()
        finally:
            self._abort()

    def _abort(self) -> None:
        self._refuse_sends()
        self._link.close()
        self._cluster._open.discard(self)

    def _refuse_sends(self) -> None:
        with self._monitor:
            self._is_closing = True
            self._monitor.notify_all()

    def _run(self) -> None:
        while True:
            Wait(self._monitor, lambda: self._waiting or self._is_closing).in_thread()
            if not self._waiting:
                return
            try:
                self._link.connect()
                if not self._token:
                    timeout = min(self._waiting[0]._deadline - monotonic(), _ATTEMPT_SECONDS)
                    self._token = self._link.call(_PRODUCE, self._topic, timeout).producer
                self._deliver(self._take_batch())
                self._fail_waiting(monotonic(), _timed_out("the cluster takes records too slowly", "NOT_APPLIED"))
            except HoldfastError as error:
                if error.retry_after is None:
                    self._fail_waiting(float("inf"), with_outcome(error, "NOT_APPLIED"))
                else:
                    self._link.fail_over(error)
                    self._fail_waiting(monotonic(), _timed_out(error.message, "NOT_APPLIED"))

    def _take_batch(self) -> list[Receipt]:
        batch: list[Receipt] = []
        size = elements = 0
        with self._monitor:
            while self._waiting:
                size += len(self._waiting[0]._data)
                elements += self._waiting[0]._elements
                if batch and (size > _REQUEST_BYTES_MAX or elements > _REQUEST_ELEMENTS_MAX):
                    break
                batch.append(self._waiting.popleft())
        return batch

    def _deliver(self, batch: list[Receipt]) -> None:
        """Repeats one request until it gets a response, or all its records have failed."""
        self._sequence += 1
        records = b"".join([receipt._data for receipt in batch])
        outcome: Outcome = "NOT_APPLIED"
        pending, is_retry = batch, False
        while pending:
            head = encode("ProduceRequest", producer=self._token, sequence=self._sequence, is_retry=is_retry)
            timeout = min(pending[0]._deadline - monotonic(), _ATTEMPT_SECONDS)
            try:
                return self._apply(batch, self._link.call(_PRODUCE, self._topic + head + records, timeout))
            except HoldfastError as error:
                outcome = outcome if error.outcome == "NOT_APPLIED" else "UNKNOWN"
                if error.retry_after is None:
                    return self._fail(pending, with_outcome(error, outcome))
                self._link.fail_over(error)
                now = monotonic()
                late = [receipt for receipt in pending if receipt._deadline <= now]
                pending, is_retry = pending[len(late) :], True
                # A retry for the other records can still store the late ones.
                self._fail(late, _timed_out(error.message, "UNKNOWN" if pending else outcome))
                self._fail_waiting(now, _timed_out(error.message, "NOT_APPLIED"))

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
        with self._monitor:
            self._waiting.extendleft(reversed(again))
        self._finish(results)
        if not results:
            self._link.closed.wait(0.05)

    def _fail_waiting(self, deadline: float, error: HoldfastError) -> None:
        late = []
        with self._monitor:
            while self._waiting and self._waiting[0]._deadline <= deadline:
                late.append(self._waiting.popleft())
        self._fail(late, error)

    def _fail(self, receipts: Iterable[Receipt], error: HoldfastError) -> None:
        self._finish([(receipt, error) for receipt in receipts])

    def _finish(self, results: list[tuple[Receipt, Stored | HoldfastError]]) -> None:
        for receipt, result in results:
            try:
                if receipt._on_done:
                    receipt._on_done(result)
            except BaseException:  # also sys.exit, which would end only this thread
                log.exception("on_done has failed")
        with self._monitor:
            for receipt, result in results:
                self._room += len(receipt._data) + _RECEIPT_BYTES
                receipt._result, receipt._data = result, b""
                del self._unfinished[receipt]
                if isinstance(result, HoldfastError) and not receipt._on_done:
                    has_room = len(self._unseen_failures) < _UNSEEN_FAILURES_MAX
                    self._unseen_failures[receipt if has_room else None] = result
            self._monitor.notify_all()


def _timed_out(cause: str, outcome: Outcome) -> HoldfastError:
    return HoldfastError("DEADLINE_EXPIRED", outcome, f"the delivery timeout has passed: {cause}", 0)
