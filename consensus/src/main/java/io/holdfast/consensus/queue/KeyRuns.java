package io.holdfast.consensus.queue;

import com.google.common.collect.Lists;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.v1.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Keeps the order within the runs of one group while an entry is built. A <em>run</em> is the records of one key under one lease. Replicas
 * know no keys, so the leader adds ordinary settlements to the entry:
 *
 * <ul>
 *   <li>If a record ends without an accept, the later ones of its run are released. They have not failed.
 *   <li>An accept takes effect only after those of all earlier records. An early one is refused, unless it has {@code even_if_expired}, whose
 *       sender does not repeat it. Then the leader keeps it in memory. If it is lost there, the record comes again.
 * </ul>
 *
 * One thread; may read from disk.
 */
final class KeyRuns {
    /** Most records of a lease that follow another one of their key. Each may need an operation in the same entry. */
    static final int FOLLOWING_MAX = 500;

    private final Map<Long, List<StatusRange>> leases;
    private final LongUnaryOperator hashes;
    private final Map<Long, Long> earlyAccepts;
    /** By lease id and offset: the run of each record, without the records that the entry settles. */
    private final Map<Long, NavigableMap<Long, NavigableSet<Long>>> runs = new HashMap<>();

    private boolean hasExtended;

    /**
     * What to write for an operation.
     *
     * @param before settlements of other records. They are safe without the rest, so they can be divided among entries
     * @param parts their results and {@code refused} are the result of the operation
     */
    record Plan(List<QueueOperation> before, List<QueueOperation> parts, List<OffsetRange> refused) {}

    /** @param earlyAccepts lease ids by offset, kept from entry to entry */
    KeyRuns(List<StatusRange> leased, LongUnaryOperator hashes, Map<Long, Long> earlyAccepts) {
        leases = leased.stream()
                .collect(Collectors.groupingBy(range -> range.status().leaseId()));
        this.hashes = hashes;
        this.earlyAccepts = earlyAccepts;
    }

    /** Whether an operation must wait for the next entry, because the effect of an expiry is unknown after an extension. */
    boolean mustWait(QueueOperation operation) {
        return hasExtended && operation.hasExpire();
    }

    /** @param operation a settlement or an expiry */
    Plan plan(QueueOperation operation, long clockMs) {
        QueueSettle settle = operation.getSettle();
        List<QueueOperation> releases = new ArrayList<>();
        if (operation.hasExpire()) {
            List<LeasedRange> expired = operation.getExpire().getLeasesList();
            expired.forEach(
                    lease -> runsOf(lease.getLeaseId())); // a read can fail, so all come before the first change
            for (LeasedRange lease : expired) {
                if (isOverdue(lease, clockMs)) {
                    releases.addAll(end(operation.getGroupId(), lease.getLeaseId(), lease.getRange(), true));
                }
            }
        } else if (settle.getOutcome() == Outcome.OUTCOME_EXTEND) {
            hasExtended = true;
        } else if (settle.getByOffset()) {
            return byOffset(operation);
        } else if (settle.getOutcome() == Outcome.OUTCOME_ACCEPT && !settle.hasTransaction()) {
            return accept(operation);
        } else { // a transaction can abort, so it ends the run too
            releases = end(operation.getGroupId(), settle.getLeaseId(), settle.getRange(), settle.hasTransaction());
        }
        return new Plan(releases, List.of(operation), List.of());
    }

    /** Applies the rules to each lease that has records in the range. The range of a cumulative accept begins at 0. */
    private Plan byOffset(QueueOperation operation) {
        OffsetRange range = operation.getSettle().getRange();
        List<Long> leaseIds = leases.values().stream()
                .flatMap(List::stream)
                .filter(leased -> leased.from() < range.getTo() && leased.to() > range.getFrom())
                .map(leased -> leased.status().leaseId())
                .distinct()
                .toList();
        leaseIds.forEach(this::runsOf); // a read can fail, so all come before the first change
        if (operation.getSettle().getOutcome() != Outcome.OUTCOME_ACCEPT) {
            List<QueueOperation> releases = new ArrayList<>();
            leaseIds.forEach(id -> releases.addAll(end(operation.getGroupId(), id, range, false)));
            return new Plan(releases, List.of(operation), List.of());
        }
        Set<Long> early = new HashSet<>();
        for (long id : leaseIds) {
            runsOf(id).subMap(range.getFrom(), range.getTo()).forEach((offset, run) -> {
                if (run.lower(offset) == null) {
                    run.remove(offset);
                } else {
                    early.add(offset);
                }
            });
        }
        if (early.isEmpty()) {
            return new Plan(List.of(), List.of(operation), List.of());
        }
        List<Long> accepted = LongStream.range(range.getFrom(), range.getTo())
                .boxed()
                .filter(offset -> !early.contains(offset))
                .toList();
        return new Plan(
                List.of(),
                operations(operation.getGroupId(), operation.getSettle(), accepted),
                RecordSelector.ranges(List.copyOf(early)));
    }

