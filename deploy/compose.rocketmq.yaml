# For RocketMQ clients that run on this machine, outside of Docker:
#   docker compose -f deploy/compose.yaml -f deploy/compose.rocketmq.yaml up -d --wait
# Their name servers are 127.0.0.1:9876;127.0.0.1:9886;127.0.0.1:9896. Clients in containers cannot use the routes.
services:
  node-1:
    environment:
      HOLDFAST_LISTEN_ROCKETMQ_PORT: 9876
      HOLDFAST_ADVERTISE_ROCKETMQ: 127.0.0.1:9876
    ports: ["127.0.0.1:9876:9876"]
  node-2:
    environment:
      HOLDFAST_LISTEN_ROCKETMQ_PORT: 9876
      HOLDFAST_ADVERTISE_ROCKETMQ: 127.0.0.1:9886
    ports: ["127.0.0.1:9886:9876"]
  node-3:
    environment:
      HOLDFAST_LISTEN_ROCKETMQ_PORT: 9876
      HOLDFAST_ADVERTISE_ROCKETMQ: 127.0.0.1:9896
    ports: ["127.0.0.1:9896:9876"]
