import asyncio
import unittest

from support import PATIENCE, WithTopic, numbers, take

from holdfast_client import AsyncClient


class AsyncioTest(WithTopic, unittest.IsolatedAsyncioTestCase):
    async def test_waits_for_room_without_blocking_the_loop(self):
        relay = self.relay()
        relay.kill()
        async with AsyncClient(relay.address) as client, client.producer(self.topic, buffer_bytes=1) as producer:
            first = await producer.send("0")
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(producer.send("99"), 0.05)
            relay.is_down = False
            results = await asyncio.gather(first, await producer.send("1"))

        self.assertEqual([stored.offset for stored in results], [0, 1])
        self.assertEqual(numbers(self.stored()), [0, 1])

    async def test_a_cancelled_task_finishes_neither_its_record_nor_its_job(self):
        self.produce([0])

        async def process():
            async with client.consumer(self.topic, self.group) as consumer, client.worker(self.topic, "w") as worker:
                async for _ in consumer:
                    async with await anext(aiter(worker)):
                        asyncio.current_task().cancel()
                        await asyncio.sleep(PATIENCE)

        async with AsyncClient(timeout=PATIENCE) as client:
            with self.assertRaises(asyncio.CancelledError):
                await asyncio.create_task(process())

            batch = await anext(client.consumer(self.topic, self.group).batches(idle_timeout=PATIENCE))
            job = await anext(client.worker(self.topic, "w").jobs(idle_timeout=PATIENCE))
            await job.accept()
        self.assertEqual((numbers(batch), job.delivery_count, job.failure_count), ([0], 2, 0))

    # https://github.com/nats-io/nats.py/pull/804: a cancelled wait for the next message drops that message.
    async def test_continues_each_loop_after_a_timeout(self):
        self.client.topics.update(self.topic, subjects=self.topic)
        async with AsyncClient(timeout=PATIENCE) as client:
            sources = [
                client.reader(self.topic),
                client.consumer(self.topic, self.group),
                client.worker(self.topic, "w"),
            ]
            loops = [aiter(source) for source in [*sources, await client.subscribe(self.topic)]]
            for loop in loops:
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(anext(loop), 0.02)

            await client.publish(self.topic, "0")

            items = [await asyncio.wait_for(anext(loop), PATIENCE) for loop in loops]
            self.assertEqual(numbers(getattr(item, "record", item) for item in items), [0] * 4)

    async def test_a_timeout_ends_the_block_of_a_producer_while_the_cluster_is_down(self):
        relay = self.relay()
        relay.kill()

        async def produce():
            async with AsyncClient(relay.address) as client, client.producer(self.topic, delivery_timeout=3600) as out:
                await (await out.send("0"))

        with self.warns("may be lost"), self.assertRaises(asyncio.TimeoutError):
            await asyncio.wait_for(produce(), 0.1)

    async def test_keeps_the_order_of_concurrent_publishes(self):
        self.client.topics.update(self.topic, subjects=self.topic)
        async with AsyncClient(timeout=PATIENCE) as client:
            await asyncio.gather(*(client.publish(self.topic, str(number)) for number in range(200)))

        self.assertEqual(numbers(self.stored()), [*range(200)])

    async def test_awaits_handlers_and_releases_their_jobs_after_a_cancellation(self):
        self.produce(range(2))
        begun, assigned = [], []

        async def handle(job):
            begun.append(job)
            if len(begun) == 2:
                running.cancel()
            await asyncio.sleep(PATIENCE)

        async def copy(records, transaction):
            await asyncio.sleep(0)
            transaction.send(self.topic, "2")
            consumer.stop()

        async def note(partitions):
            assigned.extend(partitions)

        async with AsyncClient(timeout=PATIENCE) as client, client.worker(self.topic, "w") as worker:
            with self.assertRaises(asyncio.CancelledError):
                await (running := asyncio.create_task(worker.run(handle, 2)))
            self.assertEqual([job.failure_count async for job in worker.jobs(limit=2, idle_timeout=PATIENCE)], [0, 0])

            async with client.consumer(self.topic, self.group, on_assigned=note) as consumer:
                await client.transactions(self.topic).process(consumer, copy)
        self.assertEqual(
            (assigned, take(self.enterContext(self.client.reader(self.topic)), 3)), ([(self.topic, 0)], [0, 1, 2])
        )
