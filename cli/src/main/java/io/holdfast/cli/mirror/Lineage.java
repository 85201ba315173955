package io.holdfast.cli.mirror;

import io.holdfast.cli.copy.BatchQueue;
import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.record.DeclaredNames;
import java.util.stream.IntStream;

/** Decides whether an existing topic may follow a source: only if no offset could get two records. */
record Lineage(MirroredTopic from, MirroredTopic to) {
    private static final String SAVE = "Save and remove them with holdfast mirror demote --save";

    CopiedTopic copied() {
        return new CopiedTopic(from, to);
    }

    boolean isFollowing() {
        return to.status().source().equals(from.identity());
    }

    /** Whether the source was promoted after it had followed the target, or the same source as the target. */
    boolean isSuccessor() {
        String former = from.status().source();
        return from.status().role() == MirrorStatus.Role.PROMOTED
                && !former.isEmpty()
                && !from.status().isFromBackup()
                && !(isFollowing() && to.status().isReadOnly())
                && (former.equals(to.identity()) || former.equals(to.status().source()));
    }

    /**
     * Whether a mirror's source was a topic or queue that ends by itself, and has ended. The mirror of any other topic outlives it, because
     * its deletion can be a mistake.
     *
     * @param sources the topics of the cluster with that id
     */
    static boolean hasEnded(MirroredTopic to, String clusterId, DescribedTopics sources) {
        MirroredTopic from = sources.found().get(to.name());
        MirrorStatus mirror = to.status();
        boolean endsByItself = mirror.topic().config().ephemeral()
                || to.queueGroups().stream()
                        .map(BackupCut.Queue::declared)
                        .anyMatch(queue -> queue != null
                                && queue.ownsTopic()
                                && (queue.declaration().autoDelete()
                                        || queue.declaration().arguments().containsKey("x-expires")));
        return (endsByItself || isEmptyAndUndeclared(to))
                && mirror.role() == MirrorStatus.Role.FOLLOWING
                && mirror.source().startsWith(clusterId + "/")
                && !sources.failures().containsKey(to.name())
                && (from == null || !mirror.source().equals(from.identity()));
    }

    /** A declaration is copied after its topic, so a queue can end in between. Its kind is then unknown, but its mirror has nothing to keep. */
    private static boolean isEmptyAndUndeclared(MirroredTopic mirror) {
        return mirror.status().queueGroups().contains(DeclaredNames.GROUP)
                && mirror.queueGroups().stream().allMatch(queue -> queue.declared() == null)
                && isEmpty(mirror);
    }

    /** Whether it never had a record, and waits for none. */
    private static boolean isEmpty(MirroredTopic topic) {
        return topic.partitions().stream()
                .allMatch(one -> one.problem().isEmpty() && one.highWatermark() == 0 && one.scheduled() == 0);
    }

    /** For a successor: the first offset of the target that it has not copied. */
    long divergesAt(int partition) {
        return Math.max(
                to.partitions().get(partition).start(),
                partition < from.partitions().size()
                        ? from.partitions().get(partition).promotedAt()
                        : 0);
    }

    /** Empty if it may follow. */
    String obstacle(HoldfastClient target) {
        if (from.identity().equals(to.identity())) {
            return "name two clusters: the source is the target";
        }
        if (from.status().isReadOnly() && from.status().source().equals(to.identity())) {
            return "the source is a mirror of the target, so nothing is copied before its promotion";
        }
        if (!to.status().isReadOnly()) {
            return isSuccessor()
                    ? "run holdfast mirror demote --save on the target: its topic still takes records"
                    : "the target has a topic of its own with this name. Delete it, or leave it out with --except";
        }
        if (isFollowing()) {
            return "";
        }
        if (!isSettled()) {
            return "a partition does not answer, or has an open transaction";
        }
        if (isSuccessor()) {
            if (needsWholeCopy()) {
                return "the target can have changes that the source lacks, and cannot drop them alone. "
                        + SourceCheck.COPY_AGAIN;
            }
            if (IntStream.range(0, to.partitions().size()).anyMatch(p -> hasDiverged(target, p))) {
                return "the target has records that the source lacks. " + SAVE;
            }
            return mayHaveOwnScheduled()
                    ? "the target has scheduled or prepared records that the source may lack. " + SAVE
                    : "";
        }
        if (to.status().source().isEmpty()) {
            return isEmpty(to) ? "" : "the target has other records. " + SourceCheck.COPY_AGAIN;
        }
        return "the source was created again, or is another cluster: the mirror follows "
                + to.status().source() + ", not " + from.identity() + ". " + SourceCheck.COPY_AGAIN;
    }

    /** Whether all partitions are known, and the records of the target are final. */
    boolean isSettled() {
        return from.partitions().stream().allMatch(one -> one.problem().isEmpty())
                && to.partitions().stream()
                        .allMatch(one -> one.problem().isEmpty() && one.end() == one.highWatermark());
    }

    /**
     * In a compacted topic or a stream, the diverged records can have replaced earlier ones. Deletions in a stream take no offset, so any
     * forced promotion can have missed some. In any topic, both sides can have used an offset.
     */
    boolean needsWholeCopy() {
        long room = to.keepTombstones() != null ? 0 : from.status().skip();
        return (to.status().topic().config().stream() != null && from.status().skip() > 0)
                || to.partitions().size() > from.partitions().size()
                || IntStream.range(0, to.partitions().size())
                        .anyMatch(p -> to.partitions().get(p).end()
                                > from.partitions().get(p).promotedAt() + room);
    }

    /** A planned promotion has taken all records of its source, so another mirror of that source has only copies. */
    private boolean mayHaveOwnScheduled() {
        return ScheduleCopy.hasAny(to)
                && (from.status().skip() > 0 || to.status().source().isEmpty());
    }

    private boolean hasDiverged(HoldfastClient target, int partition) {
        for (long offset = divergesAt(partition);
                offset < to.partitions().get(partition).recordsEnd(); ) {
            MirrorSource.Chunk chunk = HoldfastSource.read(target, to.status().partition(partition), offset, 1);
            BatchQueue rest = new BatchQueue(offset);
            rest.add(chunk.batches(), chunk.next());
            if (rest.bytes() > 0 || rest.read() == offset) {
                return true;
            }
            offset = rest.read();
        }
        return false;
    }
}
