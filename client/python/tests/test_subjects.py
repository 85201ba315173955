import threading
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

from support import PATIENCE, WithTopic, numbers, until

from holdfast_client import Missed


def take(subscription, count):
    return numbers(subscription.messages(limit=count, idle_timeout=PATIENCE))


class SubjectsTest(WithTopic):
    def setUp(self):
        super().setUp()
        self.all, self.one, self.homeless = f"{self.topic}.>", f"{self.topic}.a", f"live-{self.topic}"
        self.client.topics.update(self.topic, subjects=self.all)

    def test_delivers_stored_and_live_messages(self):
        with self.client.subscribe([self.all, self.homeless]) as subscription:
            stored = self.client.publish(self.one, "0", key="k", headers={"a": "b"})
            message = next(subscription.messages(idle_timeout=PATIENCE))
            live = self.client.publish(self.homeless, "1")
            self.assertEqual(take(subscription, 1), [1])

        self.assertEqual((stored[:3], live.topic), ((self.topic, 0, 0), None))
        self.assertEqual((message.subject, message.key, message.offset), (self.one, b"k", 0))
        self.assertIn(("a", b"b"), message.headers)

    def test_continues_after_the_last_message_that_the_loop_has_got(self):
        for number in range(4):
            self.client.publish(self.one, str(number))
        with self.client.subscribe(self.all, start="earliest") as first:
            until(lambda: len(first._inbox) == 4)
            before = first.position
            self.assertEqual(take(first, 2), [0, 1])

        for after, expected in (before, [0, 1]), (first.position, [2, 3]):
            with self.client.subscribe(self.all, start="earliest", after=after) as second:
                self.assertEqual(take(second, 2), expected)
        with self.client.subscribe(self.all, last_values=True) as latest:
            self.assertEqual(take(latest, 1), [3])

    def test_continues_without_a_gap_and_reports_the_reconnect(self):
        relay, missed = self.relay(), []
        with self.connect(relay.address).subscribe(self.all, on_missed=missed.append) as subscription:
            for number in range(2):
                relay.kill()
                self.client.publish(self.one, str(number))
                relay.is_down = False
                self.assertEqual(take(subscription, 1), [number])

        self.assertEqual(set(missed), {Missed("reconnected", None)})

    def test_fails_only_the_publish_that_is_wrong(self):
        def publish(number):
            if number % 10:
                return self.client.publish(self.one, str(number))
            with self.fails("INVALID_REQUEST"):
                self.client.publish("no wildcard.*", "x")

        with ThreadPoolExecutor(10) as threads:
            list(threads.map(publish, range(50)))
        self.assertEqual(len(self.stored()), 45)

    def test_repeats_no_publish_that_has_timed_out_or_is_in_doubt(self):
        relay = self.relay()
        client = self.connect(relay.address)
        relay.kill()
        with self.fails("DEADLINE_EXPIRED"):
            client.publish(self.one, "9", timeout=0.1)
        relay.is_down = False
        client.publish(self.one, "0")

        with patch("holdfast_client._publisher.IDLE_SECONDS", 3600), ThreadPoolExecutor(1) as threads:
            relay.mute()
            in_doubt = threads.submit(client.publish, self.one, "1")
            until(lambda: len(self.stored()) == 2)
            relay.cut()
            with self.fails("UNAVAILABLE", "UNKNOWN"):
                in_doubt.result()
        client.publish(self.one, "2")
        self.assertEqual(numbers(self.stored()), [0, 1, 2])

    def test_answers_requests(self):
        def answer():
            for message in requests:
                if message.value != b"ignore":
                    message.reply(message.value * 2)

        with self.fails("NO_RESPONDERS"):
            self.client.request(self.homeless, "1")
        with self.client.subscribe(self.homeless, group="g") as requests, ThreadPoolExecutor(5) as threads:
            threading.Thread(target=answer).start()
            replies = threads.map(lambda text: self.client.request(self.homeless, text, timeout=PATIENCE), "12345")
            self.assertEqual(numbers(replies), [11, 22, 33, 44, 55])
            with self.assertRaisesRegex(Exception, "DEADLINE_EXPIRED"):
                self.client.request(self.homeless, "ignore", timeout=0.1)

    def test_delays_and_cancels(self):
        scheduled = self.client.publish(self.one, "9", delay=3600)
        self.client.cancel_scheduled(self.topic, scheduled.schedule_id)
        with self.fails("SCHEDULE_NOT_FOUND"):
            self.client.cancel_scheduled(self.topic, scheduled.schedule_id)
        self.assertEqual(self.stored(), [])
