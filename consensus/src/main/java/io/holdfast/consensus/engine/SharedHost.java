package io.holdfast.consensus.engine;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.raft.CheckpointQueue;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.PayloadStore.Command;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.log.DamagedLogException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs some replicas of this node in one {@link GroupLoop loop}, with one {@link Journal journal}. It owns their threads. Any thread.
 */
final class SharedHost implements GroupHost, JournalHealth.Owner, Closeable {
    /** More than processors, because a replica that waits for the disk holds up its thread. */
    private static final int APPLY_THREADS = 2 + 2 * Runtime.getRuntime().availableProcessors();

    private final Peer self;
    private final Journal journal;
    private final NodeLinks links;
    private final GroupLoop loop;
    private final NodeLoops loops;
    private final ExecutorService workers =
            Executors.newFixedThreadPool(APPLY_THREADS, new DefaultThreadFactory("partition-apply", true));
    private final ExecutorService checkpointThreads = Executors.newFixedThreadPool(
            CheckpointQueue.RUNNING_MAX, new DefaultThreadFactory("partition-checkpoint", true));
    private final CheckpointQueue checkpoints =
            new CheckpointQueue(checkpointThreads, System::nanoTime, LockSupport::parkNanos);
    private final ExecutorService payloadThreads =
            Executors.newFixedThreadPool(LargeEntries.THREADS, new DefaultThreadFactory("partition-payloads", true));
    private final LargeEntries large = new LargeEntries(PayloadStore.WRITTEN_ONCE_BYTES_MIN, payloadThreads);
    private final ExecutorService events =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("partition-events", true));
    private final ExecutorService stuckAnswers =
            ThreadPools.upTo(APPLY_THREADS, new DefaultThreadFactory("partition-refusals", true));
    /** The groups that have a log here. */
    private final Set<GroupId> known = ConcurrentHashMap.newKeySet();

    /** Opens the journal in this folder, and starts the loop. */
    SharedHost(SharedHosts.Setup setup, Path folder, NodeLoops loops) throws IOException {
        this.self = setup.self();
        this.loops = loops;
        this.journal = Journal.open(folder, setup.journal());
        journal.limitIndex(setup.memory().share(MemoryUse.RAFT_INDEX).bytesMax() / loops.count());
        journal.groups().forEach(id -> known.add(new GroupId(id)));
        known.stream().filter(id -> journal.group(id.uuid()).lacksAnyPayload()).forEach(large::add);
        this.links = new NodeLinks(self, setup.clusterId(), loops.nodes(), setup.opener());
        this.loop = new GroupLoop(
                journal,
                new LoopMemory(setup.memory(), journal, large),
                setup.timing(),
                links,
                loops.newInlineApplier(),
                this::keepUp,
                setup.onDiskFailure(),
                workers);
        loop.start();
    }

    /** The groups that have a log here. */
    Set<GroupId> known() {
        return known;
    }

    @Override
    public boolean exists(GroupId group) {
        return known.contains(group);
    }

    @Override
    public boolean hasSharedLog() {
        return true;
    }

    @Override
    public ByteBuffer adopt(GroupId group, ClosedState state) throws IOException {
        loop.call(() -> {
            journal.delete(group.uuid());
            journal.group(group.uuid()).vote(state.term(), self.name());
            return group;
        });
        known.add(group);
        return MembersFormat.encode(Members.of(Peer.names(state.members())));
    }

    @Override
    public ReplicatedGroup closed(GroupId group, ClosedState closedState) {
        return new SharedGroup(this, group, closedState);
    }

    // ---- for the groups

    Peer self() {
        return self;
    }

    GroupLoop loop() {
        return loop;
    }

    @Override
    public Journal journal() {
        return journal;
    }

    @Override
    public <T> T ask(Function<Journal, T> question) throws IOException {
        return loop.call(() -> question.apply(journal));
    }

    /** Answers a caller while the disk hangs. What follows an answer may block, and all other threads may be waiting for the disk. */
    void answerStuck(Runnable completion) {
        ThreadPools.tryExecute(stuckAnswers, completion);
    }

    NodeLinks links() {
        return links;
    }

    /** Lets the replica take part in its group. Its state machine is open and has a checkpoint. Returns when its log is on disk. */
    OpenGroup open(GroupId id, GroupMachine machine, Consumer<GroupView> observer) throws IOException {
        OpenGroup opened = loop.call(() -> {
            boolean isNew = !journal.groups().contains(id.uuid());
            GroupLog log = journal.group(id.uuid());
            log.open(machine.lastApplied().index(), machine.lastApplied().term());
            if (isNew) {
                log.vote(0, null); // from now on, a missing log means that votes were lost
            }
            OpenGroup group = new OpenGroup(self.name(), machine, log, large, loop, events, view -> {
                loop.viewed(id, view);
                observer.accept(view);
            });
            loop.groups().put(id, group);
            loop.touch(group);
            observer.accept(group.view());
            return group;
        });
        known.add(id);
        return opened;
    }

    /** Passes the commands after this index whose payloads the state machine of a closed replica must have. */
    void forEachStored(GroupId id, long index, EntryLog.Visitor visitor) throws IOException {
        long after = index;
        while (large.includes(id)) {
            long from = after;
            List<Command> commands = loop.call(() -> StoredLog.storedCommands(journal.group(id.uuid()), from));
            if (commands.isEmpty()) {
                return;
            }
            for (Command command : commands) {
                visitor.visit(command.id(), command.bytes());
                after = command.id().index();
            }
        }
    }

    /** See {@link ReplicatedGroup#readLog}. */
    EntryId readLog(GroupId id, EntryId applied, EntryLog.Visitor visitor) throws IOException {
        EntryId last = applied;
        while (exists(id)) {
            EntryId from = last;
            List<GroupLog.LogEntry> entries = loop.call(() -> StoredLog.entriesAfter(journal.group(id.uuid()), from));
            if (entries.isEmpty()) {
                break;
            }
            for (GroupLog.LogEntry entry : entries) {
                last = new EntryId(entry.term(), entry.index());
                if (!entry.isMembers() && entry.data().hasRemaining()) {
                    visitor.visit(last, entry.data());
                }
            }
        }
        return last;
    }

    /** See {@link ReplicatedGroup#storedEnd}. */
    EntryId storedEnd(GroupId id, EntryId checkpoint) throws IOException {
        if (!exists(id)) {
            throw new DamagedLogException("its Raft log and votes are missing in " + journal.folder());
        }
        return loop.call(() -> {
            GroupLog log = journal.group(id.uuid());
            log.checkEnd(checkpoint.index());
            return Comparators.max(checkpoint, new EntryId(log.termAt(log.last()), log.last()));
        });
    }

    /** Whether the log of the group has this entry. */
    boolean contains(GroupId id, EntryId entry) throws IOException {
        return loop.call(() -> {
            if (!journal.groups().contains(id.uuid())) {
                return false;
            }
            GroupLog log = journal.group(id.uuid());
            return log.start() <= entry.index()
                    && entry.index() <= log.last()
                    && log.termAt(entry.index()) == entry.term();
        });
    }

    /** The replica has left the loop, and its machine takes no more checkpoints. */
    void release(GroupId id, GroupMachine machine) throws IOException {
        EntryId end = machine.checkpointed();
        loop.call(() -> {
            if (end != null && journal.groups().contains(id.uuid())) {
                journal.group(id.uuid()).closed(end.index());
            }
            return id;
        });
    }

    void delete(GroupId id) throws IOException {
        loop.call(() -> {
            journal.delete(id.uuid());
            return id;
        });
        known.remove(id);
        large.remove(id);
    }

    /** Takes a checkpoint if entries were applied since the last one. */
    CompletableFuture<Void> checkpoint(GroupId id, GroupMachine machine) {
        return checkpoint(id, machine, checkpoints::request);
    }

    private CompletableFuture<Void> checkpoint(GroupId id, GroupMachine machine, Executor queue) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        EntryId end = machine.checkpoint();
                        if (end != null) {
                            loop.execute(() -> checkpointed(id, machine, end));
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                queue);
    }

    // ---- on the loop

    /**
     * The machine has stored a checkpoint, so the journal need not keep the entries up to its end. This has no effect if the replica was
     * deleted and added again meanwhile: it then has another machine, and no checkpoint of these entries.
     */
    void checkpointed(GroupId id, GroupMachine machine, EntryId end) {
        OpenGroup group = loop.groups().get(id);
        if (group != null && group.machine() == machine) {
            journal.group(id.uuid()).checkpointed(end.index());
        }
    }

    private void keepUp() throws IOException {
        sendLeaderships();
        journal.shrink();
        journal.groupsThatNeedOldFiles().forEach(id -> {
            OpenGroup group = loop.groups().get(new GroupId(id));
            if (group != null) {
                boolean isUrgent = journal.group(id).isNearlyFull();
                checkpoint(
                        group.id(),
                        group.machine(),
                        task -> checkpoints.addForJournal(group.machine(), isUrgent, task));
            }
        });
    }

    private void sendLeaderships() {
        Set<String> peers = new HashSet<>();
        loop.groups()
                .values()
                .forEach(group -> peers.addAll(group.member().members().all()));
        peers.remove(self.name());
        links.keep(peers);
        Map<String, Map<GroupId, Message.Leading>> led = loops.leaderships(loop);
        links.all().forEach(link -> link.putLeaderships(led.getOrDefault(link.name(), Map.of())));
    }

    @Override
    public void close() throws IOException {
        loop.close();
        links.close();
        for (OpenGroup group : loop.open()) {
            group.stop().join();
            group.machine().close();
        }
        workers.shutdown();
        payloadThreads.shutdown();
        checkpointThreads.shutdown();
        events.shutdown();
        stuckAnswers.shutdown();
        journal.close();
    }
}
