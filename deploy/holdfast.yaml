# Every setting of a Holdfast node, with its default. A node reads this file with
#   holdfast server --config holdfast.yaml
# then the environment (HOLDFAST_NODE_DATA_DIR for node.data-dir), then --set key=value. Later ones win.
# Durations: 200ms, 10s, 1h30m, 7d. Sizes: 512, 64KiB, 10MB, 2GiB. A node refuses unknown and repeated keys.

node:
  # Number of this node, unique in the cluster. It belongs to the data directory and cannot be changed later.
  id: 1
  # Directory with all data of the node. Only one process can use it. If the data is lost, start the node with an empty
  # directory: the node joins the cluster again and copies its replicas from other nodes.
  data-dir: data
  # Name or address that clients and other nodes use to connect to this node.
  host: 127.0.0.1
  # Rack or availability zone of the node. The cluster places the replicas of a partition in different racks. Empty: none.
  rack: ""

listen:
  # Address to listen on. Empty: node.host. 0.0.0.0: all addresses.
  host: ""
  # gRPC for clients.
  api-port: 7400
  # Raft between nodes.
  raft-port: 7401
  # HTTP: the API as JSON (docs/protocols/http.md), /metrics, /health/live and /health/ready. 0: off.
  http-port: 7402
  # Further names by which browsers and programs reach the HTTP port, separated by commas, such as the name of a reverse proxy.
  # Without security.certificates, the node refuses other names that a site on the internet could own. It knows node.host, and
  # names that exist only in private networks, such as node-1 or log.prod.svc.
  # Pages under these names may send requests through a proxy. Write NAME:PORT for a proxy without TLS on another port than 80.
  http-hosts: ""
  # gRPC between nodes. Without security.certificates, anyone who can connect to this port can change everything.
  node-port: 7403
  # For clients that speak Kafka's protocol, usually 9092. 0: off.
  kafka-port: 0
  # For clients that speak the protocol of NATS, usually 4222. 0: off.
  nats-port: 0
  # For clients that speak AMQP 0-9-1, such as those of RabbitMQ, usually 5672. 0: off.
  amqp-port: 0
  # For clients that speak STOMP, usually 61613. 0: off. It also turns on STOMP over WebSocket, at /ws on the HTTP port.
  stomp-port: 0
  # For clients that speak MQTT, usually 1883, or 8883 with TLS. 0: off. It also turns on MQTT over WebSocket, at /mqtt on the HTTP port.
  mqtt-port: 0

# The addresses that the node gives to clients, as host or host:port. Set them if clients reach the node through a mapped port, NAT or
# a load balancer. Each node needs addresses of its own. Its certificate must name their hosts. Other nodes do not use them.
advertise:
  # For Holdfast's clients, gRPC and the answers of the HTTP API. Empty: node.host and listen.api-port.
  api: ""
  # For Kafka's clients. Empty: node.host and listen.kafka-port.
  kafka: ""
  # For NATS clients, which learn of other nodes by it. Empty: node.host and listen.nats-port.
  nats: ""

kafka:
  # Create a topic that a Kafka client names and that does not exist.
  create-topics: true
  # Number of partitions of a new topic, if the Kafka client names none.
  partitions: 1

cluster:
  # The first nodes of the cluster, as id@host:node-port, with the same list on each. The cluster starts when all of them
  # are up. Later, a node uses the list only to find the others. If you add a node, list existing nodes and not the new one.
  initial-nodes: 1@127.0.0.1:7403
  # A node without data forms a new cluster only if no initial node knows one, and no other node has called it for this time.
  # When a cluster has grown from one node, add the other nodes to that node's initial-nodes: it then never forms one alone.
  form-after: 10s
  # If a node does not answer for this time, the cluster copies its replicas to other nodes, if there are any that can take
  # them. A shorter time causes copies for nodes that would have returned.
  node-dead-after: 5m
  # Bytes per second that this node sends to nodes that copy replicas from it. Nodes copy replicas when nodes are added,
  # drained or replaced, or have lost their data. The default is half of a network of 1 Gbit/s.
  copy-rate: 64MiB

