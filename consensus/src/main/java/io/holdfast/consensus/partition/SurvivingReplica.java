package io.holdfast.consensus.partition;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data of a replica whose group has no majority, so that Raft applies no further entries (docs/design/recovery.md). It reads the Raft log
 * itself. Methods block. One thread at a time per replica, which must not be opened or closed meanwhile.
 */
public final class SurvivingReplica {
    /** A former member that still has its replica must not take its own log for the longer one. */
    private static final long SKIPPED_ENTRIES = 1_000_000_000;

    private final PartitionHost partitions;
    private final PartitionReplica replica;
    private final ReplicatedGroup group;

    /**
     * Where the replica ends with all entries of its Raft log, up to the first damaged one.
     *
     * @param offset too high if some of the batches or commands that are not applied yet are duplicates, or will be refused
     * @param appliedOffset the records before it are certainly stored
     * @param appendMs of the last of those records; 0 if there is none
     * @param damage why the entries end here; null if the log is whole
     */
    public record End(
            EntryId entry,
            long offset,
            long appliedOffset,
            long appendMs,
            @Nullable String damage) {}

    public SurvivingReplica(PartitionHost partitions, PartitionReplica replica) {
        this.partitions = partitions;
        this.replica = replica;
        this.group = replica.group();
    }

    public End end() throws IOException {
        PartitionMachine open = replica.lifecycle().machine();
        EntryId applied = open == null ? checkpointed() : open.lastApplied();
        long appliedOffset = replica.ask(machine -> machine.log().nextOffset(), HibernatedLog::nextOffset);
        Appends rest = new Appends(appliedOffset);
        IntactEntries read = IntactEntries.visit(group, applied, rest);
        return new End(
                read.last().index() < 0 ? EntryId.NONE : read.last(),
                rest.endOffset,
                appliedOffset,
                lastAppendMs(appliedOffset),
                read.damage());
    }

    /** See {@link ReplicatedGroup#storedEnd}. */
    public EntryId storedEnd() throws IOException {
        return Comparators.max(EntryId.NONE, group.storedEnd(checkpointed()));
    }

    private EntryId checkpointed() throws IOException {
        PartitionCheckpoint checkpoint = partitions.rows(group.group()).checkpoint();
        return checkpoint == null
                ? new EntryId(0, -1)
                : new EntryId(checkpoint.getAppliedTerm(), checkpoint.getAppliedIndex());
    }

    private long lastAppendMs(long endOffset) throws IOException {
        try {
            long end = replica.log().recordsEnd(endOffset);
            List<BatchEntry> last = end <= replica.log().localStart()
                    ? List.of()
                    : replica.log().look(end - 1, end, 1).batches();
            return last.isEmpty() ? 0 : last.get(0).appendMs();
        } catch (DamagedLogException | Refusal reported) { // the other records can still be recovered
            return 0;
        } finally {
            replica.closeIfUnused(0);
        }
    }

    /** Fails if the closed replica cannot be opened, and marks it as stopped. */
    public void checkOpens() throws IOException {
        offline(Long.MAX_VALUE, 0, machine -> {});
    }

    /**
     * Makes the closed replica the only member of its group. After a failure or a crash, it must not be opened until a repeated call has
     * succeeded.
     *
     * @param partition whose recovery has chosen this replica
     * @param host of the replica
     * @return the offsets of the records that it has dropped, because their files are damaged
     */
    public List<OffsetRange> continueAlone(PartitionAssignment partition, GroupHost host, Peer self)
            throws IOException {
        PartitionRecovery recovery = partition.getRecovery();
        if (recovery.hasEmptyOn()) {
            group.delete();
            partitions.deleteData(group.group(), replica.damage() != null || replica.highWatermark() > 0);
        }
        List<OffsetRange> dropped = checkpointed().term() < recovery.getTerm() ? recover(partition) : List.of();
        partitions.restartLog(replica, host, new ClosedState(recovery.getTerm(), checkpointed(), List.of(self)));
        return dropped;
    }

