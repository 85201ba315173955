package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a partition knows about the keys of one group. It finds the <em>heads</em>: the next record of each key that is free,
 * and the records without a key. A call reads a limited part of the backlog, and the next call continues. In memory only; any thread.
 */
final class KeyedGroup {
    private static final int STEP_RECORDS = 20_000;
    private static final long STEP_BYTES = 16 << 20;
    private static final long HASH_BYTES_MAX = 4 << 20;
    private static final long HASH_BYTES_MAX_IN_SHORTAGE = 64 << 10;
    private static final int ACCEPT_BYTES = 100;
    private static final long NO_PASS = Long.MAX_VALUE;

    private final MemoryShare memory;
    private final KeyHashCache hashes;
    /** See {@link KeyRuns}: lease ids by offset. */
    private final Map<Long, Long> earlyAccepts = new ConcurrentHashMap<>();

    private OffsetsByKey index;
    /** The {@link QueueState#epoch} for which the index is valid. */
    private @Nullable Object epoch;

    private long bytes;
    private boolean isClosed;

    /**
     * @param ranges in the order of delivery
     * @param unfinished why there may be more heads; null if the search was complete
     * @param cursor the search continues when the cursor of a selective group has moved to this offset; 0 if it need not move
     * @param following the ready records that follow a head in its key, in order
     */
    record Heads(
            List<StatusRange> ranges,
            @Nullable Refusal unfinished,
            long cursor,
            LongFunction<Iterator<StatusRange>> following) {
        static final Heads NONE = new Heads(List.of(), null, 0, head -> Collections.emptyIterator());
    }

    KeyedGroup(RecordCache.View records, MemoryShare memory) {
        this.memory = memory;
        hashes = new KeyHashCache(records);
        index = new OffsetsByKey(hashes);
    }

    /** @param wanted the search ends when it has this many */
    Heads heads(GroupBacklog backlog, RetryRound round, int wanted) {
        return withIndex(backlog, () -> new Search(backlog, round, wanted).run());
    }

    /** The keys with unsettled records before an offset. All keys if they are too many, or not known yet. */
    HeldKeys keysBefore(long offset, GroupBacklog backlog) {
        return withIndex(backlog, () -> {
            Set<Long> found = new HashSet<>();
            OffsetsByKey.Key key = index.after(-1, backlog);
            while (key != null && key.first() < offset && found.size() <= UnsettledKeys.RECORDS_MAX) {
                found.add(key.hash);
                key = index.after(key.first(), backlog);
            }
            if (found.size() > UnsettledKeys.RECORDS_MAX) {
                return HeldKeys.ALL;
            }
            if (index.end() >= offset) {
                return new HeldKeys(false, found);
            }
            readTowards(offset, backlog);
            return HeldKeys.ALL;
        });
    }

    /** The earlier record of its key that holds back a record; null if there is none, or the index has not come to it. */
    @Nullable
    Long blockerOf(long offset, GroupBacklog backlog) {
        long first = withIndex(backlog, () -> {
            readTowards(offset, backlog);
            OffsetsByKey.Key key = index.keyOf(offset);
            StatusRange head = key == null ? null : index.head(key, backlog);
            return head == null ? offset : head.from();
        });
        return first < offset ? first : null;
    }

    private void readTowards(long offset, GroupBacklog backlog) {
        Step step = new Step(backlog);
        while (index.end() < Math.min(offset, backlog.end()) && !index.isFull() && !step.isOver()) {
            step.pass(index.end());
        }
    }

    /** The runs that are leased now. */
    KeyRuns runs(GroupBacklog backlog) {
        return withIndex(backlog, () -> {
            earlyAccepts.entrySet().removeIf(one -> backlog.status(one.getKey()).leaseId() != one.getValue());
            return new KeyRuns(backlog.leased(), this::hashAt, earlyAccepts);
        });
    }

    private synchronized long hashAt(long offset) {
        return hashes.at(offset);
    }

    private synchronized <T> T withIndex(GroupBacklog backlog, Supplier<T> work) {
        if (!backlog.epoch().equals(epoch)) {
            epoch = backlog.epoch();
            index = new OffsetsByKey(hashes);
        }
        boolean isShort = memory.available() == 0;
        if (isShort) {
            memory.askForMore();
        }
        index.setMemoryShort(isShort);
        try {
            return work.get();
        } finally {
            hashes.shrink(backlog.floor(), isShort ? HASH_BYTES_MAX_IN_SHORTAGE : HASH_BYTES_MAX);
            count(isClosed ? 0 : index.bytes() + hashes.bytes() + (long) earlyAccepts.size() * ACCEPT_BYTES);
        }
    }

    private void count(long now) {
        memory.release(bytes);
        memory.take(now);
        bytes = now;
    }

    synchronized void close() {
        isClosed = true;
        count(0);
    }