raft:
  # A follower starts an election if it does not hear from its leader for a random time between these two. So they determine
  # how long a partition stops if its leader is paused or cut off. If the leader's process dies, followers notice it at once.
  election-timeout-min: 1500ms
  election-timeout-max: 2500ms
  # A partition writes a checkpoint after this many Raft entries, and after this time if anything has changed. After a
  # restart, the node applies all entries since the last checkpoint again.
  checkpoint-entries: 20000
  checkpoint-interval: 60s
  # Size of the Raft log's files. They contain the headers of entries, and the batches of an entry if these have at most
  # 32 KiB together. The log is deleted by whole files.
  log-segment-size: 1MiB
  # Number of entries before the last checkpoint that stay in the Raft log. A replica that is further behind copies a checkpoint.
  log-entries-kept: 10000

partitions:
  # What replicates the partitions: ratis, a Raft log for each partition, or shared, a journal for many partitions of a node. Use shared
  # for hundreds of busy partitions. All nodes of a new cluster must have the same value. To change the engine
  # of a running cluster, use holdfast cluster engine. After that, nodes ignore this setting.
  # With shared, hibernate-after and open-max have no effect.
  engine: ratis
  # For the shared engine: number of threads that replicate partitions, at most 16. Each has its own journal. 0: one for every four
  # processors, at least 1 and at most 4. Nodes may have different values. A change affects only new replicas.
  loops: 0
  # For the shared engine: size of the entries that each journal keeps. A replica that is further behind copies a checkpoint. A restart
  # reads the whole journal. Under load, each journal can take twice this space. With the shared engine, raft.checkpoint-entries and
  # raft.log-* apply only to the metadata group.
  journal-size: 512MiB
  # For the shared engine: after this time, no file of the journal has a record any more. So a deleted record stays there at most this
  # long. A replica that was away for more than half of this time may have to copy a checkpoint. At least 5m.
  journal-retention: 24h
  # A partition hibernates if nothing was written or requested for this time: all nodes close its replicas, which then use no
  # threads and no processor time. The next write activates it within some tens of milliseconds. A partition that is written to
  # regularly stays active between the writes if they are at most ten times as far apart. 0s: never.
  hibernate-after: 30s
  # Number of partitions that can be active on this node at the same time. The node refuses further ones (OVERLOADED) until
  # others hibernate. Each active partition has a buffer of limits.batch-size. 0: as many as have room for their buffers in
  # half of the JVM's direct memory, and at most 96 per processor.
  open-max: 0

storage:
  # Size at which a segment is closed and the next one is created. Space is freed by whole segments.
  segment-size: 128MiB
  # Number of threads that read records from disk for followers that are behind.
  payload-reader-threads: 4
  # If less disk space is free, the node refuses writes (DISK_FULL). It still serves reads.
  disk-free-min: 256MiB
  # The node compares all its data with checksums once in this time. The cluster replaces damaged data with a copy from
  # another replica. 0s: only when you run holdfast scrub.
  scrub-interval: 168h
  # Bytes per second that this check reads.
  scrub-rate: 8MiB
  # Memory for the keys that are new in a partition, 24 bytes each, while it is compacted. It is allocated when the first
  # topic is compacted. If there are more keys, compaction needs several passes.
  compaction-memory: 32MiB
  # How long records that compaction or an abort has removed stay on disk, for replicas that are behind. A replica that is
  # further behind copies the whole partition.
  compaction-lag: 60s
  # Bytes per second that compaction reads. The limit leaves disk and processor time for other work. Compaction reads data
  # twice: to find the records to remove, and to rewrite the others.
  compaction-rate: 32MiB

limits:
  # Size of the largest record (key, value and headers) and of the largest batch, as it is sent. Holdfast's clients get
  # both limits from the node, and refuse larger records themselves. Each active partition has a buffer of batch-size on
  # each of its nodes. While record-size is 1MiB, a message of AMQP or STOMP can have a body of 16 MiB. Any other value
  # holds for those messages too.
  record-size: 1MiB
  batch-size: 2MiB
  # Size of the largest response to a read. A single larger record is still returned. gRPC clients accept 4 MiB by default.
  read-size: 4MiB
  # Bytes of batches that are not acknowledged yet, per partition and for the whole node. If there are more, the node refuses
  # a write (OVERLOADED) and says when to retry. The limit of the node also applies, counted separately, to all requests that
  # clients send: from their last byte until their answer. A single user can have half of that.
  partition-in-flight: 16MiB
  node-in-flight: 64MiB
  # Bytes of scheduled records per partition. If there are more, the node refuses further ones (TOPIC_FULL).
  scheduled-size: 4GiB
  # All retained messages of the cluster, on disk. The setting of the node that leads them counts.
  retained-size: 1GiB
  # Number of connections to each port, except the Raft port. The node refuses further ones, and those that its heap cannot hold.
  connections: 8000
  # Number of subscriptions to subjects per connection of a gateway, or per call. The node refuses further ones.
  subscriptions: 100000
  partitions-per-topic: 10000

