package io.holdfast.node.config;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.holdfast.consensus.engine.JournalFolders;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.internal.v1.PartitionEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a node; immutable. deploy/holdfast.yaml explains each of them.
 *
 * @param httpHosts further names by which the HTTP port is reached, in lower case
 * @param initialNodes addresses for other nodes, by node id
 * @param formAfter how long a node without data waits to be called by an existing cluster, before it forms a new one; null if
 *     it forms one only on command
 * @param groupsPerShard most consumer groups in one of their shards
 * @param groupIdleExpiry zero if unused consumer groups do not expire
 * @param gatewayPorts by the name of the gateway; without those that are off
 * @param kafkaCreatesTopics whether a topic that a Kafka client names is created if it does not exist
 * @param kafkaPartitions number of partitions of a topic if the Kafka client that creates it names none
 * @param values as configured, for printing
 */
public record NodeConfig(
        int nodeId,
        Path dataDirectory,
        String host,
        String rack,
        String bindHost,
        int apiPort,
        int raftPort,
        int httpPort,
        Set<String> httpHosts,
        int nodePort,
        Map<String, Integer> gatewayPorts,
        AdvertisedAddresses advertised,
        boolean kafkaCreatesTopics,
        int kafkaPartitions,
        Map<Integer, String> initialNodes,
        @Nullable Duration formAfter,
        Duration nodeDeadAfter,
        Duration upgradeAfter,
        long copyBytesPerSecond,
        RaftSettings raft,
        Duration checkpointInterval,
        PartitionEngine partitionEngine,
        int partitionLoops,
        long journalBytes,
        Duration journalRetention,
        Duration hibernateAfter,
        int openMax,
        long segmentBytesMax,
        int payloadReaderThreads,
        long diskFreeBytesMin,
        int groupsPerShard,
        Duration groupIdleExpiry,
        Duration scrubInterval,
        long scrubBytesPerSecond,
        long tierObjectBytes,
        Duration tierDeleteAfter,
        long compactionBytesMax,
        Duration compactionLag,
        long compactionBytesPerSecond,
        Limits limits,
        ProducerLimits producers,
        TransactionLimits transactions,
        long sessionBytesMax,
        long sessionBacklogBytesMax,
        int sessionMessagePartitions,
        LiveLimits live,
        TemporaryLimits temporary,
        PushHosts pushHosts,
        Security security,
        Duration shutdownTimeout,
        Map<Setting, String> values) {

    private static final int OPEN_MIN = 16;
    /** Each open group has several threads, and operating systems limit those of a process. */
    private static final int OPEN_MAX = 4_096;
    /** A busy group needs a fraction of this. The rest of the heap is for requests and records. */
    private static final long HEAP_BYTES_PER_OPEN_GROUP = 1 << 20;

    /** A node can have all 8 shards, so this is 4 KiB for each group. One with few offsets needs about a quarter of that. */
    private static final long HEAP_BYTES_PER_GROUP_OF_SHARD = 32 << 10;

    private static final int GROUPS_PER_SHARD_MIN = 5_000;
    /** Each page of a list of groups reads all of them. */
    private static final int GROUPS_PER_SHARD_MAX = 25_000;

    /**
     * Limits for client requests, in bytes unless stated otherwise.
     *
     * @param queuedBytesMax replaces {@code recordBytesMax} for the messages of exchanges
     */
    public record Limits(
            int recordBytesMax,
            int queuedBytesMax,
            int batchBytesMax,
            int readBytesMax,
            long partitionBytesInFlightMax,
            long nodeBytesInFlightMax,
            long scheduledBytesMax,
            long retainedBytesMax,
            int connectionsMax,
            int subscriptionsMax,
            int partitionsPerTopicMax) {

        /** Every node lets a topic accept batches of this size. */
        public static final int LARGE_BATCH_BYTES = NewEntry.LARGE_BATCH_BYTES;

        /** The default of RabbitMQ 4. */
        private static final int BODY_BYTES_MAX = 16 << 20;

        /** The highest {@code max_message_bytes} of a topic. */
        public int topicBatchBytesMax() {
            return Math.max(batchBytesMax, LARGE_BATCH_BYTES);
        }

        /** No queue takes a larger body from a client of AMQP or STOMP. */
        public int bodyBytesMax() {
            return Math.max(batchBytesMax, BODY_BYTES_MAX);
        }
    }

    /** Determines when a partition removes an idempotent producer. */
    public record ProducerLimits(Duration idleExpiry, Duration namedIdleExpiry, int perPartitionMax) {}

    /**
     * Whether connections are encrypted and users are authenticated.
     *
     * @param certificates folder of the node's certificates; if null, nothing is encrypted and every client has all permissions
     * @param issuers the identity providers whose tokens the node accepts
     */
    public record Security(@Nullable Path certificates, Plaintext plaintext, List<TokenIssuer> issuers) {
        /** Whether users and permissions are checked. The ports between nodes then accept only certificates of nodes. */
        public boolean isEnforced() {
            return certificates != null && plaintext != Plaintext.ACCEPT;
        }

        /** Whether the ports for clients accept connections that are not encrypted. */
        public boolean acceptsPlaintext() {
            return plaintext != Plaintext.REFUSE;
        }
    }

    /** What a node does with connections that are not encrypted. */
    public enum Plaintext {
        REFUSE,
        /** Their clients log in, because a mesh or a proxy encrypts for them. */
        LOGIN,
        /** All clients have all permissions. */
        ACCEPT
    }

    static NodeConfig of(Map<Setting, String> values) {
        return of(values, new IssuerSettings());
    }

    static NodeConfig of(Map<Setting, String> values, IssuerSettings issuers) {
        SettingValues read = new SettingValues(values);
        int nodeId = read.integer(Setting.NODE_ID, 1, 1 << 20);
        Map<Integer, String> initial = initialNodes(read.text(Setting.CLUSTER_INITIAL_NODES));
        int batchBytes = read.size(Setting.LIMITS_BATCH_SIZE, 64 << 10, 32 << 20);
        int recordBytes = read.size(Setting.LIMITS_RECORD_SIZE, 1 << 10, 32 << 20);
        if (recordBytes >= batchBytes) {
            throw new ConfigException(
                    "limits.record-size must be below limits.batch-size, because a batch holds at least one record");
        }
        RaftSettings raft;
        try {
            raft = new RaftSettings(
                    read.duration(Setting.RAFT_ELECTION_TIMEOUT_MIN),
                    read.duration(Setting.RAFT_ELECTION_TIMEOUT_MAX),
                    batchBytes,
                    read.integer(Setting.RAFT_CHECKPOINT_ENTRIES, 1, Integer.MAX_VALUE),
                    read.longSize(Setting.RAFT_LOG_SEGMENT_SIZE),
                    read.integer(Setting.RAFT_LOG_ENTRIES_KEPT, 0, Integer.MAX_VALUE));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("raft settings: " + e.getMessage());
        }
        String host = read.text(Setting.NODE_HOST);
        String bindHost = read.text(Setting.LISTEN_HOST);
        int apiPort = read.integer(Setting.LISTEN_API_PORT, 1, 65535);
        Map<String, Integer> gatewayPorts = gatewayPorts(read);
        return new NodeConfig(
                nodeId,
                dataDirectory(read),
                host,
                read.text(Setting.NODE_RACK),
                bindHost.isEmpty() ? host : bindHost,
                apiPort,
                read.integer(Setting.LISTEN_RAFT_PORT, 1, 65535),
                read.integer(Setting.LISTEN_HTTP_PORT, 0, 65535),
                Set.copyOf(Splitter.on(',')
                        .trimResults()
                        .omitEmptyStrings()
                        .splitToList(read.text(Setting.LISTEN_HTTP_HOSTS).toLowerCase(Locale.ROOT))),
                read.integer(Setting.LISTEN_NODE_PORT, 1, 65535),
                gatewayPorts,
                AdvertisedAddresses.of(read, host, apiPort, gatewayPorts),
                read.isTrue(Setting.KAFKA_CREATE_TOPICS),
                read.integer(Setting.KAFKA_PARTITIONS, 1, 10_000),
                initial,
                read.text(Setting.CLUSTER_FORM_AFTER).isEmpty() ? null : read.duration(Setting.CLUSTER_FORM_AFTER),
                read.duration(Setting.CLUSTER_NODE_DEAD_AFTER),
                read.duration(Setting.CLUSTER_UPGRADE_AFTER),
                read.size(Setting.CLUSTER_COPY_RATE, 1 << 20, Integer.MAX_VALUE),
                raft,
                read.duration(Setting.RAFT_CHECKPOINT_INTERVAL),
                engine(read),
                partitionLoops(
                        read.integer(Setting.PARTITIONS_LOOPS, 0, JournalFolders.COUNT_MAX),
                        Runtime.getRuntime().availableProcessors()),
                read.size(Setting.PARTITIONS_JOURNAL_SIZE, 64 << 10, Integer.MAX_VALUE),
                read.duration(Setting.PARTITIONS_JOURNAL_RETENTION, Duration.ofMinutes(5)),
                read.duration(Setting.PARTITIONS_HIBERNATE_AFTER),
                openMax(read.integer(Setting.PARTITIONS_OPEN_MAX, 0, 1 << 20), batchBytes),
                read.size(Setting.STORAGE_SEGMENT_SIZE, 64 << 10, 1 << 30),
                read.integer(Setting.STORAGE_READER_THREADS, 1, 1024),
                read.longSize(Setting.STORAGE_DISK_FREE_MIN),
                groupsPerShard(
                        read.integer(Setting.GROUPS_PER_SHARD, 0, 250_000),
                        Runtime.getRuntime().maxMemory()),
                read.duration(Setting.GROUPS_IDLE_EXPIRY),
                read.duration(Setting.STORAGE_SCRUB_INTERVAL),
                read.longSize(Setting.STORAGE_SCRUB_RATE),
                read.size(Setting.STORAGE_TIER_OBJECT_SIZE, 1 << 10, 256 << 20),
                read.duration(Setting.STORAGE_TIER_DELETE_AFTER, Duration.ofSeconds(1)),
                read.longSize(Setting.STORAGE_COMPACTION_MEMORY),
                read.duration(Setting.STORAGE_COMPACTION_LAG),
                read.longSize(Setting.STORAGE_COMPACTION_RATE),
                new Limits(
                        recordBytes,
                        recordBytes == Units.bytes(Setting.LIMITS_RECORD_SIZE.defaultValue())
                                ? Limits.LARGE_BATCH_BYTES
                                : recordBytes,
                        batchBytes,
                        read.size(Setting.LIMITS_READ_SIZE, 64 << 10, 64 << 20),
                        read.longSize(Setting.LIMITS_PARTITION_IN_FLIGHT),
                        read.longSize(Setting.LIMITS_NODE_IN_FLIGHT),
                        read.longSize(Setting.LIMITS_SCHEDULED_SIZE),
                        read.longSize(Setting.LIMITS_RETAINED_SIZE),
                        read.integer(Setting.LIMITS_CONNECTIONS, 1, Integer.MAX_VALUE),
                        read.integer(Setting.LIMITS_SUBSCRIPTIONS, 1, Integer.MAX_VALUE),
                        read.integer(Setting.LIMITS_PARTITIONS_PER_TOPIC, 1, 1 << 20)),
                new ProducerLimits(
                        read.duration(Setting.PRODUCERS_IDLE_EXPIRY),
                        read.duration(Setting.PRODUCERS_NAMED_IDLE_EXPIRY),
                        read.integer(Setting.PRODUCERS_PER_PARTITION, 1, Integer.MAX_VALUE)),
                TransactionLimits.of(read),
                read.size(Setting.SESSIONS_MEMORY, 64 << 10, Integer.MAX_VALUE),
                read.longSize(Setting.SESSIONS_BACKLOG_SIZE),
                read.integer(Setting.SESSIONS_MESSAGE_PARTITIONS, 1, 8),
                LiveLimits.of(read),
                TemporaryLimits.of(read),
                read.parse(Setting.PUSH_ALLOWED_HOSTS, PushHosts::parse),
                security(read, issuers, bindHost.isEmpty() ? host : bindHost),
                read.duration(Setting.SHUTDOWN_TIMEOUT),
                Map.copyOf(values));
    }

    private static Map<String, Integer> gatewayPorts(SettingValues read) {
        Map<String, Integer> ports = new HashMap<>();
        for (Setting setting : Setting.gatewayPorts()) {
            int port = read.integer(setting, 0, 65535);
            if (port > 0) {
                ports.put(setting.gateway(), port);
            }
        }
        return Map.copyOf(ports);
    }

    /** 0 if the gateway is off. */
    public int gatewayPort(String gateway) {
        return gatewayPorts.getOrDefault(gateway, 0);
    }

    private static Path dataDirectory(SettingValues read) {
        String folder = read.text(Setting.NODE_DATA_DIR);
        if (folder.isEmpty()) {
            throw new ConfigException("node.data-dir is empty: name a directory, or . for the current one");
        }
        return Path.of(folder);
    }

    private static PartitionEngine engine(SettingValues read) {
        return read.choice(Setting.PARTITIONS_ENGINE, "ratis", "shared").equals("ratis")
                ? PartitionEngine.PARTITION_ENGINE_RATIS
                : PartitionEngine.PARTITION_ENGINE_SHARED;
    }

    private static Security security(SettingValues read, IssuerSettings issuers, String bindHost) {
        String mode = read.text(Setting.SECURITY);
        String certificates = read.text(Setting.SECURITY_CERTIFICATES);
        Plaintext plaintext = Plaintext.valueOf(read.choice(Setting.SECURITY_PLAINTEXT, "refuse", "login", "accept")
                .toUpperCase(Locale.ROOT));
        if (!mode.isEmpty() && !mode.equalsIgnoreCase("insecure")) {
            throw new ConfigException("security: the only value is 'insecure', not '" + mode + "'");
        }
        if (!certificates.isEmpty()) {
            if (!mode.isEmpty()) {
                throw new ConfigException("set either security: insecure or security.certificates, not both");
            }
            return new Security(Path.of(certificates), plaintext, issuers.issuers(read, plaintext == Plaintext.LOGIN));
        }
        if (plaintext == Plaintext.LOGIN) {
            throw new ConfigException("set security.certificates: with security.plaintext: login, the nodes still need"
                    + " them to know each other");
        }
        if (mode.isEmpty() && !isLoopback(bindHost)) {
            throw new ConfigException(
                    "set security.certificates (create them with 'holdfast certificate create'): this node listens on "
                            + bindHost
                            + ", where other machines can reach it. To give everyone all permissions instead, set"
                            + " security: insecure");
        }
        return new Security(null, Plaintext.ACCEPT, List.of());
    }

    /**
     * Whether only this machine reaches a host. Does not resolve names other than localhost, because their meaning may change.
     */
    public static boolean isLoopback(String host) {
        return host.equals("localhost")
                || (InetAddresses.isInetAddress(host)
                        && InetAddresses.forString(host).isLoopbackAddress());
    }

    /** Gateways and reads need most of the processors, and each further loop means smaller flushes. */
    static int partitionLoops(int configured, int processors) {
        return configured > 0 ? configured : Math.max(1, Math.min(4, processors / 4));
    }

    /**
     * The configured number. Without one, the number of groups for which the heap has room, and half of the direct memory for one batch
     * each.
     */
    private static int openMax(int configured, int batchBytes) {
        if (configured > 0) {
            return configured;
        }
        long buffered = DirectMemory.max() / 2 / batchBytes;
        long fitting = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_OPEN_GROUP;
        return (int) Math.max(OPEN_MIN, Math.min(Math.min(buffered, fitting), OPEN_MAX));
    }

    /** The configured number. Without one, as many groups as the heap has room for. */
    static int groupsPerShard(int configured, long heapBytes) {
        if (configured > 0) {
            return configured;
        }
        long fitting = heapBytes / HEAP_BYTES_PER_GROUP_OF_SHARD;
        return (int) Math.max(GROUPS_PER_SHARD_MIN, Math.min(fitting, GROUPS_PER_SHARD_MAX));
    }

    public String apiAddress() {
        return host + ":" + apiPort;
    }

    /** The address at which other nodes reach this one. */
    public String nodeAddress() {
        return host + ":" + nodePort;
    }

    public String raftAddress() {
        return host + ":" + raftPort;
    }

    private static Map<Integer, String> initialNodes(String text) {
        Map<Integer, String> nodes = new TreeMap<>();
        for (String item : List.of(text.split("\\s*,\\s*"))) {
            int at = item.indexOf('@');
            try {
                int id = Integer.parseInt(item.substring(0, Math.max(at, 0)));
                if (id < 1 || item.indexOf(':', at) < 0 || nodes.put(id, item.substring(at + 1)) != null) {
                    throw new NumberFormatException();
                }
            } catch (NumberFormatException e) {
                throw new ConfigException("cluster.initial-nodes: '" + item
                        + "' must have the form id@host:port, with each id only once");
            }
        }
        return nodes;
    }
}
