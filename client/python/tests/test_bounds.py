"""Timeouts, and the limits of memory."""

import time
import tracemalloc
from contextlib import suppress

from support import PATIENCE, WithTopic, numbers

from holdfast_client import HoldfastError

MIB = 1 << 20


class BoundsTest(WithTopic):
    def measure(self):
        tracemalloc.start()
        self.addCleanup(tracemalloc.stop)
        return lambda: tracemalloc.get_traced_memory()[1]

    def test_stays_usable_after_each_timeout(self):
        relay = self.relay()
        client = self.connect(relay.address)
        relay.kill()
        producer = client.producer(self.topic, buffer_bytes=1)
        receipt = producer.send("0")
        for outcome, wait in [
            ("NOT_APPLIED", lambda timeout: producer.send("9", timeout=timeout)),
            ("UNKNOWN", receipt.result),
            ("UNKNOWN", producer.flush),
        ]:
            with self.fails("DEADLINE_EXPIRED", outcome):
                wait(0.02)
        relay.is_down = False
        producer.flush(PATIENCE)

        job = next(self.enterContext(client.worker(self.topic, "w")).jobs(idle_timeout=PATIENCE))
        relay.kill()
        with self.fails("DEADLINE_EXPIRED", "UNKNOWN"):
            job.accept(timeout=0.02)
        relay.is_down = False
        job.accept()
        self.assertEqual(numbers(self.stored()), [0])

    def test_holds_little_while_the_cluster_is_down(self):
        relay = self.relay()
        relay.kill()
        client, peak = self.connect(relay.address), self.measure()
        producer = client.producer(self.topic, buffer_bytes=4 * MIB)

        for _ in range(50):
            with suppress(HoldfastError):
                producer.send(bytes(MIB), timeout=0)
            with suppress(HoldfastError):
                client.publish(self.topic, bytes(MIB), timeout=0.001)

        self.assertLess(peak(), 20 * MIB)
        with self.warns("4 records .* may be lost"), self.fails("DEADLINE_EXPIRED", "UNKNOWN"):
            producer.close(timeout=0)

    def test_holds_little_with_a_slow_handler(self):
        self.client.topics.update(self.topic, subjects=self.topic)
        with self.client.producer(self.topic) as producer:
            for _ in range(200):
                producer.send(bytes(MIB // 4), subject=self.topic)
        peak = self.measure()

        for open_it in (
            lambda: self.client.reader(self.topic),
            lambda: self.client.consumer(self.topic, self.group, window_records=10_000),
            lambda: self.client.subscribe(self.topic, start="earliest"),
            lambda: self.client.worker(self.topic, "w"),
        ):
            with open_it() as source:
                next(iter(source))
                time.sleep(0.3)  # the handler
            del source
            self.assertLess(peak(), 30 * MIB)
