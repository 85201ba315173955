package io.holdfast.consensus.partition;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.compaction.CompactionPass;
import io.holdfast.consensus.compaction.Compactions;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.internal.v1.CompactCommand;
import io.holdfast.internal.v1.CompactionState;
import io.holdfast.storage.log.OffsetRange;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Compaction of a replica. The leader decides which records the group removes; each replica rewrites its own files, also after aborts.
 * Any thread; the calls
 * block.
 */
public final class ReplicaCompaction implements ReplicaComponent {
    private static final long ENTRY_SECONDS_MAX = 30;

    private final PartitionReplica replica;

    ReplicaCompaction(PartitionReplica replica) {
        this.replica = replica;
    }

    /** How far the partition has been compacted. */
    public CompactionState state() {
        return replica.ask(open -> open.ask(PartitionState::compaction), HibernatedLog::compaction);
    }

    /** Append time of the first record from this offset on; {@code Long.MAX_VALUE} if there is none. */
    public long appendedMs(long offset) throws IOException {
        var batches = replica.log().look(offset, replica.highWatermark(), 1).batches();
        return batches.isEmpty() ? Long.MAX_VALUE : batches.get(0).appendMs();
    }

    /**
     * Removes superseded records on all replicas.
     *
     * @throws IOException if the pass did not finish; records that it removed stay removed, and the next pass continues
     */
    public void run(CompactionPass.Scope scope, CompactionPass pass) throws IOException, InterruptedException {
        pass.run(scope, command -> write(Compactions.limitingPasses(command)));
    }

    /**
     * Removes records on all replicas, whatever their keys.
     *
     * @param ranges in ascending order; at least one
     * @param isCompactedByKey if not, the log counts as compacted up to the last range, so that replicas rewrite a segment for few records too
     */
    public void remove(List<OffsetRange> ranges, boolean isCompactedByKey) throws IOException, InterruptedException {
        CompactCommand.Builder command = Compactions.command(ranges);
        if (!isCompactedByKey) {
            command.setCompactedTo(ranges.get(ranges.size() - 1).until());
        }
        write(Compactions.limitingPasses(command.build()));
    }

    /** Supplies a compaction pass with this replica's records. */
    public CompactionPass.Source source() {
        return replica.log()::look;
    }

    private void write(CompactCommand command) throws IOException, InterruptedException {
        try {
            replica.activate()
                    .thenCompose(ok -> replica.writes().propose(one -> one.setCompact(command)))
                    .get(ENTRY_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = FutureFailures.of(e);
            throw new IOException("could not write the compaction entry: " + cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException("the compaction entry was not written within " + ENTRY_SECONDS_MAX + " s", e);
        }
    }

    /** An open replica that {@link #hasWaste} stays active, because its files can be rewritten only while it is open. */
    @Override
    public boolean isActive() {
        return hasWaste();
    }

    /** Whether the replica is open and its files hold removed records that are worth a rewrite. */
    public boolean hasWaste() {
        return replica.ask(open -> open.log().hasWaste(open.compactedTo()), hibernated -> false);
    }

    /** Counts the trimmed records at the start of its oldest file as waste, if the replica is open and they have at least this size. */
    public void dropTrimmed(long bytesMin) {
        replica.ask(
                open -> {
                    open.log().dropTrimmed(bytesMin);
                    return true;
                },
                hibernated -> false);
    }

    /** Whether the files of this replica are rid of all replaced records and tombstones before an offset. A log's last record stays. */
    public boolean isCleanBefore(long offset) {
        CompactionState state = state();
        return state.getCompactedTo() >= offset
                && state.getTombstonesGoneTo() >= offset - 1
                && !replica.ask(open -> open.log().hasWasteBefore(offset), hibernated -> false);
    }

    /**
     * Rewrites some files of this replica without the removed records. Does nothing if the replica is hibernated.
     *
     * @param appendedBeforeMs only batches appended before this time are rewritten, so that lagging replicas can still copy the others
     * @param stop called before each piece of about 1 MiB; it may block, and true ends the rewrite
     * @return bytes freed; -1 if there was nothing to rewrite, or if a rewrite is not possible now
     */
    public long rewrite(long appendedBeforeMs, BooleanSupplier stop) throws IOException {
        try {
            return replica.ask(open -> open.rewrite(appendedBeforeMs, stop), hibernated -> -1L);
        } catch (Refusal e) {
            throw new IOException(e.message(), e);
        }
    }

    /**
     * Takes a step of an erasure; see {@link #rewrite}. It activates a hibernated partition.
     *
     * @param offsets from {@link Erasures#take}
     * @return whether no segment has the bytes of the records any more
     */
    public boolean erase(OffsetRange offsets, long appendedBeforeMs, BooleanSupplier stop) throws IOException {
        PartitionMachine open = replica.openMachine();
        if (open == null) {
            replica.activate();
            return false;
        }
        return open.erase(offsets, appendedBeforeMs, stop);
    }
}
