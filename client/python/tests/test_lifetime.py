"""Forks, gevent, signals, the exit of a program, and objects that it drops."""

import gc
import signal
import threading
import warnings

from support import PATIENCE, WithTopic, numbers, take, until


class LifetimeTest(WithTopic):
    # https://github.com/dpkp/kafka-python/issues/1098: a global producer hangs in the forked workers of Celery.
    def test_works_in_forked_children_and_leaves_the_parent_alone(self):
        output, errors = self.run_program("""
            import multiprocessing, os, sys
            client = Client()
            producer, consumer = client.producer(TOPIC), client.consumer(TOPIC, TOPIC)
            producer.send("0").result()
            records = iter(consumer)
            print(next(records).value.decode())

            child = multiprocessing.get_context("fork").Process(target=producer.send, args=["1"])
            child.start()
            child.join()
            if os.fork() == 0:
                with Client() as own, own.reader(TOPIC, stop_at_end=True) as reader:
                    producer.send(str(len(list(reader)))).result()
                try:
                    next(records)
                except Exception as error:
                    print("fork" in str(error))
                client.close()
                sys.exit()
            print(os.wait()[1], next(records).value.decode(), next(records).value.decode())
            client.close()
        """)

        self.assertEqual(output.split(), ["0", "True", "0", "1", "2"], errors)
        self.assertNotIn("trying again", errors)

    def test_works_under_gevent_also_through_a_fork(self):
        output, errors = self.run_program("""
            from gevent import monkey; monkey.patch_all()
            # then the imports
            import gevent, os
            with Client() as client, client.producer(TOPIC) as producer, client.consumer(TOPIC, TOPIC) as consumer:
                waiting = gevent.spawn(lambda: [record.value for record in consumer.records(limit=1)])
                gevent.spawn_later(0.05, producer.send, "0")
                print(waiting.get())
                if os.fork() == 0:
                    producer.send("1").result()
                    os._exit(0)
                print([record.value for record in consumer.records(limit=1)])
                with client.worker(TOPIC, "w") as worker:
                    worker.run(lambda job: job.record.offset and worker.stop(), 2)
        """)

        self.assertEqual((output.split(), errors), (["[b'0']", "[b'1']"], ""), errors)

    # https://github.com/dpkp/kafka-python/issues/524: a script ends without a flush, and its records are gone.
    def test_flushes_and_commits_at_the_exit(self):
        self.produce([0])
        _, errors = self.run_program("""
            consumer = Client().consumer(TOPIC, TOPIC)
            list(consumer.records(limit=1))
            Client().producer("absent").send("x")
            for number in range(1, 100):
                (producer := globals().get("producer") or Client().producer(TOPIC)).send(str(number))
        """)

        self.assertIn("TOPIC_NOT_FOUND", errors)
        self.assertEqual(take(self.enterContext(self.client.consumer(self.topic, self.group)), 99), [*range(1, 100)])

    def test_ends_after_one_interrupt_while_the_cluster_is_down(self):
        relay = self.relay()
        relay.kill()
        source = """
            import signal
            signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell ignores it for background jobs
            with Client() as client, client.producer(TOPIC, delivery_timeout=3600) as producer:
                producer.send("0").result()
        """
        process = self.start(source, HOLDFAST_ADDRESS=relay.address)
        while "trying again" not in (line := process.stderr.readline()):
            self.assertTrue(line)

        process.send_signal(signal.SIGINT)

        self.assertRegex(process.communicate(timeout=PATIENCE)[1], "(?s)1 records .* may be lost.*KeyboardInterrupt")

    # https://github.com/dpkp/kafka-python/issues/2086: a close in a signal handler hangs while no records arrive.
    def test_closes_in_a_signal_handler(self):
        self.run_program("""
            import signal
            with Client() as client, client.consumer(TOPIC, TOPIC) as consumer:
                signal.signal(signal.SIGALRM, lambda *_: consumer.close())
                records = consumer.records()
                signal.setitimer(signal.ITIMER_REAL, 0.2)
                try:
                    list(records)
                except Exception as error:
                    assert error.reason == "CLOSED"
        """)

    # https://github.com/dpkp/kafka-python/issues/323: the threads of dropped producers never end.
    def test_frees_what_the_program_drops(self):
        before = set(threading.enumerate())
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            self.client.producer(self.topic).send("0")
            self.assertEqual(take(self.client.consumer(self.topic, self.group), 1), [0])
            next(iter(self.client.worker(self.topic, "w", lease=3600)))
            self.client.reader(self.topic)
            self.client.subscribe(self.topic)
            gc.collect()

        self.assertEqual(sum("close each" in str(one.message) for one in caught), 4)
        until(lambda: not [one for one in set(threading.enumerate()) - before if one.name.startswith("holdfast")])
        with self.client.worker(self.topic, "w") as worker:
            self.assertEqual(numbers(job.record for job in worker.jobs(limit=1, idle_timeout=PATIENCE)), [0])

    def test_refuses_a_loop_over_a_closed_object_and_two_loops_at_once(self):
        self.produce(range(2))
        with self.client.reader(self.topic) as reader:
            first, second = iter(reader), iter(reader)
            self.assertEqual(next(first), next(second))
            self.assertRaisesRegex(RuntimeError, "one loop at a time", next, first)
        with self.client.worker(self.topic, "w") as worker, self.client.subscribe(self.topic) as subscription:
            pass
        for closed in reader, worker, subscription:
            with self.fails("CLOSED"):
                list(closed)
