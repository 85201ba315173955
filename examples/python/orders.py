"""Produces ten orders, and reads them as a member of a group. Finds the cluster as the command line does."""

from holdfast_client import Client

with Client() as client:
    client.topics.create("orders", partitions=3, exist_ok=True)

    with client.producer("orders") as producer:
        for number in range(10):
            producer.send(f"order {number}", key=f"customer-{number % 3}")

    with client.consumer("orders", group="billing") as consumer:
        for record in consumer.records(limit=10):
            print((record.key or b"").decode(), (record.value or b"").decode())