groups:
  # Number of consumer groups in each of their 8 shards. The node that leads a full shard refuses new groups. 0: one for each
  # 32 KiB of the JVM's heap, but 5,000 to 25,000.
  per-shard: 0
  # The cluster deletes a consumer group, with its offsets, that has had no members and no commits for this time. The time
  # starts again when another process coordinates the group. A group for which a topic keeps records never expires. 0s: groups
  # expire only in a shard that has reached 80% of per-shard.
  idle-expiry: 0s

transactions:
  # The longest timeout that a producer can choose. An open transaction holds the readers of its partitions back for so long.
  timeout-max: 15m
  # Number of transactional ids in each of their 8 shards. A full shard removes ids that were unused for timeout-max, and
  # refuses new ones if there are none.
  ids-per-shard: 10000
  # Opening a new id removes ids that were unused for this time.
  idle-expiry: 168h

sessions:
  # Heap for the sessions of MQTT's clients in the cluster; each of their 8 shards gets an eighth. A session with one subscription
  # takes about 500 bytes. A full shard refuses new sessions and subscriptions. One user gets at most three quarters.
  # Use the same value on all nodes.
  # Sessions get less if the state of a node has no room for so much: see "Memory" in docs/operate/operating.md.
  memory: 96MiB
  # Messages that a partition of the topic holdfast-mqtt keeps beyond its retention, because sessions wait for them. At this size it
  # refuses new messages. A filter that has a quarter of it makes the partition refuse the messages of that filter.
  backlog-size: 4GiB

live:
  # Number of subscriptions to subjects on this node. Each takes about 300 bytes of heap, besides its connection.
  # One of MQTT takes about 1 KiB.
  subscriptions: 200000
  # Live messages that wait for one connection or stream, and for all of them together. A subscriber that is further behind
  # loses messages. When the second limit is near, the subscribers that are furthest behind lose messages first.
  subscriber-pending: 64MiB
  node-pending: 128MiB

temporary:
  # Heap for the messages of one temporary queue, and of all that were declared on this node. A full queue refuses new messages.
  queue-memory: 64MiB
  node-memory: 128MiB

push:
  # Hosts to which queue groups may send their records, separated by commas: HOST, HOST:PORT, *.DOMAIN, or * for all. Without a
  # port, all ports are allowed. Empty: no group can push. Use the same value on all nodes.
  allowed-hosts: ""

producers:
  # A partition forgets an idempotent producer that has sent no batch for this time. The second time is for producers with
  # a name.
  idle-expiry: 24h
  named-idle-expiry: 720h
  # Number of producers that a partition remembers. If there are more, it forgets the one that has been idle for longest.
  per-partition: 10000

security:
  # Folder with ca.crt, node.crt and node.key of this node, or with a subfolder that has them and is named as node.host.
  # holdfast certificate create makes them. With certificates, the node encrypts connections and checks users and permissions.
  # Empty: it does neither. If such a node listens on more than a loopback address, replace this section by "security: insecure".
  certificates: ""
  # accept: the node also accepts connections that are not encrypted, and lets their clients do everything. Use it only while
  # you change a cluster to encrypted connections.
  plaintext: refuse
  # JSON Web Tokens of an identity provider, which clients send as "authorization: Bearer TOKEN".
  tokens:
    # File or https:// address with the public keys of the provider (a JWK set). Empty: the node accepts no tokens.
    keys: ""
    # Issuer and audience that a token must have. The issuer has no default.
    issuer: ""
    audience: holdfast
    # Claim with the name of the user. The user must exist.
    user-claim: sub
    # Is put before that name, such as "sso.". Without a prefix, the token of a subject named admin is the user admin.
    user-prefix: ""

shutdown:
  # How long a stopping node tries to transfer the leadership of its partitions.
  timeout: 10s
