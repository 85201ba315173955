"""An input is acknowledged only after the sends of its handler are stored."""

import asyncio
import signal
import threading
import traceback

from support import PATIENCE, WithTopic, numbers, take, until

from holdfast_client import AsyncClient, HoldfastError

TOO_LARGE = bytes(2 << 20)


class ResultsTest(WithTopic):
    def setUp(self):
        super().setUp()
        self.results = f"{self.topic}-results"
        self.client.topics.create(self.results)
        self.producer = self.client.producer(self.results)

    def limit_results(self, bytes_per_second):
        self.client.topics.update(self.results, publish_bytes_per_second=bytes_per_second)

    def hold_results(self):
        """Uses up the rate of the topic. The node applies a new rate a moment later."""
        self.producer.send("first").result()
        self.limit_results(1)
        probe, results = self.client.producer(self.results, delivery_timeout=0.5), []

        def is_refused():
            probe.send(bytes(10_000), on_done=results.append)
            probe.flush()
            return "byte rate" in str(results[-1])

        until(is_refused)
        self.addCleanup(self.limit_results, 0)

    def next_input(self):
        with self.client.consumer(self.topic, self.group) as consumer:
            return take(consumer, 1)[0]

    def worker(self, **options):
        return self.client.worker(self.topic, self.group, create={"retry_delay": 0.01}, **options)

    def test_consumer_goes_on_and_commits_when_the_results_are_stored(self):
        self.produce(range(4))
        self.hold_results()
        with self.client.consumer(self.topic, self.group) as consumer:
            for record in consumer.records(limit=4):
                if record.offset == 2:
                    self.producer.send("result")
            until(lambda: sum(consumer.lag().values()) <= 2)
            self.assertEqual(sum(consumer.lag().values()), 2)

            self.limit_results(0)
            until(lambda: sum(consumer.lag().values()) == 0)

    def test_consumer_raises_an_unseen_failure_and_commits_only_the_earlier_records(self):
        self.produce(range(5))
        with self.fails("RECORD_TOO_LARGE"), self.client.consumer(self.topic, self.group) as consumer:
            for record in consumer.records(idle_timeout=PATIENCE):
                self.producer.send(TOO_LARGE if record.offset == 2 else "result")

        self.assertEqual(self.next_input(), 2)

    def test_consumer_commits_a_record_whose_failure_it_has_seen_in_time(self):
        self.produce(range(5))
        with self.fails("RECORD_TOO_LARGE"), self.client.consumer(self.topic, self.group) as consumer:
            for record in consumer.records(limit=4):
                receipt = self.producer.send(TOO_LARGE, on_done=id if record.offset == 0 else None)
                if record.offset in (1, 2):
                    with self.fails("RECORD_TOO_LARGE"):
                        receipt.result() if record.offset == 1 else self.producer.flush()

        self.assertEqual(self.next_input(), 3)

    def test_transaction_does_not_commit_an_input_whose_other_send_has_failed(self):
        self.produce([0])
        with self.client.consumer(self.topic, self.group) as consumer, self.fails("RECORD_TOO_LARGE"):
            self.client.transactions(self.topic).process(
                consumer, lambda *_: (self.producer.send(TOO_LARGE), consumer.stop())
            )

        self.assertEqual(self.next_input(), 0)

    def test_worker_retries_only_the_job_whose_send_has_failed(self):
        self.produce(range(2))
        both, deliveries = threading.Barrier(2, timeout=PATIENCE), []

        def handle(job):
            deliveries.append((job.record.offset, job.failure_count))
            if job.failure_count:
                return worker.stop()
            both.wait()
            receipt = self.producer.send(TOO_LARGE if job.record.offset else "result")
            until(receipt.done)
            both.wait()
            return job.record.offset or self.producer.flush()

        with self.worker() as worker:
            worker.run(handle, 2, idle_timeout=PATIENCE)

        self.assertEqual(sorted(deliveries), [(0, 0), (1, 0), (1, 1)])
        self.assertEqual(list(self.worker().jobs(idle_timeout=0.2)), [])

    def test_accept_waits_for_the_results_and_raises_their_failure(self):
        self.produce([0])
        self.hold_results()
        jobs = self.worker().jobs(idle_timeout=PATIENCE)
        job = next(jobs)
        self.producer.send("result")
        with self.fails("DEADLINE_EXPIRED", "UNKNOWN"):
            job.accept(timeout=0.3)
        self.limit_results(0)
        job.accept()

        self.produce([1])
        job = next(jobs)
        self.producer.send(TOO_LARGE)
        with self.fails("RECORD_TOO_LARGE"):
            job.accept()
        self.assertEqual(next(jobs).failure_count, 1)

    def test_reply_fails_after_an_unseen_failure(self):
        with self.client.subscribe(self.topic) as requests:
            self.client.publish(self.topic, "question", reply_to="inbox")
            request = next(iter(requests))
            self.producer.send(TOO_LARGE)
            with self.fails("RECORD_TOO_LARGE"):
                request.reply("done")

    def test_asyncio_worker_retries_the_job(self):
        self.produce([0])

        async def work():
            async def handle(job):
                await producer.send("result" if job.failure_count else TOO_LARGE)
                if job.failure_count:
                    worker.stop()

            async with AsyncClient(timeout=PATIENCE) as client:
                producer = client.producer(self.results)
                worker = client.worker(self.topic, self.group, create={"retry_delay": 0.01})
                await worker.run(handle, idle_timeout=PATIENCE)

        asyncio.run(work())

        self.topic = self.results
        self.assertEqual([record.value for record in self.stored()], [b"result"])

    def test_callback_can_flush_and_close_its_producer(self):
        later = []

        def finish(_):
            later.append(self.producer.send("later"))
            self.producer.close()
            later.append(later[0].done())

        self.producer.send("first", on_done=finish)

        until(lambda: len(later) == 2)
        self.assertIs(later[1], True)

    def test_close_reports_the_failures_of_all_dropped_producers(self):
        for topic in "absent", "missing":
            with self.warns(f"for {topic} have failed"):
                self.client.producer(topic).send("x")

        with self.assertRaises(HoldfastError) as caught:
            self.client.close()

        self.assertRegex("".join(traceback.format_exception(caught.exception)), "(?s)for absent.*(for missing|1 more)")


