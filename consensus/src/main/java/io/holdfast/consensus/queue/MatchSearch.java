package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Looks ahead of the cursor of one selective group for the records that it wants. The search runs in short steps on the executor, apart
 * from the decisions about the partition's groups, so it delays no other group. In the leader's memory only; any thread.
 */
final class MatchSearch {
    /** Requests wait this long for the search at most. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    final GroupFilter filter;
    private final QueuePartition partition;
    private final QueuePartition.Finder finder;
    private final LongSupplier cursor;
    private final QueueResources resources;
    private final Runnable found;

    private final List<Wait> waits = new ArrayList<>();
    private boolean isRunning;
    private volatile boolean isClosed;

    /** Only steps write it, one at a time. */
    private volatile Result result = Result.NONE;

    /**
     * @param isComplete whether the last step reached the end that the log had then, with room for more matches
     * @param examined number of offsets in all steps so far, of which {@code matched} matched
     */
    record Result(MatchingOffsets matches, boolean isComplete, long examined, long matched) {
        static final Result NONE = new Result(MatchingOffsets.UNKNOWN, false, 0, 0);

        /**
         * The end of the log for reports. Records that came after a complete search count after the next one, within a second. Until then
         * they would look like a backlog.
         */
        long end(long cursor, long endOfLog) {
            return isComplete && matches.begins() <= cursor ? Math.min(endOfLog, matches.until(cursor)) : endOfLog;
        }

        /** The part of the records that the group wants, from 0 to 1. */
        double share() {
            return matched / (double) Math.max(1, examined);
        }
    }

    private record Wait(int enough, long sinceNanos, CompletableFuture<Void> over) {}

    /** @param found runs after each step that has found records */
    MatchSearch(
            QueuePartition partition,
            QueuePolicy policy,
            LongSupplier cursor,
            QueueResources resources,
            Runnable found) {
        this.partition = partition;
        this.filter = policy.filter();
        this.finder = partition.finder(policy);
        this.cursor = cursor;
        this.resources = resources;
        this.found = found;
    }

    Result result() {
        return result;
    }

    MatchingOffsets matches() {
        return result.matches;
    }

    /** The matches from an offset on: those that are known, or else those that one step finds. May read from disk. */
    MatchingOffsets from(long offset, long endOfLog, int max) {
        MatchingOffsets known = matches();
        return known.until(offset) > offset || offset >= endOfLog ? known : find(offset, endOfLog, max);
    }

    /**
     * Continues the search, unless it is at the end of the log or far enough ahead.
     *
     * @param plenty the result is complete at once if this many matches are known
     * @param enough otherwise it completes after the first step after which this many are known, or when the search ends or takes long
     */
    CompletableFuture<Void> proceed(int plenty, int enough) {
        long at = cursor.getAsLong();
        MatchingOffsets known = matches();
        CompletableFuture<Void> over = new CompletableFuture<>();
        if (known.count(at) >= plenty) {
            over.complete(null);
        }
        if (known.count(at) >= Candidates.LOOK_AHEAD_RECORDS || known.until(at) >= partition.stableOffset()) {
            over.complete(null);
            return over;
        }
        synchronized (this) {
            waits.add(new Wait(enough, resources.timer().nanoTime(), over));
            if (isRunning) {
                return over;
            }
            isRunning = true;
        }
        resources.executor().execute(this::step);
        return over;
    }

    /** Searches as far as the leader looks ahead. */
    CompletableFuture<Void> proceed() {
        return proceed(Candidates.LOOK_AHEAD_RECORDS, Candidates.LOOK_AHEAD_RECORDS);
    }

    /** Whether the search has reached this offset, or knows as many matches as it keeps. */
    boolean hasReached(long offset) {
        long at = cursor.getAsLong();
        MatchingOffsets known = matches();
        return known.until(at) >= offset || known.count(at) >= Candidates.LOOK_AHEAD_RECORDS;
    }

    /** Ends the search after its current step. */
    void close() {
        isClosed = true;
    }

    private void step() {
        List<Wait> served;
        synchronized (this) { // later ones may wait for records that this step does not see
            served = new ArrayList<>(waits);
            waits.clear();
        }
        boolean goesOn = false;
        try {
            int count = search();
            goesOn = !result.isComplete && count < Candidates.LOOK_AHEAD_RECORDS && !isClosed;
            long now = resources.timer().nanoTime();
            for (Wait wait : served) {
                if (!goesOn || count >= wait.enough || now - wait.sinceNanos >= PATIENCE_NANOS) {
                    wait.over.complete(null);
                }
            }
        } catch (RuntimeException e) { // the next request starts the search again
            served.forEach(wait -> wait.over.completeExceptionally(e));
        }
        synchronized (this) {
            served.stream().filter(wait -> !wait.over.isDone()).forEach(waits::add);
            isRunning = goesOn || !waits.isEmpty();
            if (!isRunning) {
                return;
            }
        }
        resources.executor().execute(this::step);
    }

    /** Returns the number of matches that are known ahead of the cursor. */
    private int search() {
        long at = cursor.getAsLong();
        long end = partition.stableOffset();
        Result before = result;
        long from = before.matches.until(at);
        int room = Candidates.LOOK_AHEAD_RECORDS - before.matches.count(at);
        MatchingOffsets more =
                from < end && room > 0 ? find(from, end, room) : new MatchingOffsets(from, from, new long[0]);
        result = new Result(
                before.matches.continued(at, more),
                more.until(from) >= end && more.count(from) < room,
                before.examined + more.until(from) - from,
                before.matched + more.count(from));
        if (more.count(from) > 0) {
            found.run();
        }
        return matches().count(at);
    }

    /** Fails for damage only if it is at the first offset, so that the group still gets the records before it. */
    private MatchingOffsets find(long from, long until, int max) {
        try {
            return finder.find(from, until, max);
        } catch (Refusal e) {
            if (e.reason() != ErrorReason.ERROR_REASON_DATA_DAMAGED) {
                throw e;
            }
            finder.find(from, from + 1, 1);
            return find(from, from + Math.max(1, (until - from) / 2), max);
        }
    }
}
