"""Produces and consumes with librdkafka's own OIDC login, for TokenLoginsIT: librdkafka.py SERVERS TOKEN_URL SECONDS"""

import sys
import time

import confluent_kafka

servers, token_url, seconds = sys.argv[1:]
failures = []


def on_error(error):
    """The test kills a node, so lost connections are expected."""
    if error.code() not in (confluent_kafka.KafkaError._TRANSPORT, confluent_kafka.KafkaError._ALL_BROKERS_DOWN):
        failures.append(error)


settings = {
    "bootstrap.servers": servers,
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "OAUTHBEARER",
    "sasl.oauthbearer.method": "oidc",
    "sasl.oauthbearer.token.endpoint.url": token_url,
    "sasl.oauthbearer.client.id": "kafka",
    "sasl.oauthbearer.client.secret": "not-a-secret",
    "error_cb": on_error,
}
producer = confluent_kafka.Producer(settings)
consumer = confluent_kafka.Consumer({**settings, "group.id": "librdkafka", "auto.offset.reset": "earliest"})
consumer.subscribe(["librdkafka"])
sent, received = 0, set()
end = time.monotonic() + float(seconds)
while time.monotonic() < end or (len(received) < sent and time.monotonic() < end + 120):
    for _ in range(10 if time.monotonic() < end else 0):
        producer.produce("librdkafka", str(sent), str(sent), on_delivery=lambda e, _: e and failures.append(e))
        sent += 1
    producer.poll(0)
    for message in consumer.consume(1000, 0.02):
        if message.error():
            failures.append(message.error())
        else:
            received.add(int(message.value()))
consumer.close()
print(f"librdkafka {confluent_kafka.libversion()[0]}: {sent} records, {len(received)} received, failures: {failures}")
sys.exit(bool(failures) or received != set(range(sent)))
