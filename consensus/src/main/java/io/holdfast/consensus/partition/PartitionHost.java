package io.holdfast.consensus.partition;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.proposal.EntryEncoder;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.MovableGroup;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.log.LogSalvage;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.WriteBuffers;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Opens, closes and deletes the partition replicas of a node, and owns the resources that they share. For each replica, only one thread at
 * a time may open, close or delete it.
 */
public final class PartitionHost {
    private static final long CHECKPOINT_SECONDS = 10;
    private static final int BUFFERED_SEGMENTS_MAX = 2048;

    private final Path folder;
    private final StateTables tables;
    private final PayloadReaders payloadReaders;
    private final CheckpointSource source;
    private final GroupListener listener;
    private final Executor installer;
    private final IntFunction<String> addressOf;
    private final LongSupplier clockMs;
    private final PartitionComponents components;
    private final PartitionSettings settings;
    private final MemoryShare nodeBudget;
    private final DamagedLogs damagedLogs;
    private final Erasures erasures;
    private final LogSettings logSettings;
    private final Timer timer;

    /**
     * @param folder holds the logs of all partitions
     * @param source where replicas that are far behind copy checkpoints from
     * @param installer runs these copies, which block
     * @param addressOf API address of a node, for leader hints; empty if unknown
     * @param timer proposes entries whose time to wait for others is over; its tasks must be short
     */
    public PartitionHost(
            Path folder,
            StateTables tables,
            PayloadReaders payloadReaders,
            CheckpointSource source,
            GroupListener listener,
            Executor installer,
            IntFunction<String> addressOf,
            LongSupplier clockMs,
            ScheduledExecutorService timer,
            PartitionComponents components,
            PartitionSettings settings)
            throws IOException {
        this.components = components;
        this.folder = folder;
        this.tables = tables;
        this.payloadReaders = payloadReaders;
        this.source = source;
        this.listener = listener;
        this.installer = installer;
        this.addressOf = addressOf;
        this.clockMs = clockMs;
        this.settings = settings;
        this.nodeBudget = settings.proposals();
        this.logSettings = new LogSettings(settings.segmentBytesMax(), new WriteBuffers(BUFFERED_SEGMENTS_MAX));
        this.timer = Timer.of(timer);
        DurableDirectory.create(folder);
        this.damagedLogs = new DamagedLogs(folder.resolveSibling("damaged"), clockMs);
        this.erasures = new Erasures(folder.resolveSibling("erasing"));
    }

    public Erasures erasures() {
        return erasures;
    }

    public MemoryShare nodeBudget() {
        return nodeBudget;
    }

    /** Creates a hibernated replica from its last checkpoint. */
    public PartitionReplica hibernated(
            GroupHost groups, GroupId group, ClosedState closedState, PartitionReplica.Activator activator)
            throws IOException {
        return closed(groups, group, closedState, true, activator);
    }

    /**
     * Creates a replica that was open when the process ended. Its checkpoint may lack entries that it has acknowledged, so it does not count
     * as hibernated.
     */
    public PartitionReplica interrupted(
            GroupHost groups, GroupId group, ClosedState closedState, PartitionReplica.Activator activator)
            throws IOException {
        return closed(groups, group, closedState, false, activator);
    }

    private PartitionReplica closed(
            GroupHost groups,
            GroupId group,
            ClosedState closedState,
            boolean isHibernated,
            PartitionReplica.Activator activator)
            throws IOException {
        MovableGroup handle = new MovableGroup(groups, group, closedState);
        return new PartitionReplica(
                handle,
                hibernatedLog(group),
                isHibernated,
                addressOf,
                clockMs,
                activator,
                new ReplicaWrites.Resources(
                        timer,
                        new EntryEncoder(clockMs, handle::journalPayloadBytesMax),
                        settings.entryBytesMax(),
                        MemoryShare.of(settings.partitionBytesInFlightMax()),
                        nodeBudget,
                        listener.room()),
                components,
                reason -> listener.onDamage(group, reason));
    }

