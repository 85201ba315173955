package io.holdfast.consensus.engine;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.GroupMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/** Keeps texts in the order of the log. Its disk survives it. */
final class TextMachine extends GroupMachine {
    private final Disk disk;
    /** By node id. */
    private final Map<Integer, Disk> others;

    private List<String> texts = new ArrayList<>();
    /** What happens to the next command instead of its effect; null for nothing special. */
    private volatile @Nullable Error error;

    private volatile boolean delaysCheckpoints;
    private volatile boolean waitsForPeer;

    private volatile String lastThread = "";

    /** The last checkpoint, and the machine that uses it. */
    static final class Disk {
        private volatile @Nullable Stored stored;
        private volatile @Nullable TextMachine machine;
    }

    private record Stored(
            EntryId end, List<String> texts, @Nullable ByteBuffer members) {}

    TextMachine(GroupId group, Disk disk, Map<Integer, Disk> others) {
        super(group, new GroupListener() {}, ForkJoinPool.commonPool());
        this.disk = disk;
        this.others = others;
        disk.machine = this;
    }

    List<String> texts() {
        return locked(() -> List.copyOf(texts));
    }

    @Override
    protected @Nullable EntryId load(EntryLog log) {
        Stored last = disk.stored;
        return last == null ? null : restore(last);
    }

    private EntryId restore(Stored last) {
        texts = new ArrayList<>(last.texts);
        if (last.members != null) {
            restoreMembers(last.members);
        }
        return last.end;
    }

    /** Name of the thread that applied the last text. */
    String lastThread() {
        return lastThread;
    }

    /** Runs the step under the state lock, as a copy does. */
    void holdLock(Runnable step) {
        locked(() -> {
            step.run();
            return this;
        });
    }

    /** Lets the next command fail. */
    void failWith(Error next) {
        error = next;
    }

    /** Texts that end with a 7 could block. */
    @Override
    protected @Nullable ByteBuffer tryExecute(EntryId id, ByteBuffer command) {
        return command.get(command.limit() - 1) == '7' ? null : execute(id, command);
    }

    @Override
    protected ByteBuffer execute(EntryId id, ByteBuffer command) {
        Error due = error;
        if (due != null) {
            throw due;
        }
        lastThread = Thread.currentThread().getName();
        texts.add(StandardCharsets.UTF_8.decode(command.duplicate()).toString());
        return command;
    }

    void delayCheckpoints(boolean isDelaying) {
        delaysCheckpoints = isDelaying;
    }

    @Override
    protected boolean mayCheckpoint() {
        return !delaysCheckpoints && !waitsForPeer;
    }

    void waitForPeer() {
        waitsForPeer = true;
    }

    @Override
    protected void stopWaitingForPeers() {
        waitsForPeer = false;
    }

    @Override
    protected Step capture(EntryId appliedUpTo) {
        Stored captured = new Stored(appliedUpTo, List.copyOf(texts), members());
        return () -> disk.stored = captured;
    }

    @Override
    protected Object fetch(int leaderNode, long minIndex) throws IOException {
        TextMachine leader = others.get(leaderNode).machine;
        if (leader == null) {
            throw new IOException("node " + leaderNode + " has no replica");
        }
        return leader.checkpointOf(minIndex);
    }

    private Object checkpointOf(long minIndex) throws IOException {
        ensureCheckpoint(minIndex);
        return Objects.requireNonNull(disk.stored);
    }

    @Override
    protected EntryId endOf(Object fetched) {
        return ((Stored) fetched).end;
    }

    @Override
    protected EntryId adopt(Object fetched) {
        disk.stored = (Stored) fetched;
        return restore((Stored) fetched);
    }

    @Override
    protected void release() {}
}
