package io.holdfast.consensus.engine;

import io.holdfast.consensus.partition.BareMachine;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.PayloadStore.Command;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.WriteBuffers;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** The journal, the log and the state machine of a partition's replica, without threads. The test runs each step, or cuts the power. */
final class SteppedReplica implements Closeable {
    static final int LARGE_BYTES = 300;

    private final GroupId group;
    private final Path folder;
    private final StateTables tables;
    private final CheckpointSource source;
    private final LogSettings settings;
    private final Deque<Runnable> work = new ArrayDeque<>();
    private final Deque<GroupLoop.Task> steps = new ArrayDeque<>();
    private final List<GroupLoop.Task> afterFlush = new ArrayList<>();
    /** The sizes of the segments at their last flush. */
    private final Map<Path, Long> flushed = new HashMap<>();

    private long flushes;
    private Journal journal;
    GroupLog log;
    BareMachine partition;
    LargeEntries large;
    StoredLog entries;

    SteppedReplica(GroupId group, Path folder, long segmentBytes, StateTables tables, CheckpointSource source)
            throws IOException {
        this.group = group;
        this.folder = folder;
        this.tables = tables;
        this.source = source;
        this.settings = new LogSettings(segmentBytes, new WriteBuffers(1), Runnable::run);
        open();
    }

    private void open() throws IOException {
        journal = Journal.open(folder.resolve("journal"), new JournalSettings(1 << 20, 0, 8, 1000));
        log = journal.group(group.uuid());
        partition = new BareMachine(group, folder.resolve("partition"), settings, tables, source);
        machine().open(new Commands());
        machine().skip(EntryId.NONE, null);
        log.open(machine().lastApplied().index(), machine().lastApplied().term());
        large = new LargeEntries(LARGE_BYTES, work::add);
        entries = new StoredLog(log, machine(), large, new HeldEntries.Loop() {
            @Override
            public void execute(GroupLoop.Task step) {
                steps.add(step);
            }

            @Override
            public void afterFlush(GroupLoop.Task step) {
                afterFlush.add(step);
            }
        });
        flushes = partition.log().flushes();
        flushed.keySet().retainAll(segments());
        for (Path segment : segments()) {
            flushed.merge(
                    segment,
                    0L,
                    (before, none) -> Math.min(before, segment.toFile().length()));
        }
        continueAfterCheckpoint();
    }

    GroupMachine machine() {
        return partition.machine();
    }

    /** Does what a member does with a checkpoint whose last entry it may not have. */
    void continueAfterCheckpoint() {
        EntryId end = machine().lastApplied();
        if (end.index() > entries.last() || entries.termAt(end.index()) != end.term()) {
            entries.reset(end.index(), end.term());
        }
        machine().logContinues();
    }

    /** Runs one task of the threads that store payloads. */
    void work() throws IOException {
        if (!work.isEmpty()) {
            work.poll().run();
            noteFlushes();
        }
    }

    /** Runs one step that waits for the loop. */
    void step() throws IOException {
        if (!steps.isEmpty()) {
            steps.poll().run();
        }
    }

    void flushJournal() throws IOException {
        journal.flush();
        journal.seal();
        steps.addAll(afterFlush);
        afterFlush.clear();
    }

    /** Runs everything that waits. */
    void settle() throws IOException {
        do {
            work();
            step();
            flushJournal();
        } while (!work.isEmpty() || !steps.isEmpty());
    }

    void applyTo(long index) throws IOException {
        for (long next = machine().lastApplied().index() + 1; next <= index; next++) {
            GroupLog.LogEntry entry = log.read(next);
            if (entry.data().hasRemaining()) {
                machine().apply(new EntryId(entry.term(), next), entry.data());
            } else {
                machine().skip(new EntryId(entry.term(), next), null);
            }
            noteFlushes();
        }
    }

    void checkpoint() throws IOException {
        machine().checkpoint();
        noteFlushes();
    }

    void copyCheckpoint(long minIndex) throws IOException {
        machine().install(1, new EntryId(0, minIndex + 1)).join();
        flushes = -1; // all files of a copy are flushed
        noteFlushes();
    }

    private void noteFlushes() throws IOException {
        if (partition.log().flushes() != flushes) {
            flushes = partition.log().flushes();
            segments().forEach(segment -> flushed.put(segment, segment.toFile().length()));
        }
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(partition.log().directory())) {
            return files.filter(file -> file.toString().endsWith(".batches"))
                    .sorted()
                    .toList();
        }
    }

    /** Each segment loses its end, or gets zeros somewhere, in what was not flushed. Then the replica starts again. */
    void losePower(Random random) throws IOException {
        close();
        for (Path segment : segments()) {
            long safe = flushed.getOrDefault(segment, 0L);
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                long at = random.nextBoolean() ? safe : safe + random.nextInt((int) (file.size() - safe) + 1);
                if (random.nextBoolean()) {
                    file.truncate(at);
                } else {
                    file.write(ByteBuffer.allocate((int) Math.min(50, file.size() - at)), at);
                }
            }
        }
        work.clear();
        steps.clear();
        afterFlush.clear();
        open();
    }

    @Override
    public void close() throws IOException {
        machine().close();
        journal.close();
    }

    private final class Commands implements EntryLog {
        @Override
        public void forEachAfter(long index, Visitor visitor) throws IOException {
            for (Command command : StoredLog.storedCommands(log, index)) {
                visitor.visit(command.id(), command.bytes());
            }
        }

        /** The entry may arrive right after this question. */
        @Override
        public boolean contains(EntryId entry) {
            return false;
        }

        @Override
        public long[] followerEnds() {
            return new long[0];
        }
    }
}
