package io.holdfast.node.scrub;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Adds an event of the cluster when a scrub or a read has found damage in the journal of this node. Any thread. */
final class JournalEvents {
    private final int nodeId;
    private final LongSupplier damagedFiles;
    private final Function<String, CompletableFuture<?>> record;
    private long reported;
    private boolean isSending;

    /**
     * @param damagedFiles counts from the start of the journals
     * @param record adds an event with this text
     */
    JournalEvents(int nodeId, LongSupplier damagedFiles, Function<String, CompletableFuture<?>> record) {
        this.nodeId = nodeId;
        this.damagedFiles = damagedFiles;
        this.record = record;
    }

    /** Reports what is new, or was not recorded at an earlier call. Does not block. */
    synchronized void report() {
        long count = damagedFiles.getAsLong();
        reported = count < reported ? 0 : reported;
        if (count > reported && !isSending) {
            CompletableFuture<?> sent = record.apply(
                    "the journal of node " + nodeId + " has a damaged file, which the node replaces; check its disk");
            isSending = true;
            sent.whenComplete((reply, failure) -> ended(failure == null, count));
        }
    }

    private synchronized void ended(boolean isRecorded, long count) {
        isSending = false;
        reported = isRecorded ? count : reported;
    }
}