class LastFlushTest(WithTopic):
    def test_flushes_at_sigterm_and_ends_by_the_signal(self):
        for head in "", "from gevent import monkey; monkey.patch_all()":
            process = self.start(f"""
                {head}
                # then the imports
                import os, signal, time
                producer = Client().producer(TOPIC)
                for number in range(100):
                    producer.send(str(number))
                os.kill(os.getpid(), signal.SIGTERM)
                time.sleep({PATIENCE})
            """)
            self.assertEqual(process.wait(PATIENCE), -signal.SIGTERM)

        self.assertEqual(numbers(self.stored()), [*range(100)] * 2)

    def test_leaves_the_signal_handler_of_the_program_alone(self):
        output, _ = self.run_program("""
            import os, signal
            signal.signal(signal.SIGTERM, lambda *_: print("own"))
            # then the imports
            Client().producer(TOPIC).send("0").result()
            signal.raise_signal(signal.SIGTERM)
        """)

        self.assertEqual(output, "own\n")

    def test_flushes_when_a_forked_worker_exits(self):
        self.run_program("""
            import multiprocessing, os
            producer = Client().producer(TOPIC)
            if os.fork() == 0:
                producer.send("0")
                os._exit(0)
            os.wait()

            def send(value):
                producer.send(value)

            with multiprocessing.get_context("fork").Pool(1) as pool:
                pool.apply(send, ["1"])
        """)

        self.assertEqual(numbers(self.stored()), [0, 1])

    def test_flushes_after_a_task_of_celery(self):
        self.run_program("""
            import celery, os

            @celery.Celery().task
            def send():
                Client().producer(TOPIC).send("0")

            send.apply(throw=True)
            os._exit(0)
        """)

        self.assertEqual(numbers(self.stored()), [0])
