# For programs that use RabbitMQ's management API:
#   docker compose -f deploy/compose.yaml -f deploy/compose.rabbitmq-http.yaml up -d --wait
# On this machine they connect to 127.0.0.1:15672, 15682 or 15692; in containers, to port 15672 of any node.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_RABBITMQ_HTTP_PORT: 15672
    ports: ["127.0.0.1:15672:15672"]
  node-2:
    environment:
      HOLDFAST_LISTEN_RABBITMQ_HTTP_PORT: 15672
    ports: ["127.0.0.1:15682:15672"]
  node-3:
    environment:
      HOLDFAST_LISTEN_RABBITMQ_HTTP_PORT: 15672
    ports: ["127.0.0.1:15692:15672"]
