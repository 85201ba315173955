"""The callbacks of a consumer, and pause, seek and lag."""

from support import PATIENCE, WithTopic, take, until


class PartitionsTest(WithTopic):
    def member(self, client=None, events=None, **options):
        if events is not None:
            for name in "assigned", "revoked", "lost":
                options[f"on_{name}"] = lambda all, name=name: events.append((name, [one.partition for one in all]))
        return self.enterContext((client or self.client).consumer(self.topic, self.group, **options))

    def turn(self, *consumers):
        return [record for consumer in consumers for record in consumer.records(idle_timeout=0.02)]

    def test_moves_a_partition_only_after_the_callback(self):
        self.client.topics.update(self.topic, partitions=2)
        events = []
        first = self.member(events=events)
        until(lambda: self.turn(first) or events)
        second = self.member(events=events)
        until(lambda: self.turn(second, first) or len(events) == 3)
        first.close()

        moved = events[1][1]
        self.assertEqual(events[:3], [("assigned", [0, 1]), ("revoked", moved), ("assigned", moved)])
        self.assertEqual(events[3:], [("revoked", [1 - moved[0]])])

    def test_reports_a_lost_membership_and_stays_paused(self):
        self.produce(range(3))
        relay, events = self.relay(), []
        consumer = self.member(self.connect(relay.address), events)
        next(consumer.records(idle_timeout=PATIENCE))
        consumer.pause()

        with self.warns("lost its place"):
            relay.cut()
        until(lambda: self.assertEqual(self.turn(consumer), []) or len(events) == 3)

        self.assertEqual(events, [("assigned", [0]), ("lost", [0]), ("assigned", [0])])
        consumer.resume([0])
        self.assertEqual(take(consumer, 3), [0, 1, 2])

    def test_keeps_later_partitions_paused_if_it_resumes_none(self):
        self.produce(range(3))
        events = []
        consumer = self.member(self.connect(), events)

        consumer.pause()
        consumer.resume([])

        until(lambda: self.assertEqual(self.turn(consumer), []) or events)
        self.assertEqual(self.turn(consumer), [])

    def test_names_the_remedy_for_a_slow_handler(self):
        self.produce(range(2))
        consumer = self.member(processing_timeout=1)
        with self.warns("processing.timeout"):
            next(consumer.records(idle_timeout=PATIENCE))

    def test_joins_again_only_when_its_loop_continues(self):
        self.client.topics.update(self.topic, partitions=2)
        self.produce(range(2))
        stuck = self.member(processing_timeout=1)
        with self.warns("processing.timeout"):
            next(stuck.records(idle_timeout=PATIENCE))
        events = []
        other = self.member(events=events)

        self.assertEqual(sorted(take(other, 2)), [0, 1])
        self.assertEqual(events, [("assigned", [0, 1])])
        until(lambda: self.turn(stuck, other) or len(events) == 2)

    # https://github.com/dpkp/kafka-python/issues/2011: after a pause, the consumer skips what it had fetched ahead.
    def test_skips_nothing_in_a_pause(self):
        self.produce(range(20))
        consumer = self.member()
        for record in consumer.records(limit=5, idle_timeout=PATIENCE):
            if record.offset == 4:
                consumer.pause([(self.topic, 0)])
        self.assertEqual(self.turn(consumer), [])
        until(lambda: consumer.lag() == {(self.topic, 0): 15})

        consumer.resume()

        self.assertEqual(take(consumer, 15), [*range(5, 20)])

    def test_seeks_in_the_loop_after_a_break_and_in_a_callback(self):
        self.produce(range(10))
        consumer, seen = self.member(on_assigned=lambda _: consumer.seek(7)), []
        for record in consumer.records(limit=4, idle_timeout=PATIENCE):
            seen.append(record.offset)
            if record.offset == 8:
                consumer.seek(2, self.topic, 0)
        self.assertEqual(seen, [7, 8, 2, 3])

        next(consumer.records(idle_timeout=PATIENCE))
        consumer.seek("earliest")
        self.assertEqual(take(consumer, 1), [0])

        consumer.seek(99)
        with self.fails("OFFSET_OUT_OF_RANGE"):
            take(consumer, 1)
        self.assertEqual(take(consumer, 1), [1])

    def test_commits_a_seek_just_before_the_close(self):
        self.produce(range(3))
        consumer = self.member()
        take(consumer, 3)
        consumer.seek(1)
        consumer.close()

        self.assertEqual(take(self.member(), 1), [1])
