package io.holdfast.consensus.partition;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the payloads of a partition's commands in the segments of its log. */
final class SegmentPayloads implements PayloadStore {
    private final Supplier<PartitionLog> log;
    private final Lock sameLog;
    /** The log was opened with a checkpoint that has the entries up to here. */
    private volatile long openedAt = -1;

    /** @param sameLog while it is held, no copy replaces the log */
    SegmentPayloads(Supplier<PartitionLog> log, Lock sameLog) {
        this.log = log;
        this.sameLog = sameLog;
    }

    /** Called before a log is used that was loaded or copied with a checkpoint of this index. */
    void continueAfter(long index) {
        openedAt = index;
    }

    @Override
    public @Nullable ByteBuffer withoutPayload(ByteBuffer command, int payloadBytesMin) {
        PartitionCommand parsed;
        try {
            parsed = CommandBytes.parse(command);
        } catch (IOException e) {
            return null; // the replica reports it when it applies the command
        }
        if (parsed.getAppend().getPayload().size() < payloadBytesMin) {
            return null;
        }
        PartitionCommand.Builder rest = parsed.toBuilder();
        rest.getAppendBuilder().clearPayload();
        return ByteBuffer.wrap(rest.build().toByteArray());
    }

    @Override
    public void store(List<Command> commands) throws IOException {
        sameLog.lock();
        try {
            for (Command command : commands) {
                ByteBuffer payload =
                        command.beside().hasRemaining() ? command.beside() : CommandBytes.payload(command.bytes());
                if (payload.hasRemaining() && command.id().index() > openedAt) {
                    log.get().writeAhead(PartitionMachine.frame(command.id()), payload);
                }
            }
            log.get().flush();
        } finally {
            sameLog.unlock();
        }
    }

    @Override
    public void truncate(long index) {
        sameLog.lock();
        try {
            log.get().truncate(index);
        } finally {
            sameLog.unlock();
        }
    }

    @Override
    public ByteBuffer withPayload(EntryId id, ByteBuffer command) throws IOException {
        ByteBuffer payload;
        sameLog.lock();
        try {
            payload = log.get().readPayload(PartitionMachine.frame(id));
        } finally {
            sameLog.unlock();
        }
        PartitionCommand.Builder whole = CommandBytes.parse(command).toBuilder();
        whole.getAppendBuilder().setPayload(UnsafeByteOperations.unsafeWrap(payload));
        return ByteBuffer.wrap(whole.build().toByteArray());
    }
}
