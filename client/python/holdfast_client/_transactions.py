"""Writes records and finishes their inputs together, or not at all."""

from collections.abc import Callable
from time import monotonic
from typing import Any, Unpack

from ._api import encode, message_class
from ._checks import Seconds, check_handler, count, duration, positive
from ._cluster import Cluster
from ._consumer import BaseConsumer
from ._coordinator import Coordinator, can_continue_after
from ._errors import HoldfastError, Outcome, closed_error
from ._inputs import ConsumedRecords, LeasedJob
from ._jobs import BaseJob, report_failure
from ._lifetime import Closable, Part
from ._log import log
from ._records import Data, Fields, Headers, fill_record
from ._sender import BUFFER_BYTES, REQUEST_BYTES_MAX
from ._waiting import Background, Steps, blocking, call_back, within
from ._worker import BaseWorker

_Request = message_class("PublishRequest")
_REQUEST_ELEMENTS_MAX = 5000


class BaseTransaction(Closable):
    def __init__(self, owner: BaseTransactions[Any]) -> None:
        self._owner = owner
        self._inputs: list[ConsumedRecords | LeasedJob] = []
        self._requests: dict[str, list[bytearray]] = {}  # by topic
        self._elements: dict[str, int] = {}  # in the last request of each topic
        self._bytes = 0
        self._is_open = True
        self._was_overtaken = False  # by the close of its owner
        self._commit_call: Background[None] | None = None

    def send(
        self,
        topic: str,
        value: Data,
        *,
        key: Data = None,
        headers: Headers = None,
        subject: str | None = None,
        **fields: Unpack[Fields],
    ) -> None:
        """Adds a record. The transaction keeps it in memory until the commit, so this method never waits."""
        if not self._is_open:
            raise HoldfastError("TRANSACTION_NOT_OPEN", "NOT_APPLIED", "begin another transaction: this one has ended")
        if "delay" in fields or "deliver_at" in fields:
            raise TypeError("a transaction cannot schedule records")
        request = _Request()
        record, rare = request.records.add(), fields if subject is None else {**fields, "subject": subject}
        fill_record(record, self._owner._cluster._on_send, topic, value, key, headers, rare)
        data, elements = request.SerializeToString(), 1 + len(record.headers)
        if self._bytes + len(data) > BUFFER_BYTES:
            raise HoldfastError("RECORD_TOO_LARGE", "NOT_APPLIED", "send at most 32 MiB in one transaction")
        requests = self._requests.get(topic) if isinstance(topic, str) else None
        if (
            not requests
            or len(requests[-1]) + len(data) > REQUEST_BYTES_MAX
            or self._elements[topic] + elements > _REQUEST_ELEMENTS_MAX
        ):
            head = bytearray(encode("PublishRequest", topic=topic))
            self._requests.setdefault(topic, []).append(head)
            self._elements[topic] = 0
        self._requests[topic][-1] += data
        self._elements[topic] += elements
        self._bytes += len(data)

    def abort(self) -> None:
        """Drops the records. The inputs come again."""
        if self._commit_call:
            raise HoldfastError("TRANSACTION_NOT_OPEN", "UNKNOWN", "call commit again instead: the commit has begun")
        self._drop(None)

    def _drop(self, cause: BaseException | None) -> None:
        if self._is_open:
            self._is_open = False
            self._end("NOT_APPLIED", cause)

    def _end(self, outcome: Outcome, cause: BaseException | None) -> None:
        self._requests = {}
        for one in self._inputs:
            one.end(outcome, cause)

    def _commit(self, timeout: Seconds | None = None) -> Steps[None]:
        """After an error with the outcome UNKNOWN, the commit continues. Call this method again for its result."""
        return within(self._owner._timeout + 5 if timeout is None else timeout, self._await_commit())

    def _await_commit(self) -> Steps[None]:
        if not self._commit_call:
            if not self._is_open:
                raise HoldfastError("TRANSACTION_NOT_OPEN", "NOT_APPLIED", "begin another transaction: it was aborted")
            self._owner._check_open()
            self._is_open = False
            results = [one.sends.confirm(span) for one in self._inputs for span in one.begin_commit()]
            self._commit_call = self._owner._call = Background(lambda: self._run_commit(results))
        yield from self._commit_call.result()

    def _run_commit(self, results: list[Steps[None]]) -> None:
        publishes = [bytes(request) for requests in self._requests.values() for request in requests]
        self._requests = {}
        try:
            blocking(self._owner._opening.end)()
            for steps in results:
                blocking(within)(None, steps)
            if publishes or self._inputs:
                self._owner._coordinator.commit(publishes, self._inputs)
        except HoldfastError as error:
            is_innocent = can_continue_after(error) or error.reason in ("PRODUCER_FENCED", "CLOSED")
            self._end(error.outcome, None if is_innocent else error)
            raise
        self._end("APPLIED", None)

    def _close(self, cause: BaseException | None) -> Steps[None]:
        """A `close` may stand in a `finally`, so it never commits."""
        self._drop(cause)
        yield from ()

    def _exit(self, cause: BaseException | None) -> Steps[None]:
        if cause is None and self._was_overtaken:
            raise closed_error()
        if cause is None and self._is_open:
            try:
                yield from self._commit()
            finally:
                self._drop(None)
        self._drop(cause)


