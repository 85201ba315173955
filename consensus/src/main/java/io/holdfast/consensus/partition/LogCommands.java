package io.holdfast.consensus.partition;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.proposal.RestoredBatches;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.MirrorDiscard;
import io.holdfast.internal.v1.MirrorFence;
import io.holdfast.internal.v1.MirrorIds;
import io.holdfast.internal.v1.MirrorNumbers;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.internal.v1.SplitCommand;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Commands that change a partition's log, other than appends. Each command is written as a Raft entry of its own. Commands activate a
 * hibernated partition, and only the partition's leader accepts them. Any thread; every failure is a {@link Refusal}.
 */
public final class LogCommands {
    private final PartitionReplica replica;

    LogCommands(PartitionReplica replica) {
        this.replica = replica;
    }

    /** Deletes the records before this offset. See {@link #trim(TrimCommand)}. */
    public CompletableFuture<Long> trim(long beforeOffset) {
        return trim(TrimCommand.newBuilder().setBeforeOffset(beforeOffset).build());
    }

    /** Deletes records, except for those that the command spares when it is applied. Completes with the log's new start offset. */
    public CompletableFuture<Long> trim(TrimCommand trim) {
        try {
            checkTrim(trim.getBeforeOffset());
        } catch (Refusal outOfRange) {
            return CompletableFuture.failedFuture(outOfRange);
        }
        TrimCommand.Builder command = trim.toBuilder();
        replica.log().gapBefore(trim.getBeforeOffset()).ifPresent(command::setGapFrom);
        return propose(entry -> entry.setTrim(command)).thenApply(PartitionReply::getLogStartOffset);
    }

    /** @throws Refusal unless readers can reach this offset */
    public void checkTrim(long beforeOffset) {
        if (beforeOffset > replica.highWatermark()) {
            throw replica.log().outOfRange(beforeOffset);
        }
        long stable = replica.stableOffset();
        if (beforeOffset > stable) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    "delete only the records before offset " + stable + ", or wait: an open transaction begins there",
                    Map.of("stable_offset", Long.toString(stable)));
        }
    }

    /**
     * Makes the partition refuse, from now on, records that were routed under an older version of the topic's keys.
     *
     * @return the end offset of the log when the command was applied
     */
    public CompletableFuture<Long> split(long keysVersion) {
        return propose(entry -> entry.setSplit(SplitCommand.newBuilder().setVersion(keysVersion)))
                .thenApply(PartitionReply::getSplitOffset);
    }

    private CompletableFuture<PartitionReply> propose(UnaryOperator<PartitionCommand.Builder> entry) {
        return replica.activate().thenCompose(ok -> replica.writes().propose(entry));
    }

    /**
     * Appends batches from a backup: either all of them or none. The log must end at {@code firstOffset} or be empty.
     *
     * @param skipFrom if the log ends at this offset, it skips to {@code firstOffset}; null if no gap is allowed
     * @param appendMs when the batches were first appended
     * @return the new end offset of the log
     */
    public CompletableFuture<Long> restore(
            @Nullable Long skipFrom, long firstOffset, long appendMs, List<RestoredBatches.Placed> batches) {
        return replica.activate()
                .thenCompose(ok -> replica.writes()
                        .propose(RestoredBatches.entry(
                                replica.writes().encoder(), skipFrom, firstOffset, appendMs, batches)))
                .thenApply(RestoredBatches::end);
    }

    /**
     * Writes an entry that changes nothing. Without it, Ratis may not notice that a new member has caught up until the idle group writes
     * its next entry.
     */
    public void nudge() {
        replica.writes().proposeQuietly(entry -> entry.setTrim(TrimCommand.getDefaultInstance()));
    }

    /**
     * Completes with the end offset of the log, whether or not the copy had an effect.
     *
     * @param liveFromMs live subscribers get the batches that were appended from this time on
     */
    public CompletableFuture<Long> copy(MirrorCopy copy, List<RestoredBatches.Placed> batches, long liveFromMs) {
        MirrorCopy.Builder command = copy.toBuilder();
        replica.log().gapBefore(copy.getStartOffset()).ifPresent(command::setGapFrom);
        return replica.activate()
                .thenCompose(ok -> replica.writes()
                        .propose(RestoredBatches.entry(
                                replica.writes().encoder(), command.build(), batches, liveFromMs)))
                .thenApply(PartitionReply::getHighWatermark);
    }

    public CompletableFuture<?> fence(MirrorFence fence) {
        return propose(entry -> entry.setMirrorFence(fence));
    }

    public CompletableFuture<?> discard(MirrorDiscard discard) {
        return propose(entry -> entry.setMirrorDiscard(discard)).thenRun(() -> {
            if (replica.log()
                    .isOffloaded(Math.max(discard.getFromOffset(), replica.log().firstOffset()))) {
                throw Refusal.invalid(
                        "delete the topic here, so that it is copied again: its diverged records from offset "
                                + discard.getFromOffset() + " on are already in the tier");
            }
        });
    }

    /** Changes the list of the partition's objects. Unlike the other methods, it blocks until the command is applied. */
    public void commit(TierCommand command) {
        propose(entry -> entry.setTier(command)).join();
    }

    public CompletableFuture<?> copy(MirrorNumbers numbers) {
        return propose(entry -> entry.setMirrorNumbers(numbers));
    }

    public CompletableFuture<?> copy(MirrorIds ids) {
        return propose(entry -> entry.setMirrorIds(ids));
    }
}
