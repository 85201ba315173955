"""Uses a node as programs with kafka-python do. Fails if a result is not as with Kafka.

    python3 kafka_python.py HOST:PORT
"""

import sys
import time

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType
from kafka.errors import TopicAlreadyExistsError

TOPIC = "from-python"
GROUP = "python"
ADDRESS = sys.argv[1]


def administrate(admin):
    admin.create_topics({TOPIC: {"num_partitions": 2, "replication_factor": 1}})
    try:
        admin.create_topics({TOPIC: {"num_partitions": 2, "replication_factor": 1}})
        raise AssertionError("the topic exists")
    except TopicAlreadyExistsError:
        pass
    admin.create_partitions({TOPIC: 3})
    assert TOPIC in admin.list_topics()
    [described] = admin.describe_topics([TOPIC])
    assert len(described["partitions"]) == 3, described
    cluster = admin.describe_cluster()
    assert cluster["controller_id"] in [broker["broker_id"] for broker in cluster["brokers"]], cluster
    admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, TOPIC, {"retention.ms": "86400000"})])
    settings = admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, TOPIC)])["topic"][TOPIC]
    assert settings["retention.ms"]["value"] == "86400000", settings


def produce():
    for compression in (None, "gzip"):
        producer = KafkaProducer(bootstrap_servers=ADDRESS, acks="all", compression_type=compression)
        sent = [
            producer.send(TOPIC, key=b"key-%d" % i, value=b"value-%d" % i, headers=[("number", b"%d" % i)])
            for i in range(10)
        ]
        for one in sent:
            assert one.get(timeout=60).offset >= 0
        producer.close()


def consume(expected):
    consumer = KafkaConsumer(
        TOPIC, bootstrap_servers=ADDRESS, group_id=GROUP, auto_offset_reset="earliest", enable_auto_commit=False
    )
    records = []
    while len(records) < expected:
        for some in consumer.poll(timeout_ms=1000).values():
            records.extend(some)
    for record in records:
        assert b"value-" + dict(record.headers)["number"] == record.value, record
    consumer.commit()
    partitions = [TopicPartition(TOPIC, partition) for partition in range(3)]
    ends = consumer.end_offsets(partitions)
    assert sum(ends.values()) == expected, ends
    assert sum(consumer.beginning_offsets(partitions).values()) == 0
    found = consumer.offsets_for_times({partition: 1 for partition in partitions})
    assert all(one is None or one.offset == 0 for one in found.values()), found
    assert {partition: consumer.committed(partition) for partition in ends} == ends
    consumer.close()


def administrate_group(admin):
    assert GROUP in [group["group_id"] for group in admin.list_groups()]
    described = admin.describe_groups([GROUP])[GROUP]
    assert described["group_state"] == "Empty", described
    admin.delete_groups([GROUP])
    admin.delete_topics([TOPIC])
    while TOPIC in admin.list_topics():  # another node can learn of it a moment later
        time.sleep(0.1)


def main():
    admin = KafkaAdminClient(bootstrap_servers=ADDRESS)
    administrate(admin)
    produce()
    consume(20)
    administrate_group(admin)
    admin.close()
    print("passed")


if __name__ == "__main__":
    main()
