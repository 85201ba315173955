package io.holdfast.node.deletion;

import com.google.common.collect.MapMaker;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.TopicRow;
import java.util.Map;

/**
 * Which records a copy keeps for its original. A copy learns late of the holders there, and the original can get a new queue group at any
 * time. So a copy removes no record before its original does. Any thread.
 */
public final class OriginalNeeds {
    /** In the memory of the leader only. A mirror repeats its report when it finds a lower offset here. */
    private final Map<PartitionReplica, Report> reports =
            new MapMaker().weakKeys().makeMap();

    private record Report(long epoch, long keptOffset) {}

    OriginalNeeds() {}

    /** The offset from which the mirrors of this partition must keep all records. A mirror passes on what its own source has reported. */
    public long keptByMirrors(TopicRow topic, PartitionReplica replica) {
        // Any topic but a stream can become compacted, and a mirror learns of that before it gets the next report.
        long kept = Mirrors.isCopy(topic) || topic.getConfig().hasStream()
                ? firstNeeded(topic, replica)
                : replica.compaction().state().getCompactedTo();
        return Math.min(kept, replica.relay().needed());
    }

    /** Takes the result of {@link #keptByMirrors} at the source of this replica. */
    public void reported(PartitionReplica replica, long epoch, long keptOffset) {
        reports.put(replica, new Report(epoch, keptOffset));
    }

    long firstNeeded(TopicRow topic, PartitionReplica replica) {
        if (!Mirrors.isCopy(topic)) {
            return RecordHolders.NONE;
        }
        Report report = reports.get(replica);
        return report != null
                        && Mirrors.follows(topic)
                        && report.epoch == topic.getMirror().getEpoch()
                ? report.keptOffset
                : RecordHolders.UNKNOWN;
    }
}
