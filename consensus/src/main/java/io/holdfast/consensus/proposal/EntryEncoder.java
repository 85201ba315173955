package io.holdfast.consensus.proposal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.component.Proposal;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.StreamRules;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the entries of a partition. The bytes of small batches are written to the Raft log as well as to the segment, which costs less
 * than a second flush. If a partition without a journal appends more than {@link #KEPT_BYTES_PER_SECOND}, its batches are written only to the segment,
 * because fewer and larger entries are then more efficient (docs/design/log.md). Any thread.
 */
public final class EntryEncoder {
    static final int KEPT_BYTES_MAX = 32 << 10;
    static final long KEPT_BYTES_PER_SECOND = 2 << 20;
    /** Bounds the burst that is allowed above the rate, and the time until an exceeded rate is forgotten. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier clockMs;
    private final LongSupplier nanos;
    /** 0 if the Raft log has files of its own. */
    private volatile int journalPayloadBytesMax;

    private volatile Supplier<@Nullable StreamRules> streamRules = () -> null;
    /** Time at which all bytes appended so far would have been written at exactly that rate. */
    private long doneNanos;

    /**
     * @param clockMs the leader's wall clock
     * @param nanos a monotonic clock
     */
    public EntryEncoder(LongSupplier clockMs, LongSupplier nanos) {
        this.clockMs = clockMs;
        this.nanos = nanos;
        this.doneNanos = nanos.getAsLong() - PATIENCE_NANOS;
    }

    /** Whether the entries go to a log that all partitions share. */
    boolean hasJournal() {
        return journalPayloadBytesMax > 0;
    }

    /**
     * Encodes an entry with appends and with commands that are applied after them. Either list may be empty. The bytes of a batch are
     * copied at most once.
     */
    NewEntry encode(List<BatchAppend> appends, List<Proposal> commands) {
        PartitionCommand.Builder command = PartitionCommand.newBuilder().setNowMs(clockMs.getAsLong());
        for (Proposal one : commands) {
            command.addComponents(one.command());
        }
        if (appends.isEmpty()) {
            return entry(command, null);
        }
        AppendCommand.Builder append = AppendCommand.newBuilder();
        addStreamRules(append);
        int bytes = 0;
        for (BatchAppend one : appends) {
            append.addBatches(one.header());
            bytes += one.payloadBytes();
        }
        return isKept(bytes)
                ? entry(command.setAppend(append.setPayload(joined(appends))), NewEntry.IN_COMMAND)
                : entry(command.setAppend(append), bytes == 0 ? null : payload(appends, bytes));
    }

    /** Encodes an entry that appends batches, whose bytes are the payload. */
    NewEntry encode(PartitionCommand.Builder command, AppendCommand.Builder append, ByteBuffer payload) {
        addStreamRules(append);
        ByteBuffer beside = payload.hasRemaining() ? payload : null;
        if (isKept(payload.remaining())) {
            append.setPayload(UnsafeByteOperations.unsafeWrap(payload));
            beside = NewEntry.IN_COMMAND;
        }
        return entry(command.setAppend(append), beside);
    }

    private static NewEntry entry(PartitionCommand.Builder command, @Nullable ByteBuffer payload) {
        return new NewEntry(ByteBuffer.wrap(command.build().toByteArray()), payload);
    }

    private boolean isKept(int bytes) {
        return hasJournal() ? bytes > 0 && bytes <= journalPayloadBytesMax : isSmallAndSlow(bytes);
    }

    private synchronized boolean isSmallAndSlow(int bytes) {
        long now = nanos.getAsLong();
        boolean isSlow = doneNanos - now <= 0;
        long from = Math.max(doneNanos - now, -PATIENCE_NANOS);
        long took = bytes * TimeUnit.SECONDS.toNanos(1) / KEPT_BYTES_PER_SECOND;
        doneNanos = now + Math.min(from + took, PATIENCE_NANOS);
        return bytes > 0 && bytes <= KEPT_BYTES_MAX && isSlow;
    }

    /** Refers to the batches without copying them. */
    private static ByteString joined(List<BatchAppend> appends) {
        ByteString all = ByteString.EMPTY;
        for (BatchAppend one : appends) {
            if (one.payloadBytes() > 0) {
                all = all.concat(UnsafeByteOperations.unsafeWrap(one.bytes()));
            }
        }
        return all;
    }

    private static ByteBuffer payload(List<BatchAppend> appends, int bytes) {
        BatchAppend first = appends.get(0);
        if (appends.size() == 1 && !first.terms().areBytesLent()) {
            return first.bytes().duplicate();
        }
        ByteBuffer all = ByteBuffer.allocate(bytes);
        for (BatchAppend one : appends) {
            if (one.payloadBytes() > 0) {
                all.put(one.bytes().duplicate());
            }
        }
        return all.flip();
    }

    /** See {@link io.holdfast.consensus.raft.ReplicatedGroup#journalPayloadBytesMax}. */
    void setJournalPayloadBytesMax(int bytes) {
        journalPayloadBytesMax = bytes;
    }

    /** @param rules null unless the topic is a stream */
    public void setStreamRules(Supplier<@Nullable StreamRules> rules) {
        streamRules = rules;
    }

    private void addStreamRules(AppendCommand.Builder append) {
        StreamRules rules = streamRules.get();
        if (rules != null) {
            append.setStream(rules);
        }
    }
}
