"""The Python client of Holdfast. Begin with `Client`, or with `AsyncClient` for asyncio."""

from collections.abc import AsyncIterator, Callable, Iterator
from functools import wraps

from ._cluster import Cluster
from ._errors import HoldfastError as HoldfastError
from ._producer import BaseProducer
from ._producer import Receipt as Receipt
from ._producer import Stored as Stored
from ._records import DeletedRecords as DeletedRecords
from ._records import Record as Record
from ._streams import BaseConsumer, BaseReader, RecordStream
from ._topics import BaseTopics
from ._topics import Topic as Topic
from ._waiting import Asynchronous, Blocking, Closable, P, Steps, T, async_iterator, awaitable, blocking, iterator
from ._worker import BaseJob, BaseWorker


class Producer(BaseProducer, Blocking):
    """Writes to one topic. Threads can share it. Closing it flushes it."""

    send = blocking(BaseProducer._send)
    flush = blocking(BaseProducer._flush)


class AsyncProducer(BaseProducer, Asynchronous):
    send = awaitable(BaseProducer._send)
    flush = awaitable(BaseProducer._flush)


class _Records(RecordStream, Blocking):
    records = iterator(RecordStream._records)
    batches = iterator(RecordStream._batches)

    def __iter__(self) -> Iterator[Record]:
        return self.records()


class _AsyncRecords(RecordStream, Asynchronous):
    records = async_iterator(RecordStream._records)
    batches = async_iterator(RecordStream._batches)

    def __aiter__(self) -> AsyncIterator[Record]:
        return self.records()


class Reader(BaseReader, _Records):
    """Yields the records of a topic, those of a key in order."""


class AsyncReader(BaseReader, _AsyncRecords):
    """A Reader for `async for`."""


class Consumer(BaseConsumer, _Records):
    """Yields the records of this member of a group. The group commits a record when the loop asks for the next one."""


class AsyncConsumer(BaseConsumer, _AsyncRecords):
    """A Consumer for `async for`."""


class Job(BaseJob, Blocking):
    """A leased record. `with job:` accepts it at the end of the block, or retries it after an exception."""

    accept = blocking(BaseJob._accept)
    retry = blocking(BaseJob._retry)
    reject = blocking(BaseJob._reject)
    release = blocking(BaseJob._release)


class AsyncJob(BaseJob, Asynchronous):
    accept = awaitable(BaseJob._accept)
    retry = awaitable(BaseJob._retry)
    reject = awaitable(BaseJob._reject)
    release = awaitable(BaseJob._release)


class Worker(BaseWorker[Job], Blocking):
    """Yields the jobs of a queue group, and extends their leases until they are settled."""

    _job_class = Job
    jobs = iterator(BaseWorker[Job]._jobs)

    def __iter__(self) -> Iterator[Job]:
        return self.jobs()


class AsyncWorker(BaseWorker[AsyncJob], Asynchronous):
    _job_class = AsyncJob
    jobs = async_iterator(BaseWorker[AsyncJob]._jobs)

    def __aiter__(self) -> AsyncIterator[AsyncJob]:
        return self.jobs()


class Topics(BaseTopics):
    create = blocking(BaseTopics._create)
    get = blocking(BaseTopics._get)
    list = blocking(BaseTopics._list)
    update = blocking(BaseTopics._update)
    trim = blocking(BaseTopics._trim)
    delete = blocking(BaseTopics._delete)


class AsyncTopics(BaseTopics):
    create = awaitable(BaseTopics._create)
    get = awaitable(BaseTopics._get)
    list = awaitable(BaseTopics._list)
    update = awaitable(BaseTopics._update)
    trim = awaitable(BaseTopics._trim)
    delete = awaitable(BaseTopics._delete)


def _opener(kind: Callable[P, T]) -> Callable[P, T]:
    """A method with the parameters of a constructor. The client is its first argument."""
    return wraps(kind, updated=())(lambda *args, **kwargs: kind(*args, **kwargs))


class _BaseClient(Cluster, Closable):
    def _close(self, cause: BaseException | None) -> Steps[None]:
        self._is_closed = True
        failures = []
        try:
            for part in list(self._open):
                try:
                    yield from part._close(cause)
                except HoldfastError as error:
                    failures.append(error)
        finally:
            for part in list(self._open):
                part._abort()
        if failures:
            raise failures[0]


class Client(_BaseClient, Blocking):
    """A client whose methods block. Threads can share it. Closing it closes all that it has opened."""

    producer = _opener(Producer)
    reader = _opener(Reader)
    consumer = _opener(Consumer)
    worker = _opener(Worker)

    @property
    def topics(self) -> Topics:
        return Topics(self)


class AsyncClient(_BaseClient, Asynchronous):
    """The same client for asyncio."""

    producer = _opener(AsyncProducer)
    reader = _opener(AsyncReader)
    consumer = _opener(AsyncConsumer)
    worker = _opener(AsyncWorker)

    @property
    def topics(self) -> AsyncTopics:
        return AsyncTopics(self)
