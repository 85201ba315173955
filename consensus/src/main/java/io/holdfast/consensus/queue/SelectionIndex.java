package io.holdfast.consensus.queue;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.record.LogRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The unsettled records of a group that match one {@link MemberSelection}. It reads each record once, and only as far as its members ask.
 * In memory only; any thread.
 */
final class SelectionIndex {
    private static final int MATCH_BYTES = 40;
    private static final int LOOK_AHEAD_IN_SHORTAGE = 100;

    /**
     * @param key see {@link StickyKeys}
     * @param deliveries see {@link MemberSelection#condition}
     */
    record Match(long offset, int key, int priority, int deliveries) {}

    /** Null if the selection does not want the record. */
    interface Matcher {
        @Nullable
        Match match(long offset, LogRecord record);
    }

    /**
     * What a member asks for.
     *
     * @param until no record from this offset on may be delivered
     * @param takenBy the records that the entry in the making leases, with their members
     */
    record Question(
            String member, int max, long clockMs, long until, MatchingOffsets ofGroup, Map<Long, String> takenBy) {}

    /** @param isUnfinished whether more records may match, behind those that were read */
    record Answer(List<StatusRange> ready, boolean isUnfinished) {}

    /** The index is void when this changes. */
    final Object basis;

    private final QueuePartition partition;
    private final QueueState state;
    private final RecordCache.View records;
    private final Matcher matcher;
    private final MemoryShare memory;
    private final List<Match> matches = new ArrayList<>(0);
    private long readUntil;
    private long countedBytes;
    private boolean isClosed;

    SelectionIndex(
            QueuePartition partition,
            QueueState state,
            RecordCache.View records,
            Matcher matcher,
            Object basis,
            MemoryShare memory) {
        this.partition = partition;
        this.state = state;
        this.records = records;
        this.matcher = matcher;
        this.basis = basis;
        this.memory = memory;
    }

    /**
     * The records that the member can get now, by priority and offset. It reads one step from disk at most.
     *
     * @param mayBegin whether the member may get a key of which it holds no record
     */
    synchronized Answer find(Question question, IntPredicate mayBegin) {
        Search search = new Search(question, mayBegin);
        try {
            partition.ask(table -> matches.removeIf(match -> !search.visit(match)));
            while (search.wantsMore() && !search.hasReadEnough()) {
                search.read();
            }
        } finally {
            count();
        }
        return new Answer(search.ready.values().stream().flatMap(List::stream).toList(), search.wantsMore());
    }

    private void count() {
        memory.release(countedBytes);
        countedBytes = isClosed ? 0 : (long) MATCH_BYTES * matches.size();
        memory.take(countedBytes);
    }

    synchronized void close() {
        isClosed = true;
        count();
    }

    private final class Search {
        final Question question;
        final IntPredicate mayBegin;
        final Map<Integer, List<StatusRange>> ready = new TreeMap<>(Comparator.reverseOrder());

        /** Keys of which an earlier record is with another member, or waits for its retry. */
        final Set<Integer> blocked = new HashSet<>();
        /** Keys of which the member holds or gets an earlier record. */
        final Set<Integer> own = new HashSet<>();

        final int lookAhead = memory.available() > 0 ? Candidates.LOOK_AHEAD_RECORDS : LOOK_AHEAD_IN_SHORTAGE;
        int readyCount;
        int blockedCount;
        int readRecords;
        long readBytes;

        Search(Question question, IntPredicate mayBegin) {
            this.mayBegin = mayBegin;
            this.question = question;
        }

        int missing() {
            return Math.min(question.max, lookAhead - blockedCount) - readyCount;
        }

        boolean wantsMore() {
            return missing() > 0 && readUntil < question.until;
        }

        boolean hasReadEnough() {
            return readRecords >= RecordScan.STEP_RECORDS || readBytes >= RecordScan.STEP_BYTES;
        }

        /** Under the lock that guards the state. Returns false if the record is settled. */
        boolean visit(Match match) {
            if (missing() <= 0 || match.offset >= question.until) {
                return true;
            }
            StatusRange run = state.runs().at(match.offset);
            Status status = run == null ? Status.UNTOUCHED : run.status();
            if (Backlog.isFinal(run == null ? state.phase(match.offset) : status.phase())) {
                return false;
            }
            String holder =
                    status.phase() == RunPhase.RUN_PHASE_LEASED ? status.member() : question.takenBy.get(match.offset);
            if (holder != null || !QueueState.isReady(status, question.clockMs)) {
                if (match.key != StickyKeys.NONE) {
                    (question.member.equals(holder) ? own : blocked).add(match.key);
                }
            } else if ((match.deliveries & MemberSelection.delivery(status.delivered() + 1)) == 0
                    || isBlocked(match.key)) {
                blockedCount++;
            } else {
                readyCount++;
                ready.computeIfAbsent(match.priority, level -> new ArrayList<>())
                        .add(new StatusRange(match.offset, match.offset + 1, status.released()));
            }
            return true;
        }

        private boolean isBlocked(int key) {
            if (key != StickyKeys.NONE && !blocked.contains(key) && !own.contains(key)) {
                (mayBegin.test(key) ? own : blocked).add(key);
            }
            return blocked.contains(key);
        }

        void read() {
            int known = matches.size();
            readMatches(known + Math.max(missing(), LOOK_AHEAD_IN_SHORTAGE));
            partition.ask(table -> matches.subList(known, matches.size()).removeIf(match -> !visit(match)));
        }

        private void readMatches(int sizeMax) {
            long until = partition.ask(table -> Math.min(question.until, firstUnsettled() + RecordScan.STEP_RECORDS));
            for (StatusRange run :
                    question.ofGroup.narrow(partition.ask(table -> Backlog.unsettled(state, readUntil, until)))) {
                readUntil = Math.max(readUntil, run.from());
                while (readUntil < run.to()) {
                    if (matches.size() >= sizeMax || hasReadEnough()) {
                        return;
                    }
                    readNext();
                }
            }
            readUntil = Math.max(readUntil, until);
            readRecords++;
        }

        private long firstUnsettled() {
            StatusRange run = state.runs().at(readUntil);
            return run != null && Backlog.isFinal(run.status().phase()) ? run.to() : Math.max(readUntil, state.floor());
        }

        /** An offset without a record matches, so that the group settles it. */
        private void readNext() {
            long offset = readUntil;
            RecordCache.Found found = records.at(offset);
            Match match = found == null
                    ? new Match(offset, StickyKeys.NONE, 0, MemberSelection.EVERY_DELIVERY)
                    : matcher.match(offset, found.record());
            if (match != null) {
                matches.add(match);
            }
            readUntil = found == null ? Math.max(offset + 1, records.endOfGap(offset)) : offset + 1;
            readRecords++;
            readBytes += found == null ? 0 : RecordCache.size(found.record());
        }
    }
}
