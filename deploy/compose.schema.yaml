# For serializers and other clients of Confluent's Schema Registry:
#   docker compose -f deploy/compose.yaml -f deploy/compose.schema.yaml up -d --wait
# On this machine they connect to 127.0.0.1:8081, 8091 or 8101; in containers, to port 8081 of any node.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_SCHEMA_PORT: 8081
    ports: ["127.0.0.1:8081:8081"]
  node-2:
    environment:
      HOLDFAST_LISTEN_SCHEMA_PORT: 8081
    ports: ["127.0.0.1:8091:8081"]
  node-3:
    environment:
      HOLDFAST_LISTEN_SCHEMA_PORT: 8081
    ports: ["127.0.0.1:8101:8081"]
