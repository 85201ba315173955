package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.PayloadStore.Command;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.GroupLog.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Brings the entries of a replica into the journal, in order. A large entry is held back, with all entries after it, until another thread has
 * flushed its payload in the {@link PayloadStore}. The journal then gets it without the payload. A crash loses held entries; they were neither
 * acknowledged nor applied.
 *
 * <p>The store needs payloads in the order of the log, and usually gets small ones when they are applied. So a large payload is preceded by
 * those of all entries that are not applied yet. Loop thread.
 */
final class HeldEntries {
    /** If more than this is not applied yet, a large entry is written twice, so that the loop need not read it all. */
    private static final int EARLIER_ENTRIES_MAX = 1000;

    private static final int EARLIER_BYTES_MAX = 4 << 20;
    private static final long NONE = Long.MAX_VALUE;

    /** The loop of an open replica. */
    interface Loop {
        /** Runs a step on the loop, unless the replica is closed by then. Any thread. */
        void execute(GroupLoop.Task step);

        /** Runs a step on the loop when the journal has flushed what it has now, unless the replica is closed by then. */
        void afterFlush(GroupLoop.Task step);
    }

    /** @param withoutPayload what the journal gets instead of the command; null if it gets the whole command */
    private record Held(Entry entry, @Nullable ByteBuffer withoutPayload) {}

    private final GroupLog log;
    private final GroupMachine machine;
    private final LargeEntries large;
    private final Loop loop;
    /** The entries after the last one of the journal. */
    private final List<Held> held = new ArrayList<>();
    /** The store has the payloads up to this index when the work has ended, and no later ones except of applied entries. */
    private long storedTo;
    /** The store must forget the payloads from this index on. */
    private long truncateFrom = NONE;
    /** Truncations that the journal has not flushed. Until then, a start would need the payloads. */
    private int unflushedTruncations;
    /** Completes with whether another thread has done its work in the store; null if there is no work. */
    private @Nullable CompletableFuture<Boolean> work;

    /** The machine has loaded the payloads up to the last entry that lacks its own. */
    HeldEntries(GroupLog log, GroupMachine machine, LargeEntries large, Loop loop) {
        this.log = log;
        this.machine = machine;
        this.large = large;
        this.loop = loop;
        this.storedTo = log.lastWithoutPayload(0);
    }

    int count() {
        return held.size();
    }

    /** @param index after the last entry of the journal */
    Entry get(long index) {
        return held.get((int) (index - log.last() - 1)).entry;
    }

    void append(Entry entry) throws IOException {
        while (large.holdsTooMuch() && work != null && work.join()) { // as the loop waits for a slow journal
            ended(work);
        }
        ByteBuffer withoutPayload = withoutPayload(entry);
        if (withoutPayload == null && held.isEmpty() && !isWaiting()) {
            write(entry);
            return;
        }
        held.add(new Held(entry, withoutPayload));
        large.hold(entry.command().remaining());
        proceed();
    }

    private @Nullable ByteBuffer withoutPayload(Entry entry) {
        boolean mayBeLarge = entry.command().remaining() >= large.payloadBytesMin();
        PayloadStore store = mayBeLarge && !large.holdsTooMuch() ? machine.payloadStore() : null;
        return store == null ? null : store.withoutPayload(entry.command(), large.payloadBytesMin());
    }

    private void write(Entry entry) throws IOException {
        Members members = entry.members();
        log.append(entry.term(), members != null, members == null ? entry.command() : MembersFormat.encode(members));
    }

    /** Removes the entries from this index on, also from the journal. */
    void truncate(long from) throws IOException {
        drop(held.subList((int) Math.max(0, from - log.last() - 1), held.size()));
        if (from <= log.last()) {
            log.truncate(from);
        }
        forgetPayloads(from);
    }

    /** Removes all entries, also from the journal. The next one follows this one. */
    void reset(long index, long term) throws IOException {
        drop(held);
        log.reset(index, term);
        forgetPayloads(index + 1);
    }