    /** The passes of one call. */
    private final class Step {
        private final GroupBacklog backlog;
        private final long bytesMax = hashes.bytesRead() + STEP_BYTES;
        private int records;

        Step(GroupBacklog backlog) {
            this.backlog = backlog;
        }

        void pass(long from) {
            records += 1 + index.pass(from, backlog);
        }

        boolean isOver() {
            return records >= STEP_RECORDS || hashes.bytesRead() >= bytesMax;
        }
    }

    private final class Search {
        private final GroupBacklog backlog;
        private final RetryRound round;
        private final int wanted;
        private final long end;
        private final Set<Long> held;
        private final NavigableMap<Long, StatusRange> found = new TreeMap<>();
        /** Failed records that had their turn in the round. */
        private final NavigableMap<Long, StatusRange> deferred = new TreeMap<>();

        private final Map<Long, OffsetsByKey.Key> keysOfHeads = new HashMap<>();

        Search(GroupBacklog backlog, RetryRound round, int wanted) {
            this.backlog = backlog;
            this.round = round;
            this.wanted = wanted;
            end = backlog.deliverableEnd();
            held = new HashSet<>(backlog.policy().held().hashes());
            for (StatusRange range : backlog.leased()) { // a record that comes again can be before a leased one
                LongStream.range(range.from(), range.to()).forEach(offset -> held.add(hashes.at(offset)));
            }
        }

        Heads run() {
            Step step = new Step(backlog);
            while (true) {
                long shortList = collect();
                boolean wantsMore = found.size() < wanted && !index.isFull();
                boolean readsOn = wantsMore && index.end() < end;
                if (shortList >= end && !readsOn) {
                    return wantsMore && backlog.searchAwaitsCursor()
                            ? heads(Dispatcher.searching(), end)
                            : heads(null, 0);
                }
                if (step.isOver()) {
                    return heads(Dispatcher.searching(), 0);
                }
                try {
                    if (shortList < end) {
                        step.pass(shortList);
                    }
                    if (readsOn) {
                        step.pass(index.end());
                    }
                } catch (Refusal unreadable) {
                    collect();
                    return heads(unreadable, 0);
                }
            }
        }

        /** Finds the heads that the index has. Returns the first offset at which the list of a free key should be continued. */
        private long collect() {
            found.clear();
            deferred.clear();
            collectUnkeyed();
            long shortList = NO_PASS;
            OffsetsByKey.Key key = index.after(-1, backlog);
            for (; key != null && isInReach(key.first()); key = index.after(key.first(), backlog)) {
                if (held.contains(key.hash)) {
                    continue;
                }
                StatusRange head = index.head(key, backlog);
                if (head != null && isDeliverable(head)) {
                    add(head.from(), head.status());
                    keysOfHeads.put(head.from(), key);
                }
                if (index.needsPass(key)) {
                    shortList = Math.min(shortList, key.listEnd());
                }
            }
            return shortList;
        }

        private void collectUnkeyed() {
            List<StatusRange> ranges = index.unkeyedFrom(0, backlog);
            while (!ranges.isEmpty() && isInReach(ranges.get(0).from())) {
                for (StatusRange range : ranges) {
                    for (long offset = range.from();
                            isDeliverable(range) && offset < range.to() && isInReach(offset);
                            offset++) {
                        add(offset, range.status());
                    }
                }
                ranges = index.unkeyedFrom(ranges.get(ranges.size() - 1).to(), backlog);
            }
        }

        private boolean isInReach(long offset) {
            return offset < end && (found.size() < headsMax() || offset < found.lastKey());
        }

        private int headsMax() {
            return Math.max(wanted, Candidates.EXPIRED_RECORDS);
        }

        private boolean isDeliverable(StatusRange range) {
            return range.from() < end && range.status().phase() == RunPhase.RUN_PHASE_READY;
        }

        private void add(long offset, Status status) {
            NavigableMap<Long, StatusRange> to = status.failed() > 0 && offset < round.from() ? deferred : found;
            to.put(offset, new StatusRange(offset, offset + 1, status));
            if (to.size() > headsMax()) {
                to.pollLastEntry();
            }
        }

        private Heads heads(@Nullable Refusal unfinished, long cursor) {
            List<StatusRange> ranges = new ArrayList<>(found.values());
            ranges.addAll(deferred.values());
            return new Heads(ranges, unfinished, cursor, this::following);
        }

        private Iterator<StatusRange> following(long head) {
            OffsetsByKey.Key key = keysOfHeads.get(head);
            List<Long> offsets;
            synchronized (KeyedGroup.this) {
                offsets = key == null ? List.of() : key.offsetsAfter(head);
            }
            return offsets.stream()
                    .filter(offset -> !backlog.isSettled(offset))
                    .map(offset -> new StatusRange(offset, offset + 1, backlog.status(offset)))
                    .takeWhile(this::isDeliverable)
                    .iterator();
        }
    }
}
