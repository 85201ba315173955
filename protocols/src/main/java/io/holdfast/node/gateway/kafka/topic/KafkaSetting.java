package io.holdfast.node.gateway.kafka.topic;

import io.holdfast.consensus.Refusal;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;

/**
 * One of Kafka's settings of topics, with the values that Kafka accepts.
 *
 * @param byDefault what holds here if it is not set. Empty for a limit that depends on the topic or the node
 * @param expected the valid values in words
 */
record KafkaSetting(String name, ConfigType type, String byDefault, String expected, Predicate<String> isValid) {
    static final String CLEANUP_POLICY = "cleanup.policy";
    static final String RETENTION_MS = "retention.ms";
    static final String RETENTION_BYTES = "retention.bytes";
    static final String TOMBSTONES_MS = "delete.retention.ms";
    static final String COMPACTION_LAG_MS = "min.compaction.lag.ms";
    static final String COMPACTION_DELAY_MS = "max.compaction.lag.ms";
    static final String MESSAGE_BYTES = "max.message.bytes";
    static final String TIMESTAMP_TYPE = "message.timestamp.type";
    static final String BEFORE_MS = "message.timestamp.before.max.ms";
    static final String AFTER_MS = "message.timestamp.after.max.ms";
    static final String DIFFERENCE_MS = "message.timestamp.difference.max.ms";
    static final String REMOTE = "remote.storage.enable";
    static final String REMOTE_PAUSED = "remote.log.copy.disable";
    static final String LOCAL_MS = "local.retention.ms";
    static final String LOCAL_BYTES = "local.retention.bytes";
    static final String SEGMENT_BYTES = "segment.bytes";
    static final String COMPRESSION = "compression.type";
    static final String IN_SYNC_REPLICAS = "min.insync.replicas";

    static final String DELETE = "delete";
    static final String COMPACT = "compact";
    static final String APPEND_TIME = "LogAppendTime";

    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final long WEEK_MS = 7 * 86_400_000L;
    private static final Pattern REPLICA = Pattern.compile("[0-9]+:[0-9]+|\\*");

    /** The settings of Kafka 4, by name. */
    static final Map<String, KafkaSetting> CURRENT = byName(
            list(CLEANUP_POLICY, DELETE, "compact, delete or both", List.of(COMPACT, DELETE)::contains),
            longFrom(RETENTION_MS, -1, Long.MIN_VALUE),
            longFrom(RETENTION_BYTES, -1, Long.MIN_VALUE),
            longFrom(TOMBSTONES_MS, WEEK_MS, 0),
            longFrom(COMPACTION_LAG_MS, 60_000, 0),
            longFrom(COMPACTION_DELAY_MS, NO_LIMIT, 1),
            whole(MESSAGE_BYTES, ConfigType.INT, "", 0, Integer.MAX_VALUE),
            choice(TIMESTAMP_TYPE, "CreateTime", APPEND_TIME),
            longFrom(BEFORE_MS, NO_LIMIT, 0),
            longFrom(AFTER_MS, NO_LIMIT, 0),
            flag(REMOTE),
            flag(REMOTE_PAUSED),
            longFrom(LOCAL_MS, -2, -2),
            longFrom(LOCAL_BYTES, -2, -2),
            // The others are about how Kafka's brokers store and copy records, and have no effect here.
            whole(IN_SYNC_REPLICAS, ConfigType.INT, "", 1, Integer.MAX_VALUE),
            choice(COMPRESSION, "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"),
            new KafkaSetting(
                    "compression.gzip.level",
                    ConfigType.INT,
                    "-1",
                    "1 to 9, or -1",
                    Pattern.compile("-1|[1-9]").asMatchPredicate()),
            whole("compression.lz4.level", ConfigType.INT, "9", 1, 17),
            whole("compression.zstd.level", ConfigType.INT, "3", -131_072, 22),
            flag("errors.deadletterqueue.group.enable"),
            longFrom("file.delete.delay.ms", 60_000, 0),
            longFrom("flush.messages", NO_LIMIT, 1),
            longFrom("flush.ms", NO_LIMIT, 0),
            replicas("follower.replication.throttled.replicas"),
            intFrom("index.interval.bytes", 4096, 0),
            replicas("leader.replication.throttled.replicas"),
            whole("max.decompressed.message.bytes", ConfigType.INT, "2147483639", 1, 2_147_483_639),
            new KafkaSetting("min.cleanable.dirty.ratio", ConfigType.DOUBLE, "0.5", "0 to 1", KafkaSetting::isRatio),
            flag("preallocate"),
            longFrom("remote.copy.lag.bytes", -1, -1),
            longFrom("remote.copy.lag.ms", 0, -1),
            flag("remote.log.delete.on.disable"),
            intFrom(SEGMENT_BYTES, 1 << 30, 14), // the limit of Kafka 3
            intFrom("segment.index.bytes", 10 << 20, 4),
            longFrom("segment.jitter.ms", 0, 0),
            longFrom("segment.ms", WEEK_MS, 1),
            flag("unclean.leader.election.enable"));