    private void drop(List<Held> some) {
        some.forEach(one -> large.hold(-one.entry.command().remaining()));
        some.clear();
    }

    private void forgetPayloads(long from) {
        if (from <= storedTo) {
            storedTo = from - 1;
            truncateFrom = Math.min(truncateFrom, from);
            unflushedTruncations++;
            loop.afterFlush(() -> {
                unflushedTruncations--;
                proceed();
            });
        }
    }

    /** While the store changes, no entry enters the journal: it could be applied, and its payload would be out of order. */
    private boolean isWaiting() {
        return work != null || truncateFrom != NONE;
    }

    private void proceed() throws IOException {
        if (work != null || unflushedTruncations > 0) {
            return;
        }
        if (truncateFrom != NONE) {
            long from = truncateFrom;
            truncateFrom = NONE;
            begin(store -> store.truncate(from));
            return;
        }
        int ready = 0;
        while (ready < held.size() && tryWrite(held.get(ready))) {
            ready++;
        }
        drop(held.subList(0, ready));
        if (!held.isEmpty()) {
            List<Command> commands = unstoredCommands();
            storedTo = commands.get(commands.size() - 1).id().index();
            begin(store -> store.store(commands));
        }
    }

    /** Returns false if the payload must be stored first. */
    private boolean tryWrite(Held next) throws IOException {
        if (next.withoutPayload != null && next.entry.index() <= storedTo) {
            large.add(machine.groupId());
            log.appendWithoutPayload(next.entry.term(), next.withoutPayload);
        } else if (next.withoutPayload == null || isFarFromApplied()) {
            write(next.entry);
        } else {
            return false;
        }
        return true;
    }

    private long firstUnstored() {
        return Math.max(storedTo, machine.lastApplied().index()) + 1;
    }

    private boolean isFarFromApplied() {
        long first = firstUnstored();
        if (log.last() - first >= EARLIER_ENTRIES_MAX) {
            return true;
        }
        long bytes = 0;
        for (long index = first; index <= log.last(); index++) {
            bytes += log.sizeOf(index);
        }
        return bytes > EARLIER_BYTES_MAX;
    }

    /** The commands up to the last large one. */
    private List<Command> unstoredCommands() throws IOException {
        List<Command> commands = new ArrayList<>();
        for (long index = firstUnstored(); index <= log.last(); index++) {
            LogEntry entry = log.read(index);
            if (!entry.isMembers()) {
                commands.add(new Command(new EntryId(entry.term(), index), entry.data()));
            }
        }
        int end = held.size();
        while (held.get(end - 1).withoutPayload == null) {
            end--;
        }
        for (Held one : held.subList(0, end)) {
            commands.add(new Command(new EntryId(one.entry.term(), one.entry.index()), one.entry.command()));
        }
        return commands;
    }

    private interface Work {
        void in(PayloadStore store) throws IOException;
    }

    private void begin(Work next) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        large.threads().execute(() -> {
            begun.complete(succeeds(next));
            loop.execute(() -> ended(begun));
        });
        work = begun;
    }

    private boolean succeeds(Work next) {
        try {
            next.in(Objects.requireNonNull(machine.payloadStore()));
            return true;
        } catch (RuntimeException | Error e) {
            machine.withdraw(e);
        } catch (IOException e) {
            machine.diskFailed(e);
        }
        return false;
    }

    /** After a failure nothing proceeds, and the loop removes the replica. */
    private void ended(CompletableFuture<Boolean> begun) throws IOException {
        if (begun.equals(work) && begun.join()) {
            work = null;
            proceed();
        }
    }

    /** Forgets the held entries. Completes when no thread uses the store any more. */
    CompletableFuture<?> stop() {
        drop(held);
        return work == null ? CompletableFuture.completedFuture(true) : work;
    }
}
