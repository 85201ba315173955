package io.holdfast.consensus.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies entries without keeping a state, except for the last index if the test provides a place. Replies with the index. */
public class Forgetful extends GroupMachine {
    private static final long INSTALL_MS = 100;

    private final AtomicReference<@Nullable EntryId> disk;
    private final Supplier<@Nullable EntryId> copied;

    /** @param copied the checkpoint that it receives when it has to copy one */
    public Forgetful(@Nullable EntryId copied) {
        this(new AtomicReference<>(), () -> copied);
    }

    /**
     * @param disk how far it was, over restarts
     * @param copied the checkpoint that it receives when it has to copy one
     */
    public Forgetful(AtomicReference<@Nullable EntryId> disk, Supplier<@Nullable EntryId> copied) {
        super(
                GroupId.METADATA,
                new GroupListener() {},
                CompletableFuture.delayedExecutor(INSTALL_MS, TimeUnit.MILLISECONDS));
        this.disk = disk;
        this.copied = copied;
    }

    public static NewEntry entry(String command) {
        return new NewEntry(ByteBuffer.wrap(command.getBytes(UTF_8)), null);
    }

    @Override
    protected @Nullable EntryId load(EntryLog log) {
        return disk.get();
    }

    @Override
    protected ByteBuffer execute(EntryId id, ByteBuffer command) {
        return ByteBuffer.allocate(Long.BYTES).putLong(id.index()).flip();
    }

    @Override
    protected Step capture(EntryId appliedUpTo) {
        return () -> disk.set(appliedUpTo);
    }

    @Override
    protected Object fetch(int leaderNode, long minIndex) {
        EntryId checkpoint = copied.get();
        if (checkpoint == null) {
            throw new UnsupportedOperationException();
        }
        return checkpoint;
    }

    @Override
    protected EntryId endOf(Object fetched) {
        return (EntryId) fetched;
    }

    @Override
    protected EntryId adopt(Object fetched) {
        disk.set((EntryId) fetched);
        return (EntryId) fetched;
    }

    @Override
    protected void release() {}
}
