"""The Python client of Holdfast. Begin with `Client`, or with `AsyncClient` for asyncio."""

from collections.abc import AsyncIterator, Generator, Iterator
from typing import Any

from ._client import BaseClient, opener
from ._consumer import BaseConsumer
from ._errors import HoldfastError as HoldfastError
from ._jobs import BaseJob
from ._jobs import Reject as Reject
from ._jobs import Retry as Retry
from ._lifetime import Asynchronous, Blocking
from ._loops import async_iterator, iterator
from ._prepared import BaseChecker, BasePrepared
from ._prepared import Question as Question
from ._producer import BaseProducer
from ._publisher import Published as Published
from ._records import DeletedRecords as DeletedRecords
from ._records import Received as Received
from ._records import Record as Record
from ._records import TopicPartition as TopicPartition
from ._sender import Receipt as Receipt
from ._sender import Stored as Stored
from ._serializer import BaseSerializer
from ._streams import BaseReader, RecordStream
from ._subscription import BaseMessage, BaseSubscription
from ._subscription import Missed as Missed
from ._topics import BaseTopics
from ._topics import Topic as Topic
from ._transactions import BaseTransaction, BaseTransactions
from ._waiting import awaitable, blocking
from ._worker import BaseWorker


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

    lag = blocking(BaseConsumer._lag)


class AsyncConsumer(BaseConsumer, _AsyncRecords):
    """A Consumer for `async for`."""

    lag = awaitable(BaseConsumer._lag)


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
    run = blocking(BaseWorker[Job]._run_handler)

    def __iter__(self) -> Iterator[Job]:
        return self.jobs()


class AsyncWorker(BaseWorker[AsyncJob], Asynchronous):
    _job_class = AsyncJob
    jobs = async_iterator(BaseWorker[AsyncJob]._jobs)
    run = awaitable(BaseWorker[AsyncJob]._run_handler)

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


class Message(BaseMessage):
    """A message of a subscription, or the reply to a request."""

    __slots__ = ()
    reply = blocking(BaseMessage._reply)


class AsyncMessage(BaseMessage):
    __slots__ = ()
    reply = awaitable(BaseMessage._reply)


class Subscription(BaseSubscription[Message], Blocking):
    """Yields the messages of subjects. It is open when `subscribe` returns."""

    _message_class = Message
    _opens_at_once = True
    messages = iterator(BaseSubscription[Message]._messages)

    def __iter__(self) -> Iterator[Message]:
        return self.messages()


class AsyncSubscription(BaseSubscription[AsyncMessage], Asynchronous):
    """It is open after `await client.subscribe(...)`, or inside `async with`."""

    _message_class = AsyncMessage
    messages = async_iterator(BaseSubscription[AsyncMessage]._messages)

    def __aiter__(self) -> AsyncIterator[AsyncMessage]:
        return self.messages()

    def __await__(self) -> Generator[Any, None, AsyncSubscription]:
        return self.__aenter__().__await__()


class Transaction(BaseTransaction, Blocking):
    """`with transaction:` commits at the end of the block, or aborts after an exception. `close` aborts."""

    commit = blocking(BaseTransaction._commit)


class AsyncTransaction(BaseTransaction, Asynchronous):
    commit = awaitable(BaseTransaction._commit)


class Transactions(BaseTransactions[Transaction], Blocking):
    """Runs the transactions of one transactional id, one at a time."""

    _transaction_class = Transaction
    process = blocking(BaseTransactions[Transaction]._process)


class AsyncTransactions(BaseTransactions[AsyncTransaction], Asynchronous):
    _transaction_class = AsyncTransaction
    process = awaitable(BaseTransactions[AsyncTransaction]._process)


class Prepared(BasePrepared):
    """A record that readers see only after its commit."""

    commit = blocking(BasePrepared._commit)
    roll_back = blocking(BasePrepared._roll_back)


class AsyncPrepared(BasePrepared):
    commit = awaitable(BasePrepared._commit)
    roll_back = awaitable(BasePrepared._roll_back)


class Checker(BaseChecker, Blocking):
    """Answers the questions about undecided prepared records, in a thread."""


class AsyncChecker(BaseChecker, Asynchronous):
    """Answers in a task of the running loop."""


class Serializer(BaseSerializer):
    """Converts between objects and bytes that begin with the id of their schema."""

    encode = blocking(BaseSerializer._encode)
    decode = blocking(BaseSerializer._decode)


class AsyncSerializer(BaseSerializer):
    encode = awaitable(BaseSerializer._encode)
    decode = awaitable(BaseSerializer._decode)


class Client(BaseClient[Message, Prepared], Blocking):
    """A client whose methods block. Threads can share it. Closing it closes all that it has opened."""

    _message_class, _prepared_class = Message, Prepared
    producer = opener(Producer)
    reader = opener(Reader)
    consumer = opener(Consumer)
    worker = opener(Worker)
    subscribe = opener(Subscription)
    transactions = opener(Transactions)
    checker = opener(Checker)
    serializer = opener(Serializer)
    publish = blocking(BaseClient[Message, Prepared]._publish)
    request = blocking(BaseClient[Message, Prepared]._request)
    reply = blocking(BaseClient[Message, Prepared]._reply)
    prepare = blocking(BaseClient[Message, Prepared]._prepare)
    cancel_scheduled = blocking(BaseClient[Message, Prepared]._cancel_scheduled)

    @property
    def topics(self) -> Topics:
        return Topics(self)


class AsyncClient(BaseClient[AsyncMessage, AsyncPrepared], Asynchronous):
    """The same client for asyncio."""

    _message_class, _prepared_class = AsyncMessage, AsyncPrepared
    producer = opener(AsyncProducer)
    reader = opener(AsyncReader)
    consumer = opener(AsyncConsumer)
    worker = opener(AsyncWorker)
    subscribe = opener(AsyncSubscription)
    transactions = opener(AsyncTransactions)
    checker = opener(AsyncChecker)
    serializer = opener(AsyncSerializer)
    publish = awaitable(BaseClient[AsyncMessage, AsyncPrepared]._publish)
    request = awaitable(BaseClient[AsyncMessage, AsyncPrepared]._request)
    reply = awaitable(BaseClient[AsyncMessage, AsyncPrepared]._reply)
    prepare = awaitable(BaseClient[AsyncMessage, AsyncPrepared]._prepare)
    cancel_scheduled = awaitable(BaseClient[AsyncMessage, AsyncPrepared]._cancel_scheduled)

    @property
    def topics(self) -> AsyncTopics:
        return AsyncTopics(self)
