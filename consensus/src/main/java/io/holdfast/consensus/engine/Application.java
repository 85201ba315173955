package io.holdfast.consensus.engine;

import io.holdfast.consensus.InlineApplier;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupFailure.Reason;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.GroupLog.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the committed entries of a replica in order: {@link InlineApplier small portions} on the loop, others on workers. At most one
 * portion is under way, so a slow state machine holds little memory. Loop thread.
 */
final class Application {
    private static final int BYTES_MAX = 4 << 20;
    private static final int ENTRIES_MAX = 1000;
    /** To read and apply an entry takes as long as so many bytes, even if it is empty. */
    private static final int BYTES_PER_ENTRY = 8 << 10;

    private static final int SMALL_BYTES_MAX = 128 << 10;
    private static final int SMALL_ENTRIES_MAX = 16;

    private final GroupMachine machine;
    private final GroupLog log;
    private final Proposals proposals;
    private final ApplyQueue queue;
    private final InlineApplier small;
    /** Called on the loop after each portion, and when the workers have room for the next one. */
    private final Runnable onApplied;
    /** The last entry of the portions so far. */
    private long begun;

    private CompletableFuture<Void> portion = CompletableFuture.completedFuture(null);

    private record Step(LogEntry entry, @Nullable CompletableFuture<ByteBuffer> result) {
        EntryId id() {
            return new EntryId(entry.term(), entry.index());
        }

        boolean isCommand() {
            return !entry.isMembers() && entry.data().hasRemaining();
        }
    }

    Application(
            GroupMachine machine,
            GroupLog log,
            Proposals proposals,
            ApplyQueue queue,
            InlineApplier small,
            Runnable onApplied) {
        this.machine = machine;
        this.log = log;
        this.proposals = proposals;
        this.queue = queue;
        this.small = small;
        this.onApplied = onApplied;
        this.begun = machine.lastApplied().index();
    }

    /**
     * Continues with the entries up to this index, unless a portion is under way, or the workers have too much to do.
     *
     * @param isUrgent whether the partition accepts nothing until they are applied
     */
    void applyTo(long commit, boolean isUrgent) throws IOException {
        begun = Math.max(begun, machine.lastApplied().index()); // a copied checkpoint includes entries
        if (!portion.isDone() || begun >= commit) {
            return;
        }
        int count = 0;
        long bytes = 0;
        while (begun + count < commit && bytes < BYTES_MAX && count < ENTRIES_MAX) {
            bytes += log.sizeOf(begun + ++count);
        }
        boolean isSmall = bytes <= SMALL_BYTES_MAX && count <= SMALL_ENTRIES_MAX;
        long cost = bytes + (long) count * BYTES_PER_ENTRY;
        if (!isSmall && !queue.admits(onApplied, cost, isUrgent)) {
            return;
        }
        List<Step> steps = new ArrayList<>(count);
        while (steps.size() < count) {
            LogEntry entry = log.read(++begun);
            steps.add(new Step(entry, proposals.take(new EntryId(entry.term(), begun))));
        }
        log.forgetData(begun);
        Steps next = new Steps(steps, cost);
        portion = next.done;
        if (isSmall) {
            small.add(next);
        } else {
            next.handOver();
        }
    }

    private final class Steps implements InlineApplier.Portion {
        private final List<Step> steps;
        private final long bytes;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private int applied;

        private Steps(List<Step> steps, long bytes) {
            this.steps = steps;
            this.bytes = bytes;
        }

        @Override
        public boolean isAwaited() {
            return steps.stream().anyMatch(step -> step.result != null);
        }

        @Override
        public boolean tryApply(BooleanSupplier hasTime) {
            for (; applied < steps.size(); applied++) {
                if (!hasTime.getAsBoolean() || !applyAtOnce(steps.get(applied))) {
                    return false;
                }
            }
            done.complete(null);
            onApplied.run();
            return true;
        }

        @Override
        public void handOver() {
            List<Step> rest = steps.subList(applied, steps.size());
            queue.add(() -> apply(rest, done), bytes, onApplied);
        }
    }

    /** Returns false if a worker must take the step. Workers also tell the callers of a replica that has stopped. */
    private boolean applyAtOnce(Step step) {
        if (machine.damage() != null || !step.isCommand()) {
            return false;
        }
        ByteBuffer reply;
        try {
            reply = machine.tryApply(step.id(), step.entry.data());
        } catch (RuntimeException | Error e) {
            machine.withdraw(e);
            return false;
        }
        if (reply != null && step.result != null) {
            step.result.complete(reply);
        }
        return reply != null;
    }

    private void apply(List<Step> steps, CompletableFuture<Void> done) {
        try {
            steps.forEach(this::apply);
        } catch (RuntimeException | Error e) { // without the rest of the portion, later entries must not be applied
            machine.withdraw(e);
            steps.forEach(step -> fail(step.result));
        } finally {
            done.complete(null);
        }
    }

    private void apply(Step step) {
        EntryId id = step.id();
        CompletableFuture<ByteBuffer> result = step.result;
        if (machine.damage() != null) { // no read may believe that the entries up to this one are applied
            fail(result);
            return;
        }
        if (!step.isCommand()) {
            machine.skip(id, step.entry.isMembers() ? step.entry.data() : null);
            return;
        }
        ByteBuffer reply;
        try {
            reply = machine.apply(id, step.entry.data());
        } catch (IllegalStateException e) { // the machine has stopped, and said so
            fail(result);
            return;
        }
        if (result != null) {
            result.complete(reply);
        }
    }

    private static void fail(@Nullable CompletableFuture<ByteBuffer> result) {
        if (result != null) {
            result.completeExceptionally(new GroupFailure(Reason.UNAVAILABLE, true, "the replica has stopped"));
        }
    }

    /** Completes when no thread uses the state machine any more. */
    CompletableFuture<Void> idle() {
        return portion;
    }
}
