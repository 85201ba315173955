# For NATS clients that run on this machine, outside of Docker:
#   docker compose -f deploy/compose.yaml -f deploy/compose.nats.yaml up -d --wait
# They connect to 127.0.0.1:4222, and learn of the other nodes. Clients in containers cannot use these addresses.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_NATS_PORT: 4222
      HOLDFAST_ADVERTISE_NATS: 127.0.0.1:4222
    ports: ["127.0.0.1:4222:4222"]
  node-2:
    environment:
      HOLDFAST_LISTEN_NATS_PORT: 4222
      HOLDFAST_ADVERTISE_NATS: 127.0.0.1:4232
    ports: ["127.0.0.1:4232:4222"]
  node-3:
    environment:
      HOLDFAST_LISTEN_NATS_PORT: 4222
      HOLDFAST_ADVERTISE_NATS: 127.0.0.1:4242
    ports: ["127.0.0.1:4242:4222"]
