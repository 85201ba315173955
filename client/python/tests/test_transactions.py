from contextlib import suppress
from unittest.mock import patch

from support import PATIENCE, WithTopic, numbers, take, until

from holdfast_client import HoldfastError
from holdfast_client._link import Link


class TransactionsTest(WithTopic):
    def setUp(self):
        super().setUp()
        self.target = self.client.topics.create(f"{self.topic}-results").name
        self.transactions = self.enterContext(self.client.transactions(self.topic))

    def results(self, count):
        """Waits for so many records, and returns all."""
        with self.client.reader(self.target) as reader:
            take(reader, count)
        with self.client.reader(self.target, stop_at_end=True) as reader:
            return numbers(reader)

    def losing_each_first_response(self):
        call, lost = Link.call, set()

        def lossy(link, method, *arguments):
            response = call(link, method, *arguments)
            if method.endswith(("/Publish", "/CommitOffsets", "Transaction")) and method not in lost:
                lost.add(method)
                raise HoldfastError("UNAVAILABLE", "UNKNOWN", "the response is lost", 0)
            return response

        return patch.object(Link, "call", lossy)

    def test_commits_all_or_nothing(self):
        with self.assertRaises(KeyError), self.transactions.begin() as transaction:
            transaction.send(self.target, "9")
            raise KeyError
        with self.fails("TOPIC_NOT_FOUND"), self.transactions.begin() as transaction:
            transaction.send(self.target, "9")
            transaction.send("absent", "9")
        with self.transactions.begin() as transaction:
            for number in range(6000):
                transaction.send(self.target, str(number), key="k")
            self.assertRaisesRegex(RuntimeError, "one transaction at a time", self.transactions.begin)
            self.assertRaisesRegex(HoldfastError, "32 MiB", transaction.send, self.target, bytes(32 << 20))

        self.assertEqual(self.results(6000), [*range(6000)])

    def test_fails_a_block_whose_transaction_a_close_has_aborted(self):
        with self.warns("aborted"), self.fails("CLOSED"), self.transactions.begin() as transaction:
            transaction.send(self.target, "9")
            self.transactions.close()

    def test_copies_each_record_once_through_lost_responses_and_memberships(self):
        self.produce(range(30))
        relay, cuts = self.relay(), [b"10"]
        consumer = self.enterContext(self.connect(relay.address).consumer(self.topic, self.group))

        def copy(records, transaction):
            for record in records:
                transaction.send(self.target, record.value)
                if record.value in cuts:
                    cuts.clear()
                    membership = consumer._membership
                    relay.cut()
                    until(lambda: membership.has_ended)  # noqa: B023
                if record.value == b"29":
                    consumer.stop()

        with self.losing_each_first_response():
            self.transactions.process(consumer, copy, size=4, idle_timeout=PATIENCE)

        self.assertEqual(self.results(30), [*range(30)])

    def test_gets_the_records_again_after_an_abort(self):
        self.produce(range(3))
        seen = []
        with self.client.consumer(self.topic, self.group) as consumer:
            for record in consumer.records(limit=4, idle_timeout=PATIENCE):
                seen.append(record.offset)
                with suppress(KeyError), self.transactions.begin(consumer) as transaction:
                    transaction.send(self.target, record.value)
                    consumer.acknowledge()
                    if seen == [0, 1]:
                        raise KeyError

        self.assertEqual((seen, self.results(3)), ([0, 1, 1, 2], [0, 1, 2]))

    def test_accepts_each_job_with_its_results_and_retries_a_failed_one(self):
        self.produce(range(5))
        worker = self.enterContext(self.client.worker(self.topic, "w", create={"retry_delay": 0.01}))
        done = []

        def copy(job, transaction):
            transaction.send(self.target, job.record.value)
            if job.record.value == b"2" and not job.failure_count:
                raise KeyError
            done.append(job)
            if len(done) == 5:
                worker.stop()

        with self.warns("KeyError"), self.losing_each_first_response():
            self.transactions.process(worker, copy, idle_timeout=PATIENCE)

        self.assertEqual(sorted(self.results(5)), [*range(5)])

    def test_ends_when_it_is_fenced_and_acknowledges_nothing(self):
        self.produce([0])
        self.enterContext(self.client.transactions(self.topic))

        with self.fails("PRODUCER_FENCED"), self.client.consumer(self.topic, self.group) as consumer:
            self.transactions.process(consumer, lambda _, transaction: transaction.send(self.target, "9"))

        self.assertEqual(take(self.enterContext(self.client.consumer(self.topic, self.group)), 1), [0])

    def test_continues_a_commit_after_its_timeout(self):
        relay = self.relay()
        transaction = self.enterContext(self.connect(relay.address).transactions(self.topic)).begin()
        transaction.send(self.target, "0")
        relay.kill()
        with self.fails("DEADLINE_EXPIRED", "UNKNOWN"):
            transaction.commit(timeout=0.05)

        relay.is_down = False
        transaction.commit(timeout=PATIENCE)

        self.assertEqual(self.results(1), [0])


class PreparedTest(WithTopic):
    def test_decides_once(self):
        first, second = (self.client.prepare(self.topic, self.group, value) for value in "01")
        self.assertEqual(self.stored(), [])

        first.roll_back()
        second.commit()
        second.commit()

        with self.fails("ALREADY_DECIDED"):
            first.commit()
        self.assertEqual(numbers(self.stored()), [1])
