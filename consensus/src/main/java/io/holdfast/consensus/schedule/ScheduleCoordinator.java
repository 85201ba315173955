package io.holdfast.consensus.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The leader's side of a partition's schedule. It appends due records to the log, ordered by due time and number, in groups: the next group
 * follows when the previous one has been answered. An append succeeds only if the record is still in the schedule. A record that this
 * leader and an earlier one both append is therefore stored once. Any thread. The schedule itself is replicated; nothing here is stored.
 */
public final class ScheduleCoordinator {
    private static final int RECORDS_AT_ONCE = 500;
    private static final long BYTES_AT_ONCE = 1 << 20;

    private final SchedulePartition partition;
    private final ScheduleResources resources;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile boolean isHeld;

    public ScheduleCoordinator(SchedulePartition partition, ScheduleResources resources) {
        this.partition = partition;
        this.resources = resources;
    }

    /** While a backup holds the schedule, due records wait. */
    public void setHeld(boolean held) {
        isHeld = held;
    }

    /** Appends the records that are due. Failed appends are retried at the next tick. */
    public void tick() {
        long nowMs = resources.clockMs().getAsLong();
        if (isHeld || partition.earliestMs() > nowMs || !partition.leads() || !busy.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<Boolean> round;
        try {
            round = appendDue(nowMs);
        } catch (RuntimeException e) { // usually because the replica was closed
            round = CompletableFuture.failedFuture(e);
        }
        round.whenComplete((more, failure) -> {
            busy.set(false);
            if (failure == null && more) {
                resources.executor().execute(this::tick);
            }
        });
    }

    /** Completes with whether more records may be due. */
    private CompletableFuture<Boolean> appendDue(long nowMs) {
        List<ScheduledRecord> due = partition.ask(table -> table.due(nowMs, RECORDS_AT_ONCE, BYTES_AT_ONCE));
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (ScheduledRecord record : due) {
            CompletableFuture<Long> append = partition.append(record);
            appends.add(append.thenAccept(appendMs -> resources
                    .lateness()
                    .accept(Math.max(0, appendMs - record.position().dueMs()))));
            if (append.isCompletedExceptionally()) {
                break; // the next record could succeed and would then precede this one
            }
        }
        return CompletableFuture.allOf(appends.toArray(CompletableFuture[]::new))
                .thenApply(ok -> !due.isEmpty());
    }
}
