# For the clients of RabbitMQ:
#   docker compose -f deploy/compose.yaml -f deploy/compose.amqp.yaml up -d --wait
# On this machine they connect to 127.0.0.1:5672, 5682 or 5692; in containers, to port 5672 of any node.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_AMQP_PORT: 5672
    ports: ["127.0.0.1:5672:5672"]
  node-2:
    environment:
      HOLDFAST_LISTEN_AMQP_PORT: 5672
    ports: ["127.0.0.1:5682:5672"]
  node-3:
    environment:
      HOLDFAST_LISTEN_AMQP_PORT: 5672
    ports: ["127.0.0.1:5692:5672"]