    HibernatedLog hibernatedLog(GroupId group) throws IOException {
        return new HibernatedLog(
                paths(group),
                new LogIdentity(group.topicId(), group.partition()),
                logSettings,
                new CheckpointRows(tables, group));
    }

    /** Opens a closed replica; see {@link ReplicatedGroup#open} for {@code peers}. One thread at a time per replica. */
    public void open(PartitionReplica replica, List<Peer> peers) throws IOException {
        replica.opening();
        try {
            PartitionMachine machine = machine(replica, replica.ends());
            replica.group().open(peers, machine);
            replica.opened(machine);
        } catch (IOException | RuntimeException e) {
            cannotOpen(replica, e);
            throw e;
        }
    }

    /** Marks a closed replica as stopped. It still answers reads from its checkpoint. */
    public void cannotOpen(PartitionReplica replica, Exception cause) throws IOException {
        replica.failed(cause.getMessage() == null ? cause.toString() : cause.getMessage());
        replica.closed(hibernatedLog(replica.group().group()));
    }

    PartitionMachine machine(PartitionReplica replica, LogEnds ends) throws IOException {
        GroupId group = replica.group().group();
        PartitionPaths paths = paths(group);
        DurableDirectory.create(paths.root());
        return new PartitionMachine(
                group,
                paths,
                logSettings,
                ends,
                replica.newRecords(),
                payloadReaders,
                tables,
                erasures,
                source,
                listener,
                installer);
    }

    CheckpointRows rows(GroupId group) {
        return new CheckpointRows(tables, group);
    }

