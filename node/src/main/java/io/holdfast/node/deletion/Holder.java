package io.holdfast.node.deletion;

import io.holdfast.consensus.metadata.StreamGroups;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;

/** Who can still need records, and against which causes. No switch has a default, so each new pair must be decided. */
public enum Holder {
    QUEUE_GROUP("a queue group"),
    CONSUMER_GROUP("a consumer group"),
    SNAPSHOT("a snapshot"),
    BOUND_QUEUE("a bound queue"),
    ORIGINAL("the original of this copy"),
    /** Asked after those above, because the sessions search only the records that these let go. */
    SESSION("MQTT sessions"),
    BACKUP("a running backup");

    private final String text;

    Holder(String text) {
        this.text = text;
    }

    /** For messages to users. */
    public String text() {
        return text;
    }

    /** Whether the positions of consumer groups can keep any record of such a topic. */
    public static boolean heedsConsumerGroups(TopicConfig config) {
        return config.getProtectUnsettled()
                || config.getSettled() == SettledRetention.SETTLED_RETENTION_INTEREST
                || config.getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }

    boolean keepsAgainst(Cause cause, TopicRow topic, boolean isDiskFull) {
        boolean protects = topic.getConfig().getProtectUnsettled();
        // The user has not chosen the limits of that topic.
        boolean isFallback = TopicRole.FALLBACK.isOf(topic);
        return switch (this) {
            case QUEUE_GROUP ->
                switch (cause) {
                    case AGE, SIZE -> protects;
                    case SETTLED, COMPACTION, OFFLOAD -> true;
                    case STREAM_SETTLED, STREAM, TRIM, SOURCE -> false;
                };
            case CONSUMER_GROUP ->
                switch (cause) {
                    case AGE, SIZE -> protects;
                    case SETTLED -> true;
                    case COMPACTION, STREAM_SETTLED, STREAM, TRIM, SOURCE, OFFLOAD -> false;
                };
            case SNAPSHOT ->
                switch (cause) {
                    case AGE, SETTLED, STREAM_SETTLED, OFFLOAD -> true;
                    case SIZE -> protects;
                    case COMPACTION, STREAM, TRIM, SOURCE -> false;
                };
            case BOUND_QUEUE, ORIGINAL ->
                switch (cause) {
                    case AGE, SIZE, SETTLED, COMPACTION, STREAM, TRIM, OFFLOAD -> true;
                    case STREAM_SETTLED -> false;
                    case SOURCE -> false; // the source has asked its own holders
                };
            case SESSION ->
                switch (cause) {
                    case AGE ->
                        protects
                                || (isFallback
                                        && topic.getConfig().getRetainFor().equals(SubjectHomes.FALLBACK_AGE));
                    case SIZE -> protects || isFallback;
                    case SETTLED, OFFLOAD -> true;
                    case STREAM -> StreamGroups.hasSettledRetention(topic);
                    case COMPACTION, STREAM_SETTLED, TRIM, SOURCE -> false;
                };
            case BACKUP ->
                switch (cause) {
                    case AGE, SIZE, SETTLED, STREAM -> !isDiskFull;
                    case COMPACTION, TRIM, SOURCE -> true;
                    case STREAM_SETTLED, OFFLOAD -> false;
                };
        };
    }
}
