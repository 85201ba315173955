package io.holdfast.node.admin;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Bounds;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.StreamConfig;
import io.holdfast.v1.TopicConfig;

/** Validates the settings of a topic that is a stream. Each check throws a {@link Refusal}. */
public final class StreamSettings {
    private static final int JSON_BYTES_MAX = 160 << 10;
    private static final long AGE_MS_MIN = 100;
    private static final long FIRST_OFFSET_MAX = 1L << 53;

    private StreamSettings() {}

    static void checkNew(String name, boolean hasOtherUse) {
        if (hasOtherUse || RecordSubjects.ofTopic(name) == null) {
            throw Refusal.invalid(
                    "give a stream a name that is a valid subject, and neither dead letters nor a project");
        }
    }

    static void check(TopicConfig topic) {
        StreamConfig stream = topic.getStream();
        if (topic.getPartitions() > 1) {
            throw Refusal.invalid("use one partition for a stream");
        }
        if (topic.hasRetainFor()
                || topic.getRetainBytes() != 0
                || topic.hasCompaction()
                || topic.getProtectUnsettled()
                || topic.getSettledValue() > SettledRetention.SETTLED_RETENTION_KEEP_VALUE) {
            throw Refusal.invalid(
                    "use the limits of the stream instead of retain_for, retain_bytes, settled, protect_unsettled and compaction");
        }
        if (topic.hasKeepSettledFor()) {
            throw Refusal.invalid("remove keep_settled_for: a stream cannot have it");
        }
        if (Longs.min(
                                stream.getRecordsMax(),
                                stream.getBytesMax(),
                                stream.getSubjectRecordsMax(),
                                stream.getRecordBytesMax(),
                                stream.getFirstOffset())
                        < 0
                || stream.getFirstOffset() > FIRST_OFFSET_MAX) {
            throw Refusal.invalid("use limits of 0 or more, and a first_offset of at most 2^53");
        }
        if (stream.getSettled() == SettledRetention.UNRECOGNIZED) {
            throw Refusal.invalid("choose a retention that this version knows");
        }
        if (stream.hasAgeMax()) {
            Bounds.millis("age_max", stream.getAgeMax(), AGE_MS_MIN, 1000 * TopicSettings.SECONDS_MAX);
        }
        checkJson(stream.getJetstreamJsonBytes());
    }

    public static void checkJson(ByteString json) {
        if (json.size() > JSON_BYTES_MAX) {
            throw Refusal.invalid(
                    "shorten the description or the metadata: a declaration may have " + JSON_BYTES_MAX + " bytes");
        }
    }

    static void checkChange(TopicConfig before, TopicConfig after) {
        StreamConfig old = before.getStream();
        StreamConfig next = after.getStream();
        if (before.hasStream() != after.hasStream() || isWorkQueue(old) != isWorkQueue(next)) {
            throw Refusal.invalid(
                    "create a new topic: only then is it decided whether it is a stream, and whether that is a work queue");
        }
        if ((old.getSealed() && !next.getSealed())
                || (old.getDenyDelete() && !next.getDenyDelete())
                || (old.getDenyPurge() && !next.getDenyPurge())) {
            throw Refusal.invalid("keep sealed, deny_delete and deny_purge: they cannot be turned off");
        }
    }

    private static boolean isWorkQueue(StreamConfig stream) {
        return stream.getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }
}