    /**
     * Hibernates a replica: takes a checkpoint and then closes the replica. The replica must have applied all entries. One thread at a time
     * per replica.
     *
     * @return what is known about the closed replica
     * @throws IOException if the replica could not be hibernated, for example because a new entry arrived; it may be closed nevertheless
     */
    public ClosedState hibernate(PartitionReplica replica) throws IOException {
        ReplicatedGroup handle = replica.group();
        if (handle.logEnd().equals(EntryId.NONE)) {
            return close(replica); // the log is empty, so a checkpoint is not needed
        }
        try {
            handle.checkpoint().get(CHECKPOINT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while taking a checkpoint");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("could not take a checkpoint of " + handle.group() + ": " + e.getMessage(), e);
        }
        PartitionCheckpoint checkpoint = new CheckpointRows(tables, handle.group()).checkpoint();
        if (checkpoint == null
                || checkpoint.getAppliedIndex() != handle.logEnd().index()) {
            throw new IOException("the checkpoint of " + handle.group() + " does not include its last entries");
        }
        ClosedState facts = close(replica);
        if (!replica.isHibernated()) {
            throw new IOException(handle.group() + " received an entry while it was being hibernated");
        }
        return facts;
    }

    /** Closes an open replica without a checkpoint, as a stop of the node would. One thread at a time per replica. */
    public ClosedState close(PartitionReplica replica) throws IOException {
        GroupId group = replica.group().group();
        HibernatedLog meanwhile = hibernatedLog(group);
        meanwhile.freeze();
        replica.closing(meanwhile);
        ClosedState facts = replica.group().close();
        replica.closed(hibernatedLog(group));
        return facts;
    }

    /**
     * Gives a hibernated replica to another host, and deletes its Raft log and votes on the present one. The segments stay. After a failure
     * or a crash, the replica must not be opened until a repeated call has succeeded. One thread at a time per replica.
     */
    public void move(PartitionReplica replica, GroupHost to) throws IOException {
        restartLog(replica, to, replica.group().closedState());
    }

    /** Replaces the Raft log and the votes of a closed replica by an empty log after its checkpoint. */
    void restartLog(PartitionReplica replica, GroupHost to, ClosedState state) throws IOException {
        MovableGroup handle = replica.movable();
        CheckpointRows rows = new CheckpointRows(tables, handle.group());
        PartitionCheckpoint checkpoint = rows.checkpoint();

        if (replica.isOpen()
                || checkpoint == null
                || !state.end().equals(new EntryId(checkpoint.getAppliedTerm(), checkpoint.getAppliedIndex()))) {
            throw new IOException(
                    handle.group() + " is open, or its checkpoint does not end with entry " + state.end());
        }
        handle.delete();
        ByteString members = ByteString.copyFrom(to.adopt(handle.group(), state));
        rows.store(checkpoint.toBuilder().setMembers(members).build(), new Update());
        handle.continueOn(to, state);
    }

    /**
     * Closes a replica and deletes all its data.
     *
     * @param keepFiles moves its log to the folder {@code damaged} beside the partitions, for later examination; this folder keeps only the
     *     latest few logs
     */
    public void delete(PartitionReplica replica, boolean keepFiles) throws IOException {
        GroupId group = replica.group().group();
        try {
            replica.group().delete();
        } finally {
            replica.gone();
        }
        deleteData(group, keepFiles);
    }

    void deleteData(GroupId group, boolean keepFiles) throws IOException {
        CheckpointRows.delete(tables, group);
        if (keepFiles) {
            damagedLogs.take(paths(group).root());
        }
        DurableDirectory.deleteTree(paths(group).root());
    }

    /** Drops the damaged records of a closed replica. The folder {@code damaged} gets the files that had them. */
    void salvage(GroupId group) throws IOException {
        PartitionCheckpoint checkpoint = rows(group).checkpoint();
        if (checkpoint == null) {
            return;
        }
        Path log = paths(group).log(checkpoint.getLogFolder());
        LogIdentity identity = new LogIdentity(group.topicId(), group.partition());
        LogSalvage.Result salvaged =
                new LogSalvage(log, identity, CheckpointRows.toLog(checkpoint), checkpoint.getAppliedIndex()).run();
        damagedLogs.link(paths(group).root(), salvaged.damaged());
        PartitionCheckpoint.Builder changed = checkpoint.toBuilder().clearSegments();
        CheckpointRows.addLog(changed, salvaged.checkpoint());
        changed.addAllDropped(OffsetRange.bounds(salvaged.lost()));
        rows(group).store(changed.build(), new Update());
    }

    /** The offsets that {@link #salvage} has dropped since the replica last took a checkpoint, in order. */
    List<OffsetRange> dropped(GroupId group) throws IOException {
        PartitionCheckpoint checkpoint = rows(group).checkpoint();
        return checkpoint == null
                ? List.of()
                : OffsetRange.ofBounds(checkpoint.getDroppedList()).stream()
                        .sorted(Comparator.comparingLong(OffsetRange::from))
                        .toList();
    }

    /** Moves the log of a closed replica to the folder {@code unknown} beside the partitions. Only an operator deletes it there. */
    public void setAside(GroupId group) throws IOException {
        Path log = paths(group).root();
        if (Files.exists(log)) {
            Path unknown = folder.resolveSibling("unknown");
            DurableDirectory.create(unknown);
            Files.move(
                    log,
                    unknown.resolve(clockMs.getAsLong() + "-" + log.getFileName()),
                    StandardCopyOption.ATOMIC_MOVE);
            DurableDirectory.force(unknown);
        }
    }

    /** When the log of a replica was last written to, in milliseconds since 1970; 0 if it has no files. */
    public long lastWrittenMs(GroupId group) throws IOException {
        return paths(group).lastWrittenMs();
    }

    private PartitionPaths paths(GroupId group) {
        return PartitionPaths.in(folder, group);
    }

    /**
     * @param segmentBytesMax size at which a segment is closed
     * @param entryBytesMax most batch bytes in one Raft entry
     * @param partitionBytesInFlightMax most batch bytes per partition that are accepted but not yet answered
     * @param proposals limits these bytes for all partitions of the node together
     */
    public record PartitionSettings(
            long segmentBytesMax, int entryBytesMax, long partitionBytesInFlightMax, MemoryShare proposals) {}
}
