image:
  # Build the image with deploy/build-image.sh and push it to your registry.
  repository: holdfast/node
  # Put a tag such as "1.10" in quotes, or YAML reads it as the number 1.1.
  tag: local
  pullPolicy: IfNotPresent

# Number of nodes. Before you lower it, remove the last nodes from the cluster: holdfast node remove N.
replicas: 3

# Number of nodes that form the new cluster, at most "replicas". Further nodes join by themselves.
initialNodes: 3

# Whether "helm install" forms the cluster, with a Job that runs "holdfast cluster init". "helm upgrade" never does. If you apply the
# output of "helm template", as Argo CD does, set it to false when the cluster runs.
init: true

storage:
  size: 20Gi
  # Empty: the default storage class of the Kubernetes cluster.
  className: ""

# Further options of Java. A node sizes its heap and direct memory from the memory limit below. If you set them here, such as
# -Xmx512m -XX:MaxDirectMemorySize=1g, they must fit into that limit with 512 MiB more.
javaOptions: ""

resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# Settings of holdfast.yaml, with the names of their environment variables, such as HOLDFAST_RAFT_ELECTION_TIMEOUT_MIN for
# raft.election-timeout-min. $(POD_NAME) in a value is the name of the pod. For clients outside of Kubernetes, expose each pod under
# a name of its own, and advertise that name:
#   HOLDFAST_ADVERTISE_API: $(POD_NAME).log.example.com:7400
#   HOLDFAST_ADVERTISE_KAFKA: $(POD_NAME).log.example.com:9092
#   HOLDFAST_LISTEN_KAFKA_PORT: 9092
#   HOLDFAST_ADVERTISE_NATS: $(POD_NAME).log.example.com:4222
#   HOLDFAST_LISTEN_NATS_PORT: 4222
#   HOLDFAST_LISTEN_AMQP_PORT: 5672
#   HOLDFAST_LISTEN_STOMP_PORT: 61613
#   HOLDFAST_LISTEN_MQTT_PORT: 1883
#   HOLDFAST_LISTEN_RABBITMQ_HTTP_PORT: 15672
#   HOLDFAST_LISTEN_OPENWIRE_PORT: 61616
#   HOLDFAST_ADVERTISE_NSQ: $(POD_NAME).log.example.com:4150
#   HOLDFAST_LISTEN_NSQ_PORT: 4150
#   HOLDFAST_LISTEN_NSQ_HTTP_PORT: 4151
#   HOLDFAST_ADVERTISE_ROCKETMQ: $(POD_NAME).log.example.com:9876
#   HOLDFAST_LISTEN_ROCKETMQ_PORT: 9876
#   HOLDFAST_ADVERTISE_PULSAR: $(POD_NAME).log.example.com:6650
#   HOLDFAST_LISTEN_PULSAR_PORT: 6650
#   HOLDFAST_LISTEN_PULSAR_HTTP_PORT: 8080
#   HOLDFAST_LISTEN_SCHEMA_PORT: 8081
# HOLDFAST_LISTEN_HTTP_HOSTS adds to the names of the Services, and HOLDFAST_JAVA_OPTS to javaOptions.
settings: {}

certificates:
  # Secret with ca.crt, node.crt and node.key. With it, the nodes encrypt connections and check users and permissions. For a
  # release "log" in the namespace "default":
  #   holdfast certificate create --out certs '*.log-nodes.default.svc' --alias log.default.svc
  #   kubectl create secret generic log-certificates --from-file=certs/any.log-nodes.default.svc
  secret: ""

# true: run without certificates. Anyone who can connect to a pod can then read and change everything. The chart needs either this or
# certificates.secret.
insecure: false

# Whether two nodes can run on one machine, where they fail together.
#   spread: only if every machine of the Kubernetes cluster has a node already. Full, drained and tainted machines count too.
#   required: never. Choose it if an autoscaler adds machines.
#   preferred: whenever no other machine can take the pod.
antiAffinity: spread

# Label with the zone of a machine. Pods are spread over the zones. If a pod has this label too, it is the node's rack: replicas
# are then spread over the zones, and clients can read in their own. From version 1.35 on, Kubernetes gives each pod the labels
# topology.kubernetes.io/zone and /region of its machine. Otherwise an admission policy must copy the label when the pod is bound.
topologyKey: topology.kubernetes.io/zone

mirror:
  # Arguments of `holdfast mirror run`, whose target is this cluster. Empty: no mirror runs. For example:
  #   [--from-kafka, "kafka:9092", --kafka-config, /mirror/kafka.properties, --certificates, /mirror, "orders*"]
  arguments: []
  # Secret whose files appear in /mirror.
  filesSecret: ""
  # Secret with environment variables, such as HOLDFAST_API_KEY and HOLDFAST_SOURCE_API_KEY.
  environmentSecret: ""
  resources:
    requests:
      cpu: 250m
      memory: 512Mi
    limits:
      memory: 1Gi
