package io.holdfast.consensus.raft;

import io.holdfast.storage.log.FailedWriteException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class of the state machines for Raft groups. It tracks the applied index, takes checkpoints, and copies a checkpoint from the leader
 * if the replica is too far behind. It does not know how entries are replicated: a {@link ReplicatedGroup} calls it.
 *
 * <p>Any thread may call. Apply, install and the capture of a checkpoint exclude each other under the state lock ({@link #locked}). A
 * checkpoint is flushed after that lock is released. The applied index changes after the
 * effect of an entry, never before. After an install, entries that the copied state already includes are skipped. After a crash, the replica
 * loads its last checkpoint and applies the entries after it again.
 */
public abstract class GroupMachine {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMachine.class);
    private static final EntryId NOTHING = new EntryId(0, -1);
    private static final long COPY_RETRY_SECONDS = 3;

    private final GroupId groupId;
    private final GroupListener listener;
    private final Executor installer;
    private final ReentrantLock stateLock = new ReentrantLock();
    /** Held from the capture of a checkpoint until it is stored. Taken before the state lock. */
    private final Object checkpointLock = new Object();

    private final Object fetchLock = new Object();
    private volatile @Nullable EntryLog log;
    /** Changed under the state lock. */
    private volatile EntryId lastApplied = NOTHING;

    private volatile @Nullable EntryId checkpointed;
    private volatile @Nullable ByteBuffer members;
    /** True from the moment a copied checkpoint is in use until the Raft log continues after it. */
    private volatile boolean installed;

    private final AtomicInteger copies = new AtomicInteger();
    private final AtomicBoolean isCheckpointUrgent = new AtomicBoolean();
    private volatile boolean closed;
    private volatile @Nullable String damage;

    /** @param installer runs copies of checkpoints, which block */
    protected GroupMachine(GroupId groupId, GroupListener listener, Executor installer) {
        this.groupId = groupId;
        this.listener = listener;
        this.installer = installer;
    }

    public final GroupId groupId() {
        return groupId;
    }

    /** Why this replica has stopped; null if it has not. */
    public final @Nullable String damage() {
        return damage;
    }

    /** Whether this replica copies a checkpoint, or waits for its turn to do so. */
    public final boolean isCopying() {
        return copies.get() > 0;
    }

    /** The last entry whose effect is in place. Its index is -1 if there is none. */
    public final EntryId lastApplied() {
        return lastApplied;
    }

    /** The last entry that the stored checkpoint includes; null if there is no checkpoint. */
    public final @Nullable EntryId checkpointed() {
        return checkpointed;
    }

    /** The members as of the last applied entry, as passed to {@link #skip}; null if there was no such entry. */
    public final @Nullable ByteBuffer members() {
        return members;
    }

    // ---- implemented by each state machine

    /** Loads the state of the last checkpoint. Returns null if there is none. */
    protected abstract @Nullable EntryId load(EntryLog log) throws IOException;

    /** Applies one command. The caller that proposed it receives the result. */
    protected abstract ByteBuffer execute(EntryId id, ByteBuffer command) throws IOException;

    /** As {@link #execute}, if that neither waits for the disk nor takes long. Otherwise it returns null, and changes nothing. */
    protected @Nullable ByteBuffer tryExecute(EntryId id, ByteBuffer command) throws IOException {
        return null;
    }

    /** Called before {@link #execute}, without the state lock. It may block until the disk has caught up. */
    protected void awaitRoom() throws IOException {}

    /**
     * Captures the current state, as of this entry. Called under the state lock, so it must not flush.
     *
     * @return stores that state durably. It runs without the state lock, while later entries are applied, and before the next capture
     */
    protected abstract Step capture(EntryId appliedUpTo) throws IOException;

    /** Returns false while a peer is catching up, because the Raft log is purged after a checkpoint, and the peer still needs its entries. */
    protected boolean mayCheckpoint() {
        return true;
    }

    /** The peers that are catching up must do without the entries, so that {@link #mayCheckpoint} is true. Called under the state lock. */
    protected void stopWaitingForPeers() {}

    /**
     * Copies a checkpoint from the leader to disk. It must include at least this Raft index. Other operations continue meanwhile.
     *
     * @return the input for {@link #adopt}
     */
    protected abstract Object fetch(int leaderNode, long minIndex) throws IOException;

    /** The last entry that a fetched checkpoint includes. */
    protected abstract EntryId endOf(Object fetched);

    /** Replaces the state on disk and in memory by the copy. Called under the state lock. */
    protected abstract EntryId adopt(Object fetched) throws IOException;

    /** Closes what {@link #load} and {@link #adopt} opened. */
    protected abstract void release() throws IOException;

    /** Called after each applied entry, when its effect and the new index are visible. */
    protected void applied() {}

    /** Whether the leader should tell this replica of each commit at once, and not with its next message. Does not block. */
    public boolean awaitsCommits() {
        return true;
    }

    /** Whether the disk has room for entries of the leader; see {@link DiskRoom#takesEntries}. Does not block. */
    public boolean takesEntries(Supplier<DiskRoom.Entries> entries) {
        return true;
    }

    /** Whether a command adds records. */
    public boolean hasRecords(ByteBuffer command) {
        return false;
    }

    // ---- payloads, for state machines that have them

    /** The payload of an entry that was written; {@link NewEntry#IN_COMMAND} if the command includes it. */
    public CompletableFuture<ByteBuffer> read(EntryId id, ByteBuffer command) {
        throw new UnsupportedOperationException(groupId + " has no payloads");
    }

    /** Forgets the payloads of entries from this index on, because the leader replaces these entries. */
    public void truncate(long index) {}

    /** For a Raft log whose entries arrive with their payloads in the commands. Null if commands have no payloads. */
    public @Nullable PayloadStore payloadStore() {
        return null;
    }

    /** Whether this replica has ever stored a payload. If so, an empty Raft log means that entries were lost. */
    public boolean hasPayloads() {
        return false;
    }

    /** Payloads of entries before this index may no longer exist here. A follower that needs them must copy a checkpoint. */
    public long payloadsFrom() {
        return 0;
    }

    // ---- for state machines

    /** Takes over the members that a checkpoint names. */
    protected final void restoreMembers(ByteBuffer fromCheckpoint) {
        members = fromCheckpoint.hasRemaining() ? fromCheckpoint : null;
    }

    /** Something that needs a lock, and has a result. */
    protected interface Locked<T, E extends Exception> {
        T get() throws E;
    }

    /** Runs a short action under the state lock. */
    protected final <T, E extends Exception> T locked(Locked<T, E> action) throws E {
        stateLock.lock();
        try {
            return action.get();
        } finally {
            stateLock.unlock();
        }
    }

    /** Runs an action while no other thread stores or adopts a checkpoint. Do not call it under the state lock. */
    protected final <T> T betweenCheckpoints(Locked<T, IOException> action) throws IOException {
        synchronized (checkpointLock) {
            return action.get();
        }
    }

    /** The last log index of each follower; empty if this replica does not lead. */
    protected final long[] followerEnds() {
        EntryLog open = log;
        return open == null ? new long[0] : open.followerEnds();
    }

    /** The last applied entry; null if there is none, or if the checkpoint includes it. */
    public final @Nullable EntryId appliedAfterCheckpoint() {
        EntryId applied = lastApplied;
        return applied.index() < 0 || applied.equals(checkpointed) ? null : applied;
    }

    /** A step that uses the disk. */
    protected interface Step {
        void run() throws IOException;
    }

    /**
     * Runs a step of {@link #fetch} that changes files which a later machine of the same group would use. Do not call it under the state
     * lock. After {@link #close} has returned, no step is running and none will run.
     *
     * @throws IOException if this machine is closed
     */
    protected final void whileOpen(Step step) throws IOException {
        synchronized (fetchLock) {
            checkOpen();
            step.run();
        }
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException(groupId + " was closed while it copied a checkpoint");
        }
    }

    /** Ensures that there is a checkpoint of at least this index, for a peer that asks for one. Do not call it under the state lock. */
    protected final void ensureCheckpoint(long minIndex) throws IOException {
        synchronized (checkpointLock) {
            EntryId last = checkpointed;
            if (lastApplied.index() < Math.max(0, minIndex) || damage != null || closed) {
                throw new IOException(groupId + " has applied entries up to " + lastApplied.index()
                        + ", but a checkpoint of " + minIndex + " was requested");
            }
            if (last == null || last.index() < minIndex) {
                checkpointAnew();
            }
        }
    }

    /** Stores a checkpoint, also of changes that were made without an entry. Do not call it under the state lock. */
    protected final void checkpointAnew() throws IOException {
        synchronized (checkpointLock) {
            store(locked(() -> {
                if (damage != null) { // an entry may have been applied in part
                    throw new IOException(groupId + " has stopped: " + damage);
                }
                return captureNow();
            }));
        }
    }

    private record Captured(EntryId end, Step storing) {}

    private Captured captureNow() throws IOException {
        try {
            return new Captured(lastApplied, capture(lastApplied));
        } catch (IOException | RuntimeException e) {
            stop(e);
            throw e;
        }
    }

    /** A failure stops the replica, because the next capture would lack the changes of this one. */
    private void store(Captured captured) throws IOException {
        try {
            captured.storing.run();
        } catch (IOException | RuntimeException e) {
            stop(e);
            throw e;
        }
        checkpointed = captured.end;
    }

    // ---- called by the group

    /** Loads the last checkpoint. Called once, before anything else. */
    public final void open(EntryLog entries) throws IOException {
        stateLock.lock();
        try {
            log = entries;
            EntryId loaded = load(entries);
            checkpointed = loaded;
            if (loaded != null) {
                lastApplied = loaded;
            }
        } finally {
            stateLock.unlock();
        }
    }

    /**
     * Applies a committed entry. Entries come in the order of the log, from one thread at a time. An entry that a copied checkpoint includes
     * has no effect, and an empty result.
     *
     * @throws IllegalStateException if the entry cannot be applied; the replica has then stopped
     */
    public final ByteBuffer apply(EntryId id, ByteBuffer command) {
        try {
            awaitRoom();
        } catch (IOException e) {
            throw cannotApply(id, e);
        }
        stateLock.lock();
        try {
            return id.index() <= lastApplied.index() ? ByteBuffer.allocate(0) : executed(id, execute(id, command));
        } catch (IOException | RuntimeException | Error e) { // also if threads or memory are short
            throw cannotApply(id, e);
        } finally {
            stateLock.unlock();
        }
    }

    /**
     * As {@link #apply}, for a thread that must not wait.
     *
     * @return null if the entry could wait for a lock or for the disk. Nothing has changed then
     */
    public final @Nullable ByteBuffer tryApply(EntryId id, ByteBuffer command) {
        if (!stateLock.tryLock()) {
            return null;
        }
        try {
            if (id.index() <= lastApplied.index()) {
                return ByteBuffer.allocate(0);
            }
            ByteBuffer reply = tryExecute(id, command);
            return reply == null ? null : executed(id, reply);
        } catch (IOException | RuntimeException | Error e) {
            throw cannotApply(id, e);
        } finally {
            stateLock.unlock();
        }
    }

    private ByteBuffer executed(EntryId id, ByteBuffer reply) {
        lastApplied = id;
        applied();
        return reply;
    }

    private IllegalStateException cannotApply(EntryId id, Throwable cause) {
        stop(cause);
        return new IllegalStateException(groupId + " cannot apply entry " + id.index(), cause);
    }

    /**
     * Passes a committed entry that has no command.
     *
     * @param newMembers the members of the group from this entry on, if its log does not keep them; otherwise null
     */
    public final void skip(EntryId id, @Nullable ByteBuffer newMembers) {
        stateLock.lock();
        try {
            if (id.index() > lastApplied.index()) {
                members = newMembers == null ? members : newMembers;
                lastApplied = id;
                applied();
            }
        } finally {
            stateLock.unlock();
        }
    }

    /** The log has little room left, so the next {@link #checkpoint} does not wait for peers that are catching up. Does not block. */
    public final void urgeCheckpoint() {
        isCheckpointUrgent.set(true);
    }

    /**
     * Stores a checkpoint, unless there is a reason to wait. Entries are applied while it is flushed.
     *
     * @return the last entry that the checkpoint includes; null if none was stored. The log must keep the entries after it
     */
    public final @Nullable EntryId checkpoint() throws IOException {
        synchronized (checkpointLock) {
            Captured captured;
            stateLock.lock();
            try {
                if (isCheckpointUrgent.getAndSet(false)) {
                    stopWaitingForPeers();
                }
                if (closed || installed || damage != null || lastApplied.index() < 0 || !mayCheckpoint()) {
                    return null;
                }
                if (lastApplied.equals(checkpointed)) {
                    return lastApplied;
                }
                captured = captureNow();
            } finally {
                stateLock.unlock();
            }
            store(captured);
            return captured.end;
        }
    }

    /**
     * Copies a checkpoint from the leader if this replica needs one, and continues from it. The group must then continue its log after the
     * checkpoint, and call {@link #logContinues}.
     *
     * @param firstInLog the first entry that the leader can send
     * @return completes with the last entry that the checkpoint includes, or with null if the replica needs no copy
     */
    public final CompletableFuture<@Nullable EntryId> install(int leaderNode, EntryId firstInLog) {
        copies.incrementAndGet();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return copy(leaderNode, firstInLog);
                    } catch (IOException e) {
                        LOG.warn(
                                "{} could not copy a checkpoint from node {}: {}", groupId, leaderNode, e.getMessage());
                        throw new CompletionException(e);
                    } finally {
                        copies.decrementAndGet();
                    }
                },
                listener.room().hasRefusedCopy(groupId) // the leader asks again at once
                        ? CompletableFuture.delayedExecutor(COPY_RETRY_SECONDS, TimeUnit.SECONDS, installer)
                        : installer);
    }

    private @Nullable EntryId copy(int leaderNode, EntryId firstInLog) throws IOException {
        long minIndex = firstInLog.index() - 1;
        if (locked(() -> hasApplied(Math.max(0, minIndex)) || hasInLog(firstInLog))) {
            return null;
        }
        Object fetched = fetch(leaderNode, minIndex);
        synchronized (checkpointLock) {
            stateLock.lock();
            try {
                return adoptIfNeeded(fetched);
            } finally {
                stateLock.unlock();
            }
        }
    }

    private @Nullable EntryId adoptIfNeeded(Object fetched) throws IOException {
        checkOpen();
        EntryId end = endOf(fetched);
        if (hasApplied(end.index()) || hasInLog(end)) {
            return null;
        }
        EntryId adopted = adopt(fetched);
        lastApplied = adopted;
        checkpointed = adopted;
        installed = true;
        applied();
        return adopted;
    }

    /**
     * Whether this replica has already applied the index. A checkpoint of it would then revert later changes. A leader can request a copy for
     * every member that is added, even if it was a member shortly before. Call it under the state lock.
     */
    private boolean hasApplied(long index) {
        boolean enough = lastApplied.index() >= index;
        if (enough) {
            LOG.info(
                    "{} has applied entries up to {} and does not need a checkpoint of {}",
                    groupId,
                    lastApplied,
                    index);
        }
        return enough;
    }

    /**
     * Whether the replica's Raft log contains this entry of the leader. By Raft's log matching property, all earlier entries then match the
     * leader's too, and those not yet applied will be.
     */
    private boolean hasInLog(EntryId leaders) throws IOException {
        EntryLog open = log;
        boolean there = open != null && open.contains(leaders);
        if (there) {
            LOG.info("{} has entry {} in its Raft log and does not need a checkpoint", groupId, leaders);
        }
        return there;
    }

    /**
     * Called when the Raft log continues after an installed checkpoint. From now on the replica takes checkpoints again. Does not block,
     * because one thread may call this for all groups.
     */
    public final void logContinues() {
        installed = false;
    }

    /** Called when a leader is known. It may be this node. */
    public void leaderKnown(int leaderNode) {
        listener.onLeader(groupId, leaderNode);
    }

    /** Called when this replica leads and has applied everything that earlier terms committed. */
    public final void leads() {
        listener.onLeading(groupId);
    }

    /** A full disk would stop one replica after the other, and they would stay stopped. So it stops the process. */
    private void stop(Throwable cause) {
        if (cause instanceof FailedWriteException) {
            diskFailed(cause);
        } else {
            withdraw(cause);
        }
    }

    /** Stops the replica because its data is damaged. */
    public final void withdraw(Throwable cause) {
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        if (damage == null) {
            damage = reason;
            LOG.error("{} stops: {}", groupId, reason, cause);
            listener.onDamage(groupId, reason);
        }
    }

    /** Stops the replica and reports the failure. The content of the disk is unknown from now on. */
    public final void diskFailed(Throwable cause) {
        withdraw(cause);
        listener.onDiskFailure(groupId, cause);
    }

    public final void close() throws IOException {
        synchronized (fetchLock) {
            closed = true;
        }
        synchronized (checkpointLock) {
            stateLock.lock();
            try {
                release();
            } finally {
                stateLock.unlock();
            }
        }
    }
}
