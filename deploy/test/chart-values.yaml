# Values as operators write them, for chart.sh and HelmChartTest.
image: { repository: registry.example.com/holdfast, tag: 20260301 }
javaOptions: -Xmx512m
storage: { size: 10000000000 }
resources:
  limits: { cpu: 1.5, memory: 3000000000 }
settings:
  HOLDFAST_LIMITS_BATCH_SIZE: 4194304
  HOLDFAST_KAFKA_CREATE_TOPICS: false
  HOLDFAST_SHUTDOWN_TIMEOUT:
  HOLDFAST_LISTEN_HTTP_HOSTS: [console.example.com, log.example.com]
  HOLDFAST_JAVA_OPTS: -XX:MaxDirectMemorySize=1g
  HOLDFAST_LISTEN_API_PORT: 9000
  HOLDFAST_LISTEN_HTTP_PORT: 8080
  HOLDFAST_LISTEN_NODE_PORT: 9003
  HOLDFAST_LISTEN_KAFKA_PORT: 9092
mirror:
  arguments: [--from-kafka, "kafka:9092", "orders*", 20260301]
  filesSecret: mirror-files
  environmentSecret: mirror-keys
