package io.holdfast.consensus.metadata;

import com.google.protobuf.util.Durations;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.Compaction;
import io.holdfast.v1.TopicConfig;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The topic that stores the schema registry. Only the registry, restores and mirrors change it. A client of an earlier version can have
 * created a topic with its name, so the registry's has a mark in its settings, which every copy keeps.
 */
public final class SchemaTopic {
    public static final String NAME = "holdfast-schemas";
    public static final String RESERVED = "choose another topic: '" + NAME + "' belongs to the schema registry";
    /** So many rows with the longest subject fit a batch. Only the deletion of a subject can need several batches. */
    public static final int BATCH_ROWS_MAX = 128;

    private static final String MARK = "holdfast.schema.registry";

    /** Tombstones stay, so that neither a mirror nor a backup can be too far behind. */
    public static final TopicConfig CONFIG = TopicConfig.newBuilder()
            .setCompaction(Compaction.newBuilder().setKeepTombstones(Durations.fromDays(365_000)))
            .putKafkaSettings(MARK, "true")
            .build();

    private SchemaTopic() {}

    public static boolean isRegistry(@Nullable TopicRow topic) {
        return topic != null
                && topic.getName().equals(NAME)
                && topic.getConfig().containsKafkaSettings(MARK);
    }

    public static boolean isRegistry(String name, Map<String, String> kafkaSettings) {
        return name.equals(NAME) && kafkaSettings.containsKey(MARK);
    }

    /** Whether the end of the topic has moved so far that a recovery has skipped offsets. Rows can then be lost. */
    public static boolean isSkip(long oldEnd, long newEnd) {
        return newEnd - oldEnd >= Recoveries.SKIP_MIN / 2;
    }
}
