package io.holdfast.node.config;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** All settings of a node, with their keys in files and flags, and their defaults. No other class defines keys. */
public enum Setting {
    NODE_ID("node.id", "1"),
    NODE_DATA_DIR("node.data-dir", "data"),
    NODE_HOST("node.host", "127.0.0.1"),
    NODE_RACK("node.rack", ""),
    LISTEN_HOST("listen.host", ""),
    LISTEN_API_PORT("listen.api-port", "7400"),
    LISTEN_RAFT_PORT("listen.raft-port", "7401"),
    LISTEN_HTTP_PORT("listen.http-port", "7402"),
    LISTEN_HTTP_HOSTS("listen.http-hosts", ""),
    LISTEN_NODE_PORT("listen.node-port", "7403"),
    LISTEN_KAFKA_PORT("listen.kafka-port", "0"),
    LISTEN_NATS_PORT("listen.nats-port", "0"),
    LISTEN_AMQP_PORT("listen.amqp-port", "0"),
    LISTEN_STOMP_PORT("listen.stomp-port", "0"),
    LISTEN_MQTT_PORT("listen.mqtt-port", "0"),
    LISTEN_RABBITMQ_HTTP_PORT("listen.rabbitmq-http-port", "0"),
    LISTEN_OPENWIRE_PORT("listen.openwire-port", "0"),
    LISTEN_NSQ_PORT("listen.nsq-port", "0"),
    LISTEN_NSQ_HTTP_PORT("listen.nsq-http-port", "0"),
    LISTEN_ROCKETMQ_PORT("listen.rocketmq-port", "0"),
    LISTEN_PULSAR_PORT("listen.pulsar-port", "0"),
    LISTEN_PULSAR_HTTP_PORT("listen.pulsar-http-port", "0"),
    LISTEN_SCHEMA_PORT("listen.schema-port", "0"),
    ADVERTISE_API("advertise.api", ""),
    ADVERTISE_KAFKA("advertise.kafka", ""),
    ADVERTISE_NATS("advertise.nats", ""),
    ADVERTISE_NSQ("advertise.nsq", ""),
    ADVERTISE_ROCKETMQ("advertise.rocketmq", ""),
    ADVERTISE_PULSAR("advertise.pulsar", ""),
    KAFKA_CREATE_TOPICS("kafka.create-topics", "true"),
    KAFKA_PARTITIONS("kafka.partitions", "1"),
    CLUSTER_INITIAL_NODES("cluster.initial-nodes", "1@127.0.0.1:7403"),
    CLUSTER_FORM_AFTER("cluster.form-after", ""),
    CLUSTER_NODE_DEAD_AFTER("cluster.node-dead-after", "5m"),
    CLUSTER_UPGRADE_AFTER("cluster.upgrade-after", "168h"),
    CLUSTER_COPY_RATE("cluster.copy-rate", "64MiB"),
    RAFT_ELECTION_TIMEOUT_MIN("raft.election-timeout-min", "1500ms"),
    RAFT_ELECTION_TIMEOUT_MAX("raft.election-timeout-max", "2500ms"),
    RAFT_CHECKPOINT_ENTRIES("raft.checkpoint-entries", "20000"),
    RAFT_CHECKPOINT_INTERVAL("raft.checkpoint-interval", "60s"),
    RAFT_LOG_SEGMENT_SIZE("raft.log-segment-size", "1MiB"),
    RAFT_LOG_ENTRIES_KEPT("raft.log-entries-kept", "10000"),
    PARTITIONS_ENGINE("partitions.engine", "ratis"),
    PARTITIONS_LOOPS("partitions.loops", "0"),
    PARTITIONS_JOURNAL_SIZE("partitions.journal-size", "512MiB"),
    PARTITIONS_JOURNAL_RETENTION("partitions.journal-retention", "24h"),
    PARTITIONS_HIBERNATE_AFTER("partitions.hibernate-after", "30s"),
    PARTITIONS_OPEN_MAX("partitions.open-max", "0"),
    STORAGE_SEGMENT_SIZE("storage.segment-size", "128MiB"),
    STORAGE_READER_THREADS("storage.payload-reader-threads", "4"),
    STORAGE_DISK_FREE_MIN("storage.disk-free-min", "256MiB"),
    STORAGE_SCRUB_INTERVAL("storage.scrub-interval", "168h"),
    STORAGE_SCRUB_RATE("storage.scrub-rate", "8MiB"),
    STORAGE_TIER_OBJECT_SIZE("storage.tier-object-size", "64MiB"),
    STORAGE_TIER_DELETE_AFTER("storage.tier-delete-after", "1h"),
    STORAGE_COMPACTION_MEMORY("storage.compaction-memory", "32MiB"),
    STORAGE_COMPACTION_LAG("storage.compaction-lag", "60s"),
    STORAGE_COMPACTION_RATE("storage.compaction-rate", "32MiB"),
    LIMITS_RECORD_SIZE("limits.record-size", "1MiB"),
    LIMITS_BATCH_SIZE("limits.batch-size", "2MiB"),
    LIMITS_READ_SIZE("limits.read-size", "4MiB"),
    LIMITS_PARTITION_IN_FLIGHT("limits.partition-in-flight", "16MiB"),
    LIMITS_NODE_IN_FLIGHT("limits.node-in-flight", "64MiB"),
    LIMITS_SCHEDULED_SIZE("limits.scheduled-size", "4GiB"),
    LIMITS_RETAINED_SIZE("limits.retained-size", "1GiB"),
    LIMITS_CONNECTIONS("limits.connections", "8000"),
    LIMITS_SUBSCRIPTIONS("limits.subscriptions", "100000"),
    LIMITS_PARTITIONS_PER_TOPIC("limits.partitions-per-topic", "10000"),
    PRODUCERS_IDLE_EXPIRY("producers.idle-expiry", "24h"),
    PRODUCERS_NAMED_IDLE_EXPIRY("producers.named-idle-expiry", "720h"),
    PRODUCERS_PER_PARTITION("producers.per-partition", "10000"),
    GROUPS_PER_SHARD("groups.per-shard", "0"),
    GROUPS_IDLE_EXPIRY("groups.idle-expiry", "0s"),
    TRANSACTIONS_TIMEOUT_MAX("transactions.timeout-max", "15m"),
    TRANSACTIONS_IDS_PER_SHARD("transactions.ids-per-shard", "10000"),
    TRANSACTIONS_USER_IDS_PER_SHARD("transactions.user-ids-per-shard", "10000000"),
    TRANSACTIONS_IDLE_EXPIRY("transactions.idle-expiry", "168h"),
    SESSIONS_MEMORY("sessions.memory", "96MiB"),
    SESSIONS_BACKLOG_SIZE("sessions.backlog-size", "4GiB"),
    SESSIONS_MESSAGE_PARTITIONS("sessions.message-partitions", "1"),
    LIVE_SUBSCRIPTIONS("live.subscriptions", "200000"),
    LIVE_SUBSCRIBER_PENDING("live.subscriber-pending", "64MiB"),
    LIVE_NODE_PENDING("live.node-pending", "128MiB"),
    TEMPORARY_QUEUE_MEMORY("temporary.queue-memory", "64MiB"),
    TEMPORARY_NODE_MEMORY("temporary.node-memory", "128MiB"),
    PUSH_ALLOWED_HOSTS("push.allowed-hosts", ""),
    SECURITY("security", ""),
    SECURITY_CERTIFICATES("security.certificates", ""),
    SECURITY_PLAINTEXT("security.plaintext", "refuse"),
    SECURITY_TOKENS_KEYS("security.tokens.keys", ""),
    SECURITY_TOKENS_ISSUER("security.tokens.issuer", ""),
    SECURITY_TOKENS_AUTHORITY("security.tokens.authority", ""),
    SECURITY_TOKENS_AUDIENCE("security.tokens.audience", "holdfast"),
    SECURITY_TOKENS_AUDIENCE_CLAIM("security.tokens.audience-claim", "aud"),
    SECURITY_TOKENS_USER_CLAIM("security.tokens.user-claim", "sub"),
    SECURITY_TOKENS_USER_PREFIX("security.tokens.user-prefix", "sso."),
    SECURITY_TOKENS_ROLES_CLAIM("security.tokens.roles-claim", ""),
    SECURITY_TOKENS_ADMINISTRATOR_ROLE("security.tokens.administrator-role", ""),
    SECURITY_TOKENS_CLOCK_SKEW("security.tokens.clock-skew", "60s"),
    SHUTDOWN_TIMEOUT("shutdown.timeout", "10s");

