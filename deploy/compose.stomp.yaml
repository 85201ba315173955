# For STOMP clients:
#   docker compose -f deploy/compose.yaml -f deploy/compose.stomp.yaml up -d --wait
# On this machine they connect to 127.0.0.1:61613, 61623 or 61633; in containers, to port 61613 of any node.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_STOMP_PORT: 61613
    ports: ["127.0.0.1:61613:61613"]
  node-2:
    environment:
      HOLDFAST_LISTEN_STOMP_PORT: 61613
    ports: ["127.0.0.1:61623:61613"]
  node-3:
    environment:
      HOLDFAST_LISTEN_STOMP_PORT: 61613
    ports: ["127.0.0.1:61633:61613"]
