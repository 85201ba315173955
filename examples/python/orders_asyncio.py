"""Produces ten orders, and processes them in three tasks that share a worker of a queue group."""

import asyncio

from holdfast_client import AsyncClient, AsyncWorker


async def ship(worker: AsyncWorker, shipped: list[str]) -> None:
    async for job in worker:
        async with job:
            await asyncio.sleep(0.1)  # the work
            shipped.append((job.record.value or b"").decode())
        if len(shipped) >= 10:
            worker.stop()


async def main() -> None:
    async with AsyncClient() as client:
        await client.topics.create("orders", partitions=3, exist_ok=True)

        async with client.producer("orders") as producer:
            for number in range(10):
                await producer.send(f"order {number}", key=f"customer-{number % 3}")

        shipped: list[str] = []
        async with client.worker("orders", group="shipping") as worker:
            await asyncio.gather(*(ship(worker, shipped) for _ in range(3)))
        print(*shipped, sep="\n")


asyncio.run(main())
