"""Publishes five messages. A log reader, a queue worker and a subscriber each print all five."""

from holdfast_client import Client

with Client() as client:
    client.topics.create("shop", subjects="orders.>", exist_ok=True)
    with client.subscribe("orders.*.created") as subscriber:
        for number in range(1, 6):
            client.publish("orders.eu.created", str(number))
        for message in subscriber.messages(limit=5):
            print("subscriber:", message.value)
    with client.reader("shop") as log, client.worker("shop", group="billing") as queue:
        for record in log.records(limit=5):
            print("log:", record.value)
        for job in queue.jobs(limit=5):
            with job:
                print("queue:", job.record.value)
