# For clients that run on this machine, outside of Docker:
#   docker compose -f deploy/compose.yaml -f deploy/compose.host.yaml up -d --wait
# Holdfast's clients connect to 127.0.0.1:7400, and Kafka's to 127.0.0.1:9092. Clients in containers cannot use these addresses.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_KAFKA_PORT: 9092
      HOLDFAST_ADVERTISE_API: 127.0.0.1:7400
      HOLDFAST_ADVERTISE_KAFKA: 127.0.0.1:9092
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:9092:9092"]
  node-2:
    environment:
      HOLDFAST_LISTEN_KAFKA_PORT: 9092
      HOLDFAST_ADVERTISE_API: 127.0.0.1:7410
      HOLDFAST_ADVERTISE_KAFKA: 127.0.0.1:9102
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:9102:9092"]
  node-3:
    environment:
      HOLDFAST_LISTEN_KAFKA_PORT: 9092
      HOLDFAST_ADVERTISE_API: 127.0.0.1:7420
      HOLDFAST_ADVERTISE_KAFKA: 127.0.0.1:9112
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:9112:9092"]