    /** The key of a gateway's port. The ports that every node needs for itself are none. */
    private static final Pattern GATEWAY_PORT = Pattern.compile("listen\\.(?!(?:api|raft|node|http)-port)(.+)-port");

    private final String key;
    private final String defaultValue;

    Setting(String key, String defaultValue) {
        this.key = key;
        this.defaultValue = defaultValue;
    }

    public String key() {
        return key;
    }

    public String defaultValue() {
        return defaultValue;
    }

    /** The name of the environment variable: for example, HOLDFAST_NODE_DATA_DIR for {@code node.data-dir}. */
    public String environmentName() {
        return "HOLDFAST_" + name();
    }

    /** The settings {@code listen.NAME-port} of all gateways. A gateway may also have a setting {@code advertise.NAME}. */
    public static List<Setting> gatewayPorts() {
        return Arrays.stream(values())
                .filter(setting -> GATEWAY_PORT.matcher(setting.key).matches())
                .toList();
    }

    /** The name of the gateway, for one of {@link #gatewayPorts}. */
    public String gateway() {
        return GATEWAY_PORT.matcher(key).replaceFirst("$1");
    }

    static @Nullable Setting ofKey(String key) {
        for (Setting setting : values()) {
            if (setting.key.equals(key)) {
                return setting;
            }
        }
        return null;
    }

    static Map<Setting, String> defaults() {
        Map<Setting, String> defaults = new LinkedHashMap<>();
        for (Setting setting : values()) {
            defaults.put(setting, setting.defaultValue);
        }
        return defaults;
    }
}
