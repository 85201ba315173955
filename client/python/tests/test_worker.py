import time
from concurrent.futures import ThreadPoolExecutor

from support import PATIENCE, WithTopic, until

from holdfast_client import Reject, Retry


def next_job(worker):
    return next(worker.jobs(idle_timeout=PATIENCE))


class WorkerTest(WithTopic):
    def worker(self, client=None, **options):
        return (client or self.client).worker(self.topic, self.group, create={"retry_delay": 0.01}, **options)

    def test_settles_in_each_way(self):
        self.produce([7])
        with self.worker() as worker:
            next_job(worker).release()
            next_job(worker).retry("busy", delay=0)
            with self.assertRaises(KeyError), next_job(worker):
                raise KeyError
            with next_job(worker) as job:
                job.reject("bad")
            with self.fails("LEASE_LOST"):
                job.accept()

        self.assertEqual((job.delivery_count, job.failure_count), (4, 2))
        self.topic = f"{self.topic}.{self.group}.dlq"
        until(lambda: self.client.topics.list(self.topic) and self.stored())
        self.assertEqual(self.stored()[0].value, b"7")

    def test_fails_the_job_in_hand_and_releases_the_others(self):
        self.produce(range(3))
        with self.assertRaises(KeyError), self.worker(prefetch=3, lease=3600) as worker:
            next_job(worker).accept()
            next_job(worker)
            raise KeyError

        jobs = self.worker().jobs(limit=2, idle_timeout=PATIENCE)
        self.assertEqual({job.record.value: job.failure_count for job in jobs}, {b"1": 1, b"2": 0})

    def test_keeps_a_lease_alive_through_a_broken_connection(self):
        self.produce([0])
        for lease in 1, 4, 16:  # a busy machine can miss a short lease
            relay, self.group = self.relay(), f"lease-{lease}"
            job = next_job(self.worker(self.connect(relay.address), lease=lease))
            rival = self.worker()
            taken = list(rival.jobs(limit=1, idle_timeout=lease))
            relay.cut()
            if not taken + list(rival.jobs(limit=1, idle_timeout=2 * lease)):
                return job.release()
        self.fail("another worker got the job")

    def test_reports_a_lost_lease(self):
        self.produce([0])
        relay = self.relay()
        job = next_job(self.worker(self.connect(relay.address), lease=1))
        relay.kill()
        next_job(self.worker())
        relay.is_down = False

        with self.fails("LEASE_LOST"):
            job.reject()

    def test_works_through_a_poll_without_waiting_for_each_accept(self):
        self.produce(range(3))
        relay = self.relay()
        with self.worker(self.connect(relay.address), prefetch=3, lease=3600) as worker:
            relay.kill()
            for job in worker.jobs(limit=2):
                with job:
                    pass
            relay.is_down = False
            next_job(worker).release()

        self.assertEqual(next_job(self.worker()).record.value, b"2")
        self.assertIsNone(job._lease.error)

    def test_serves_several_threads(self):
        self.produce(range(40))
        done = []

        def work(worker):
            for job in worker.jobs(limit=10, idle_timeout=PATIENCE):
                with job:
                    done.append(int(job.record.value))

        with self.worker(prefetch=3) as worker, ThreadPoolExecutor(4) as threads:
            list(threads.map(work, [worker] * 4))
        self.assertEqual(sorted(done), list(range(40)))

    def test_runs_a_handler_whose_failures_concern_only_their_own_jobs(self):
        self.produce(range(4))
        worker, calls = self.enterContext(self.worker()), []

        def handle(job):
            calls.append((int(job.record.value), job.failure_count))
            if len(calls) == 6:
                worker.stop()
            if not job.failure_count and job.record.offset:
                raise [KeyError(), Retry("busy", delay=0), Reject("bad")][job.record.offset - 1]

        with self.warns("KeyError"):
            worker.run(handle, 3, idle_timeout=PATIENCE)

        self.assertEqual(sorted(calls), [(0, 0), (1, 0), (1, 1), (2, 0), (2, 1), (3, 0)])

    def test_releases_the_job_of_another_thread_after_an_exception(self):
        self.produce([0])
        with self.assertRaises(KeyError), self.worker() as worker, ThreadPoolExecutor(1) as threads:
            threads.submit(next_job, worker).result()
            raise KeyError

        self.assertEqual(next_job(self.enterContext(self.worker())).failure_count, 0)

    def test_gives_prefetched_jobs_to_an_idle_worker(self):
        self.produce(range(300))
        with self.worker(lease=3600) as busy, self.worker() as idle:
            done = 0
            for job in busy.jobs(idle_timeout=PATIENCE):
                job.close()
                if (done := done + 1) > 20 and busy._inbox:
                    break
            for job in idle.jobs(limit=300 - done, idle_timeout=PATIENCE):
                job.close()
                done += 1

        self.assertEqual(done, 300)

    def test_begins_no_job_whose_lease_has_ended(self):
        self.produce(range(2))
        relay = self.relay()
        with self.worker(self.connect(relay.address), prefetch=2, lease=0.5) as worker:
            relay.kill()
            time.sleep(0.5)
            self.assertEqual(list(worker.jobs(idle_timeout=0)), [])
            relay.is_down = False