    /** Settings that only older versions of Kafka have. They are shown only if they are set. */
    static final Map<String, KafkaSetting> FORMER = byName(
            longFrom(DIFFERENCE_MS, NO_LIMIT, 0),
            flag("message.downconversion.enable"),
            new KafkaSetting(
                    "message.format.version",
                    ConfigType.STRING,
                    "",
                    "a version of Kafka",
                    Pattern.compile("[0-9][0-9A-Za-z.-]*").asMatchPredicate()));

    /** @throws Refusal if Kafka has no such setting */
    static KafkaSetting named(String name) {
        KafkaSetting setting = CURRENT.getOrDefault(name, FORMER.get(name));
        if (setting == null) {
            throw Refusal.invalid("correct the name '" + name + "': topics have no such setting");
        }
        return setting;
    }

    /** Whether Kafka has the setting, and it can have the value. */
    static boolean accepts(String name, String value) {
        KafkaSetting setting = CURRENT.getOrDefault(name, FORMER.get(name));
        return setting != null && setting.isValid.test(value);
    }

    /**
     * Returns a value without the blanks around it.
     *
     * @throws Refusal if the setting cannot have it
     */
    String checked(String value) {
        if (!isValid.test(value.trim())) {
            throw Refusal.invalid("use " + expected + " as " + name + ", not '" + value + "'");
        }
        return type == ConfigType.LIST ? String.join(",", items(value)) : value.trim();
    }

    /** The items of a list. */
    static List<String> items(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static Map<String, KafkaSetting> byName(KafkaSetting... settings) {
        Map<String, KafkaSetting> all = new LinkedHashMap<>();
        for (KafkaSetting setting : settings) {
            all.put(setting.name, setting);
        }
        return Collections.unmodifiableMap(all);
    }

    private static KafkaSetting longFrom(String name, long byDefault, long min) {
        return whole(name, ConfigType.LONG, Long.toString(byDefault), min, Long.MAX_VALUE);
    }

    private static KafkaSetting intFrom(String name, int byDefault, int min) {
        return whole(name, ConfigType.INT, Integer.toString(byDefault), min, Integer.MAX_VALUE);
    }

    private static KafkaSetting whole(String name, ConfigType type, String byDefault, long min, long max) {
        String range = min == Long.MIN_VALUE ? "up to " + max : "from " + min + " to " + max;
        return new KafkaSetting(name, type, byDefault, "a number " + range, text -> {
            try {
                long number = Long.parseLong(text);
                return number >= min && number <= max;
            } catch (NumberFormatException e) {
                return false;
            }
        });
    }

    private static boolean isRatio(String text) {
        try {
            double ratio = Double.parseDouble(text);
            return ratio >= 0 && ratio <= 1;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private static KafkaSetting flag(String name) {
        return new KafkaSetting(
                name,
                ConfigType.BOOLEAN,
                "false",
                "true or false",
                text -> List.of("true", "false").contains(text.toLowerCase(Locale.ROOT)));
    }

    /** The first value is the default. */
    private static KafkaSetting choice(String name, String... values) {
        return new KafkaSetting(
                name, ConfigType.STRING, values[0], "one of " + String.join(", ", values), List.of(values)::contains);
    }

    private static KafkaSetting replicas(String name) {
        return list(name, "", "* or a list of PARTITION:BROKER", REPLICA.asMatchPredicate());
    }

    private static KafkaSetting list(String name, String byDefault, String expected, Predicate<String> isItem) {
        return new KafkaSetting(
                name,
                ConfigType.LIST,
                byDefault,
                expected,
                text -> items(text).stream().allMatch(isItem));
    }
}