    private List<OffsetRange> recover(PartitionAssignment partition) throws IOException {
        Survivor survivor = partition.getRecovery().getSurvivor();
        if (survivor.getIsDamaged()) {
            partitions.salvage(group.group());
        }
        List<OffsetRange> dropped = new ArrayList<>(partitions.dropped(group.group()));
        long reported = survivor.getLastIndex();
        long last = survivor.getIsDamaged() ? lastWithRecords(reported) : Long.MAX_VALUE;
        offline(last, reported, machine -> {
            // A follower can have acknowledged entries without knowing that they are committed.
            new LogWithoutGroup(group, machine.lastApplied(), last, reported).forEachAfter(0, machine::apply);
            long end = machine.log().nextOffset();
            // The replay can have trimmed these offsets, or moved them to the tier.
            long start = machine.log().startOffset();
            dropped.removeIf(range -> range.until() <= start);
            dropped.replaceAll(range -> new OffsetRange(Math.max(start, range.from()), range.until()));
            if (last != Long.MAX_VALUE && end < survivor.getEndOffset()) {
                dropped.add(new OffsetRange(end, survivor.getEndOffset()));
            }
            long index = Math.max(machine.lastApplied().index(), reported) + SKIPPED_ENTRIES;
            machine.recover(
                    partition, dropped, new EntryId(partition.getRecovery().getTerm(), index));
        });
        return dropped;
    }

    /** The last entry that can be applied. If the frames after the checkpoint are damaged, only the Raft log has records. */
    private long lastWithRecords(long reported) throws IOException {
        try {
            offline(Long.MAX_VALUE, reported, machine -> {});
            return Long.MAX_VALUE;
        } catch (DamagedLogException e) {
            EntryId checkpoint = checkpointed();
            offline(checkpoint.index(), reported, machine -> {}); // cuts those frames off
            return new LoggedAppends(
                            new LogWithoutGroup(group, checkpoint, Long.MAX_VALUE, reported), checkpoint.index())
                    .expected().required().stream()
                            .mapToLong(frame -> frame.index() - 1)
                            .min()
                            .orElse(Long.MAX_VALUE);
        }
    }

    private interface Work {
        void with(PartitionMachine machine) throws IOException;
    }

    /** Opens the state machine without its group, for the entries up to this index. */
    private void offline(long last, long reported, Work work) throws IOException {
        replica.opening();
        PartitionMachine machine = partitions.machine(replica, new LogEnds());
        try {
            machine.open(new LogWithoutGroup(group, checkpointed(), last, reported));
            work.with(machine);
        } catch (IOException | RuntimeException e) {
            replica.failed(e.toString());
            throw e;
        } finally {
            machine.close();
            replica.closed(partitions.hibernatedLog(group.group()));
        }
    }

    /** @param reported the index up to which the recovery counts on this log; 0 for no entry. Only damage after it may end the log */
    private record LogWithoutGroup(ReplicatedGroup group, EntryId checkpoint, long last, long reported)
            implements EntryLog {
        @Override
        public void forEachAfter(long checkpointIndex, Visitor visitor) throws IOException {
            IntactEntries read = IntactEntries.visit(group, checkpoint, (id, command) -> {
                if (id.index() <= last) {
                    visitor.visit(id, command);
                }
            });
            if (read.damage() != null && Math.max(0, read.last().index()) < reported) {
                throw new IOException(
                        "run holdfast cluster recover again if this lasts: the Raft log was damaged after the"
                                + " recovery had chosen it: " + read.damage());
            }
        }

        @Override
        public boolean contains(EntryId entry) {
            throw new UnsupportedOperationException("no leader reaches a closed replica");
        }

        @Override
        public long[] followerEnds() {
            return new long[0];
        }
    }

    /** Adds up the records of entries without applying them. */
    private static final class Appends implements EntryLog.Visitor {
        private long endOffset;

        Appends(long endOffset) {
            this.endOffset = endOffset;
        }

        @Override
        public void visit(EntryId id, ByteBuffer bytes) throws IOException {
            PartitionCommand command = CommandBytes.parse(bytes);
            endOffset = Math.max(endOffset, command.getAppend().getBeginOffset());
            for (BatchHeader batch : command.getAppend().getBatchesList()) {
                if (!batch.hasScheduled()) {
                    endOffset += (long) batch.getGapBefore() + batch.getRecordCount();
                }
            }
            MirrorCopy copy = command.getAppend().getMirror();
            endOffset = Math.max(endOffset, Math.max(copy.getNextOffset(), copy.getStartOffset()));
            if (!command.getMirrorFence().getReadOnly()) {
                endOffset += command.getMirrorFence().getSkip();
            }
        }
    }
}
