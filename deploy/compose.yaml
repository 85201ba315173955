# Three nodes on one Docker engine, for development and tests:
#   deploy/build-image.sh
#   docker compose -f deploy/compose.yaml up -d --wait
#   docker compose -f deploy/compose.yaml exec node-1 /opt/holdfast/holdfast cluster status
# For clients outside of Docker, add compose.host.yaml; for those of NATS, compose.nats.yaml; for those of RabbitMQ, compose.amqp.yaml
# or compose.stomp.yaml; for those of MQTT, compose.mqtt.yaml.
# With --profile monitoring it also starts Prometheus (port 9090, with alerts) and Grafana (port 3000, with a dashboard).
name: holdfast

x-node: &node
  image: ${HOLDFAST_IMAGE:-holdfast/node:local}
  restart: unless-stopped
  # A node sizes its memory from this limit. Without one, each would count on the whole machine.
  mem_limit: 2g
  # Longer than shutdown.timeout, in which a stopping node transfers its leaderships.
  stop_grace_period: 20s
  networks: [holdfast]

x-cluster: &cluster
  # Anyone who can connect to a node can read and change everything. To change that, mount the certificates, and replace this
  # setting by HOLDFAST_SECURITY_CERTIFICATES with their folder: see docs/operate/security.md.
  HOLDFAST_SECURITY: insecure
  HOLDFAST_CLUSTER_INITIAL_NODES: 1@node-1:7403,2@node-2:7403,3@node-3:7403

services:
  node-1:
    <<: *node
    environment: { <<: *cluster, HOLDFAST_NODE_ID: 1, HOLDFAST_NODE_HOST: node-1 }
    # Forms the cluster once. The volume "init" remembers that, so nodes that miss their data later form no second cluster.
    entrypoint:
      - /bin/sh
      - -c
      - |
        if [ "$$1" = server ] && [ ! -e /init/done ]; then
          HOLDFAST_JAVA_OPTS= /opt/holdfast/holdfast cluster init && touch /init/done &
        fi
        exec /opt/holdfast/holdfast "$$@"
      - holdfast
    command: [server]
    volumes: [node-1:/data, init:/init]
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7402:7402"]
  node-2:
    <<: *node
    environment: { <<: *cluster, HOLDFAST_NODE_ID: 2, HOLDFAST_NODE_HOST: node-2 }
    volumes: [node-2:/data]
  node-3:
    <<: *node
    environment: { <<: *cluster, HOLDFAST_NODE_ID: 3, HOLDFAST_NODE_HOST: node-3 }
    volumes: [node-3:/data]

  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
    ports: ["127.0.0.1:9090:9090"]
    networks: [holdfast]
  grafana:
    image: grafana/grafana:12.1.0
    profiles: [monitoring]
    environment: { GF_AUTH_ANONYMOUS_ENABLED: "true", GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer }
    volumes:
      - ./monitoring/grafana-datasource.yaml:/etc/grafana/provisioning/datasources/holdfast.yaml:ro
      - ./monitoring/grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/holdfast.yaml:ro
      - ./monitoring/dashboard.json:/etc/grafana/dashboards/holdfast.json:ro
    ports: ["127.0.0.1:3000:3000"]
    networks: [holdfast]

networks:
  holdfast: {}

volumes:
  init: {}
  node-1: {}
  node-2: {}
  node-3: {}