class BaseTransactions[X: BaseTransaction](Part):
    _transaction_class: type[X]
    _closes_last = True

    def __init__(self, cluster: Cluster, id: str, *, timeout: Seconds = 60) -> None:
        """Takes over a transactional id, and fences its earlier owner. `timeout` limits each commit."""
        self._cluster, self._timeout = cluster, positive("timeout", duration("timeout", timeout))
        coordinator = self._coordinator = Coordinator(cluster, id, self._timeout)
        self._current: X | None = None
        self._is_closed = False
        self._register()
        deadline = monotonic() + cluster._timeout
        self._call = self._opening = Background(lambda: coordinator.prepare(deadline))

    def begin(self, *inputs: BaseConsumer | BaseJob) -> X:
        """Begins a transaction, whose commit also finishes these jobs, or the records that a consumer has in hand."""
        earlier, transaction = self._current, self._transaction_class(self)
        try:
            # First, so that a failure of this call does not let the consumer's loop acknowledge the records.
            for one in inputs:
                if not isinstance(one, BaseConsumer | BaseJob):
                    raise TypeError(f"give a consumer or jobs as the inputs, not a {type(one).__name__}")
                transaction._inputs.append(ConsumedRecords(one) if isinstance(one, BaseConsumer) else LeasedJob(one))
            self._check_open()
            if earlier and earlier._is_open:
                raise RuntimeError("run one transaction at a time, or give each thread or task its own id")
            if earlier and earlier._commit_call and not earlier._commit_call.is_done:
                message = "call commit of the earlier transaction again: its result is not known yet"
                raise HoldfastError("UNAVAILABLE", "NOT_APPLIED", message, 0)
        except Exception:
            transaction._drop(None)
            raise
        self._current = transaction
        return transaction

    def _process(
        self,
        source: BaseConsumer | BaseWorker[Any],
        handler: Callable[[Any, X], object],
        *,
        size: int = 500,
        idle_timeout: Seconds | None = None,
    ) -> Steps[None]:
        """Calls the handler with up to `size` records, or with a job, and a transaction. Ends with `source.stop()`."""
        check_handler(self._can_await, handler)
        if not isinstance(source, BaseConsumer | BaseWorker):
            raise TypeError(f"give a consumer or a worker, not a {type(source).__name__}")
        source._begin_loop(count("size", size), idle_timeout)
        self._check_open()
        try:
            yield from self._opening.result()
        except HoldfastError as error:
            if not can_continue_after(error):
                raise

        def handle(owner: BaseConsumer | BaseJob, item: object, records: list[Any]) -> Steps[None]:
            transaction = self.begin(owner)
            try:
                with source._around(records):
                    yield from call_back(handler, item, transaction)
            except BaseException as failure:
                transaction._drop(failure)
                if not isinstance(owner, BaseJob) or not isinstance(failure, Exception):
                    raise
                return report_failure(owner, failure)
            try:
                yield from transaction._await_commit()
            except HoldfastError as error:
                transaction._drop(None)
                if not can_continue_after(error):
                    raise
                log.warning("a transaction has not committed, so its inputs come again: %s", error)

        if isinstance(source, BaseWorker):
            yield from source._handle_all(lambda job: handle(job, job, [job.record]), idle_timeout)
        else:
            while batch := (yield from source._next_batch(self, size, idle_timeout)):
                yield from handle(source, batch, batch)

    def _check_open(self) -> None:
        if self._is_closed:
            raise closed_error()

    def _ready(self) -> Steps[None]:
        self._check_open()
        try:
            yield from self._opening.result()
        except BaseException:
            self._abort()
            raise

    def _close(self, cause: BaseException | None) -> Steps[None]:
        """Gives a running commit the time to end."""
        try:
            if not self._is_closed and self._call is not self._opening:
                yield from within(self._cluster._timeout, self._call.end())
        finally:
            self._abort()

    def _abort(self) -> None:
        if not self._is_closed:
            self._is_closed = True
            if self._current and self._current._is_open:
                log.warning("a transaction is aborted, because it was not committed before the close")
                self._current._was_overtaken = True
                self._current._drop(None)
            self._coordinator.link.close()
            self._unregister()

    def _after_fork(self) -> None:
        self._is_closed = True
        self._unregister()
