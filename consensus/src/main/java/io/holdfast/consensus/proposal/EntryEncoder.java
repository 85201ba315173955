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
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the entries of a partition. The bytes of small batches are written to the Raft log as well as to the segment, which costs less
 * than a second flush (docs/design/log.md). Any thread.
 */
public final class EntryEncoder {

    private final LongSupplier clockMs;
    private final IntSupplier journalPayloadBytesMax;
    private volatile Supplier<@Nullable StreamRules> streamRules = () -> null;

    /**
     * @param clockMs the leader's wall clock
     * @param journalPayloadBytesMax see {@link io.holdfast.consensus.raft.ReplicatedGroup#journalPayloadBytesMax}
     */
    public EntryEncoder(LongSupplier clockMs, IntSupplier journalPayloadBytesMax) {
        this.clockMs = clockMs;
        this.journalPayloadBytesMax = journalPayloadBytesMax;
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
        return bytes > 0 && bytes <= journalPayloadBytesMax.getAsInt();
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
