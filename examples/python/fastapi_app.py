"""Publishes each POST to /orders, and ships the orders in four tasks.

uvicorn fastapi_app:app
"""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from fastapi import FastAPI, Request

from holdfast_client import AsyncClient, AsyncJob

client = AsyncClient()


async def ship(job: AsyncJob) -> None:
    print(f"shipped {job.record.value!r}", flush=True)


@asynccontextmanager
async def lifespan(app: object) -> AsyncIterator[None]:
    async with client:
        await client.topics.create("web-orders", subjects="web.orders", exist_ok=True)
        async with client.worker("web-orders", group="shipping") as worker:
            shipping = asyncio.create_task(worker.run(ship, concurrency=4))
            yield  # until SIGTERM
            worker.stop()
            await shipping


app = FastAPI(lifespan=lifespan)


@app.post("/orders")
async def order(request: Request) -> dict[str, int | None]:
    return {"offset": (await client.publish("web.orders", await request.body())).offset}
