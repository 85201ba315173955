import threading
from datetime import datetime
from unittest.mock import Mock, call, patch

from support import PATIENCE, WithTopic, numbers, take, until

from holdfast_client import DeletedRecords


class ReaderTest(WithTopic):
    def test_starts_at_each_kind_of_position(self):
        self.produce(range(3))
        self.assertEqual(numbers(self.stored(start=1, consistency="any")), [1, 2])
        self.assertEqual(numbers(self.stored(start={0: 2}, consistency=60, partitions=[0])), [2])
        self.assertEqual(numbers(self.stored(start=datetime(2020, 1, 1))), [0, 1, 2])
        with self.client.reader(self.topic, start="latest") as reader:
            self.assertEqual(list(reader.records(idle_timeout=0.05)), [])
            self.produce([3])
            self.assertEqual(take(reader, 1), [3])

    def test_leaves_a_silent_connection(self):
        relay = self.relay()
        self.produce([0])
        with self.connect(relay.address).reader(self.topic) as reader:
            self.assertEqual(take(reader, 1), [0])
            relay.mute()
            self.produce([1, 2])
            with patch("holdfast_client._link.SILENCE_SECONDS", 0):
                until(lambda: len(relay.sockets) > 2)
            self.assertEqual(take(reader, 2), [1, 2])

    def test_reports_deleted_records(self):
        self.produce(range(5))
        self.assertEqual(self.client.topics.trim(self.topic, 0, 3), 3)
        gaps = []

        self.assertEqual(numbers(self.stored(start={0: 1}, on_deleted=gaps.append)), [3, 4])
        self.assertEqual(gaps, [DeletedRecords(self.topic, 0, 1, 3)])
        with self.fails("RECORDS_DELETED"):
            self.stored(start={0: 1})

    def test_reports_a_deletion_again_if_on_deleted_has_failed(self):
        self.produce(range(5))
        self.client.topics.trim(self.topic, 0, 3)
        on_deleted = Mock(side_effect=[KeyError, None])

        with self.client.reader(self.topic, start={0: 1}, on_deleted=on_deleted) as reader:
            self.assertRaises(KeyError, take, reader, 1)
            self.assertEqual(take(reader, 2), [3, 4])
        self.assertEqual(on_deleted.call_count, 2)

    def test_continues_after_its_inbox_was_full(self):
        self.produce([0])
        with patch("holdfast_client._receiver.INBOX_BYTES_MAX", 1), self.client.reader(self.topic) as reader:
            until(lambda: reader._inbox)
            self.produce([1])
            self.produce([2])
            self.assertEqual(numbers(next(reader.batches())), [0])
            self.assertEqual(take(reader, 3), [0, 1, 2])

    def test_fails_without_its_topic_or_cluster(self):
        relay = self.relay()
        relay.kill()
        with self.fails("UNAVAILABLE"):
            list(self.connect(relay.address, timeout=0.1).reader(self.topic))
        with self.fails("TOPIC_NOT_FOUND"), self.client.reader("absent"):
            pass
        with self.fails("TOPIC_DELETED"), self.client.reader(self.topic) as reader:
            self.client.topics.delete(self.topic)
            take(reader, 1)


class ConsumerTest(WithTopic):
    def member(self, **options):
        return self.client.consumer(self.topic, self.group, **options)

    def test_commits_only_finished_records(self):
        self.produce(range(10))
        with self.assertRaises(ZeroDivisionError), self.member() as consumer:
            for record in consumer:
                _ = 1 / (int(record.value) - 2)
        with self.member() as consumer:
            self.assertEqual(take(consumer, 2), [2, 3])
            with self.assertRaises(KeyError):  # the consumer's block does not see this one
                for _ in consumer.batches():
                    raise KeyError
        with self.member() as consumer:
            self.assertEqual(next(iter(consumer)).value, b"4")
            self.assertEqual(next(iter(consumer)).value, b"4")
            consumer.acknowledge()
        with self.member() as consumer:
            self.assertEqual(take(consumer, 5), [5, 6, 7, 8, 9])

    def test_skips_nothing_when_its_connection_breaks_during_a_record(self):
        self.produce(range(300))
        relay, seen = self.relay(), []
        with self.connect(relay.address).consumer(self.topic, self.group, window_records=50) as consumer:
            for record in consumer.records(idle_timeout=PATIENCE):
                seen.append(int(record.value))
                if len(seen) in (1, 120):
                    relay.cut()
                    until(lambda: not consumer._in_hand)
                if seen[-1] == 299:
                    consumer.stop()

        self.assertEqual(seen[:2], [0, 0])
        self.assertEqual(list(dict.fromkeys(seen)), list(range(300)))

    def test_reports_deleted_records(self):
        self.produce(range(5))
        with self.member() as consumer:
            take(consumer, 1)
        self.client.topics.trim(self.topic, 0, 3)
        gaps = []

        with self.member(on_deleted=gaps.append) as consumer:
            self.assertEqual(take(consumer, 2), [3, 4])
        self.assertEqual(gaps, [DeletedRecords(self.topic, 0, 1, 3)])

    def test_reports_a_deletion_without_later_records_until_a_member_handles_it(self):
        self.produce(range(3))
        with self.member() as consumer:
            take(consumer, 1)
        self.client.topics.trim(self.topic, 0, 3)
        gaps = []

        with self.fails("RECORDS_DELETED"), self.member() as consumer:
            take(consumer, 1)
        with self.member(on_deleted=lambda gap: (gaps.append(gap), consumer.stop())) as consumer:
            self.assertEqual(list(consumer), [])
        self.produce([3])

        with self.member() as consumer:
            self.assertEqual(take(consumer, 1), [3])
        self.assertEqual(gaps, [DeletedRecords(self.topic, 0, 1, 3)])

    def test_reports_a_deletion_again_if_on_deleted_has_failed(self):
        self.produce(range(5))
        with self.member() as consumer:
            take(consumer, 1)
        self.client.topics.trim(self.topic, 0, 3)
        on_deleted = Mock(side_effect=[KeyError, None])

        with self.member(on_deleted=on_deleted) as consumer:
            self.assertRaises(KeyError, take, consumer, 1)
            self.assertEqual(take(consumer, 2), [3, 4])
        self.assertEqual(on_deleted.call_args_list, [call(DeletedRecords(self.topic, 0, 1, 3))] * 2)

    def test_lets_its_client_close_the_other_parts_after_a_failed_callback(self):
        self.produce([0])
        relay = self.relay()
        client = self.connect(relay.address)
        producer = client.producer(self.topic)

        def on_revoked(partitions):
            relay.is_down = False
            raise KeyError

        consumer = client.consumer(self.topic, self.group, on_revoked=on_revoked, on_lost=on_revoked)
        take(consumer, 1)
        relay.kill()
        producer.send("1")

        self.assertRaises(KeyError, client.close)
        self.assertEqual(numbers(self.stored()), [0, 1])

    def test_creates_its_group_as_asked_and_stops_from_another_thread(self):
        self.produce([0])
        with self.fails("GROUP_NOT_FOUND"), self.member(create=False):
            pass
        with self.member(start="latest", create={"session_timeout": 60}) as consumer:
            self.produce([1])
            self.assertEqual(take(consumer, 1), [1])
            threading.Timer(0.05, consumer.stop).start()
            self.assertEqual(list(consumer), [])
