"""Uses transactions with librdkafka, and reads their records with kafka-python too. Fails if a result is not as with Kafka.

    python3 python_transactions.py HOST:PORT
"""

import sys

import kafka
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

TOPIC = "python-transactions"
ADDRESS = sys.argv[1]
PATIENCE = 120


def open_producer():
    producer = Producer({"bootstrap.servers": ADDRESS, "transactional.id": TOPIC, "transaction.timeout.ms": 900000, "log_level": 0})
    producer.list_topics(TOPIC, PATIENCE)
    producer.init_transactions(PATIENCE)
    return producer


def begin(producer, value):
    producer.begin_transaction()
    producer.produce(TOPIC, value, partition=0)
    assert producer.flush(PATIENCE) == 0


def failure_of(call):
    try:
        call(PATIENCE)
    except KafkaException as failure:
        return failure.args[0]
    raise AssertionError("the call has succeeded")


def read_until(consumer, end):
    """Reads until librdkafka says that the partition ends at this offset or later."""
    values = []
    while True:
        message = consumer.poll(PATIENCE)
        if not message.error():
            values.append(message.value())
        else:
            assert message.error().code() == KafkaError._PARTITION_EOF, message.error()
            if message.offset() >= end:
                return values


def read_with_kafka_python():
    partition = kafka.TopicPartition(TOPIC, 0)
    consumer = kafka.KafkaConsumer(bootstrap_servers=ADDRESS, auto_offset_reset="earliest")
    consumer.assign([partition])
    values = []
    while consumer.position(partition) < consumer.end_offsets([partition])[partition]:
        values += [record.value for record in consumer.poll(100).get(partition, [])]
    consumer.close()
    return values


def main():
    consumer = Consumer({"bootstrap.servers": ADDRESS, "group.id": TOPIC, "enable.auto.commit": False, "auto.offset.reset": "earliest",
                         "enable.partition.eof": True, "fetch.wait.max.ms": 100})
    earlier = open_producer()
    begin(earlier, b"fenced")
    producer = open_producer()
    assert failure_of(earlier.commit_transaction).code() == KafkaError._FENCED

    consumer.subscribe([TOPIC])
    begin(producer, b"a")
    producer.commit_transaction(PATIENCE)
    assert read_until(consumer, 2) == [b"a"]

    begin(producer, b"b")
    producer.send_offsets_to_transaction([TopicPartition(TOPIC, 0, 2)], consumer.consumer_group_metadata(), PATIENCE)
    producer.commit_transaction(PATIENCE)
    assert read_until(consumer, 3) == [b"b"]
    assert consumer.committed([TopicPartition(TOPIC, 0)], PATIENCE)[0].offset == 2

    # After ten batches without records, librdkafka would report a record that is too large.
    for end in range(4, 16):
        begin(producer, b"aborted")
        producer.abort_transaction(PATIENCE)
        assert read_until(consumer, end) == []
    consumer.close()
    assert read_with_kafka_python() == [b"a", b"b"]


main()
print("passed")
