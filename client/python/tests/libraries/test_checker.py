"""The cluster asks a checker only after 6 s, so this test runs once, with one version of Python."""

import asyncio

PATIENCE = 120


def test_decides_what_the_producer_has_left_open(holdfast_node, caplog):
    async def main():
        async def check(question):
            asked.put_nowait(question.message_id)
            return {b"0": "roll_back", b"1": True, b"2": "commit"}[question.value]

        asked = asyncio.Queue()
        async with holdfast_node.async_client(timeout=PATIENCE) as client, client.checker("shop", check):
            await client.topics.create("undecided")
            ids = {(await client.prepare("undecided", "shop", value)).message_id for value in "012"}
            while ids:
                ids.discard(await asked.get())
            async with client.reader("undecided") as reader:
                return (await anext(aiter(reader))).value

    assert asyncio.run(asyncio.wait_for(main(), PATIENCE)) == b"2"
    assert "a checker must return" in caplog.text
