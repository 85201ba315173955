package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.PayloadStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A store for a log in the journal that keeps nothing.
 *
 * @param onStore gets each entry, and may block like a disk
 */
record DiscardedPayloads(Consumer<EntryId> onStore) implements PayloadStore {
    @Override
    public void store(List<Command> commands) {
        commands.forEach(command -> onStore.accept(command.id()));
    }

    @Override
    public void truncate(long index) {}

    @Override
    public ByteBuffer withoutPayload(ByteBuffer command, int payloadBytesMin) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ByteBuffer withPayload(EntryId id, ByteBuffer command) {
        throw new UnsupportedOperationException();
    }
}