    private boolean isOverdue(LeasedRange lease, long clockMs) {
        return leases.getOrDefault(lease.getLeaseId(), List.of()).stream()
                .anyMatch(range -> range.from() == lease.getRange().getFrom()
                        && range.status().dueMs() <= clockMs);
    }

    /**
     * Ends runs at these records. Returns the releases, the last record first.
     *
     * @param onlyFirst whether the operation applies only to the first record of a run, and others in the range are released
     */
    private List<QueueOperation> end(long groupId, long leaseId, OffsetRange range, boolean onlyFirst) {
        List<Long> released = new ArrayList<>();
        runsOf(leaseId).subMap(range.getFrom(), range.getTo()).forEach((offset, run) -> {
            if (run.contains(offset)) {
                released.addAll(run.tailSet(offset, onlyFirst && run.lower(offset) != null));
                run.tailSet(offset).clear();
            }
        });
        QueueSettle release = QueueSettle.newBuilder()
                .setLeaseId(leaseId)
                .setOutcome(Outcome.OUTCOME_RELEASE)
                .build();
        return Lists.reverse(operations(groupId, release, released));
    }

    private Plan accept(QueueOperation operation) {
        QueueSettle settle = operation.getSettle();
        Long leaseId = settle.getLeaseId();
        Set<Long> accepted = new HashSet<>();
        List<Long> refused = new ArrayList<>();
        for (long offset = settle.getRange().getFrom();
                offset < settle.getRange().getTo();
                offset++) {
            NavigableSet<Long> run = runsOf(leaseId).get(offset);
            if (run == null || !run.contains(offset)) {
                accepted.add(offset); // the replicas know how its lease has ended
            } else if (run.first() == offset) {
                do {
                    accepted.add(run.pollFirst());
                } while (!run.isEmpty() && leaseId.equals(earlyAccepts.get(run.first())));
            } else if (settle.getEvenIfExpired()) {
                earlyAccepts.put(offset, leaseId);
            } else {
                refused.add(offset);
            }
        }
        QueueSettle accept = QueueSettle.newBuilder()
                .setLeaseId(leaseId)
                .setOutcome(Outcome.OUTCOME_ACCEPT)
                .setEvenIfExpired(settle.getEvenIfExpired())
                .build();
        return new Plan(
                List.of(),
                operations(operation.getGroupId(), accept, List.copyOf(accepted)),
                RecordSelector.ranges(refused));
    }

    private static List<QueueOperation> operations(long groupId, QueueSettle settle, List<Long> offsets) {
        return RecordSelector.ranges(offsets).stream()
                .map(range -> QueueCoordinator.operation(groupId)
                        .setSettle(settle.toBuilder().setRange(range))
                        .build())
                .toList();
    }

    private NavigableMap<Long, NavigableSet<Long>> runsOf(long leaseId) {
        return runs.computeIfAbsent(leaseId, id -> {
            Map<Long, NavigableSet<Long>> byKey = new HashMap<>();
            NavigableMap<Long, NavigableSet<Long>> byOffset = new TreeMap<>();
            for (StatusRange range : leases.getOrDefault(id, List.of())) {
                for (long offset = range.from(); offset < range.to(); offset++) {
                    long hash = hashes.applyAsLong(offset);
                    if (hash != KeyHashCache.NO_KEY) {
                        NavigableSet<Long> run = byKey.computeIfAbsent(hash, key -> new TreeSet<>());
                        run.add(offset);
                        byOffset.put(offset, run);
                    }
                }
            }
            // A larger lease is from a time when the group had no order.
            return byOffset.size() - byKey.size() <= FOLLOWING_MAX ? byOffset : new TreeMap<>();
        });
    }
}
