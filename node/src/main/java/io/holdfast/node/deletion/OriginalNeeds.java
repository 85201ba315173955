package io.holdfast.node.deletion;

import com.google.common.collect.MapMaker;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.TopicRow;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which records a copy keeps for its original. A copy learns late of the holders there, and the original can get a new queue group at any
 * time. So a copy removes no record before its original does. Any thread.
 */
public final class OriginalNeeds {
    /** In the memory of the leader only. A mirror repeats its report when it finds a lower offset here. */
    private final Map<PartitionReplica, Report> reports =
            new MapMaker().weakKeys().makeMap();

    private record Report(long epoch, long keptOffset, long localStart) {}

    OriginalNeeds() {}

    /** The offset from which the mirrors of this partition must keep all records. A mirror passes on what its own source has reported. */
    public long keptByMirrors(TopicRow topic, PartitionReplica replica) {
        // Any topic but a stream can become compacted, and a mirror learns of that before it gets the next report.
        long kept = Mirrors.isCopy(topic) || topic.getConfig().hasStream()
                ? firstNeeded(topic, replica)
                : replica.compaction().state().getCompactedTo();
        return Math.min(kept, replica.relay().needed());
    }

    /** Takes the result of {@link #keptByMirrors}, and the start of the local log, at the source of this replica. */
    public void reported(PartitionReplica replica, long epoch, long keptOffset, long localStart) {
        reports.put(replica, new Report(epoch, keptOffset, localStart));
    }

    long firstNeeded(TopicRow topic, PartitionReplica replica) {
        if (!Mirrors.isCopy(topic)) {
            return RecordHolders.NONE;
        }
        Report report = current(topic, replica);
        return report != null && Mirrors.follows(topic) ? report.keptOffset : RecordHolders.UNKNOWN;
    }

    /** The queue groups of the original can need the records from this offset on, and a copy gets the groups last. */
    long firstLocal(TopicRow topic, PartitionReplica replica) {
        if (!Mirrors.isReadOnly(topic)) {
            return RecordHolders.NONE;
        }
        Report report = current(topic, replica);
        return report == null ? RecordHolders.UNKNOWN : report.localStart;
    }

    private @Nullable Report current(TopicRow topic, PartitionReplica replica) {
        Report report = reports.get(replica);
        return report != null && report.epoch == topic.getMirror().getEpoch() ? report : null;
    }
}
