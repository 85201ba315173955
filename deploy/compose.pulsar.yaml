# For Pulsar clients that run on this machine, outside of Docker:
#   docker compose -f deploy/compose.yaml -f deploy/compose.pulsar.yaml up -d --wait
# Their service URL is pulsar://127.0.0.1:6650,127.0.0.1:6660,127.0.0.1:6670. Clients in containers cannot use the lookups.
# The admin API is at http://127.0.0.1:6680.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_PULSAR_PORT: 6650
      HOLDFAST_LISTEN_PULSAR_HTTP_PORT: 6680
      HOLDFAST_ADVERTISE_PULSAR: 127.0.0.1:6650
    ports: ["127.0.0.1:6650:6650", "127.0.0.1:6680:6680"]
  node-2:
    environment:
      HOLDFAST_LISTEN_PULSAR_PORT: 6650
      HOLDFAST_LISTEN_PULSAR_HTTP_PORT: 6680
      HOLDFAST_ADVERTISE_PULSAR: 127.0.0.1:6660
    ports: ["127.0.0.1:6660:6650", "127.0.0.1:6690:6680"]
  node-3:
    environment:
      HOLDFAST_LISTEN_PULSAR_PORT: 6650
      HOLDFAST_LISTEN_PULSAR_HTTP_PORT: 6680
      HOLDFAST_ADVERTISE_PULSAR: 127.0.0.1:6670
    ports: ["127.0.0.1:6670:6650", "127.0.0.1:6700:6680"]
