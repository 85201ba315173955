import asyncio
import unittest

from support import PATIENCE, WithTopic, numbers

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
