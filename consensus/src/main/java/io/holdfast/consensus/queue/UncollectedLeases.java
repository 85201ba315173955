package io.holdfast.consensus.queue;

import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.v1.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The leases that {@link StandingCredit} has granted, and that their members do not know yet. It keeps only offsets: a request reads the
 * records when it collects them, within its own memory. Each record is either collected once or released. Any thread. Not stored.
 */
final class UncollectedLeases {
    /** Of one group. */
    private static final int LEASES_MAX = 64;

    private final RecordCache.View records;
    /** By group id, oldest first. No list is empty. */
    private final Map<Long, List<Lease>> groups = new HashMap<>();
    /** The groups whose leases nobody may collect, because they are to be released. */
    private final Set<Long> withdrawn = new HashSet<>();

    /** Consecutive records that were never delivered. */
    record Lease(Grant grant, long id, long from, long to, long sinceNanos) {}

    /** To whom an entry leases its records, and in which term. */
    record Grant(long groupId, String member, AcquireTerms terms, long leaseMs, long term) {}

    UncollectedLeases(RecordCache.View records) {
        this.records = records;
    }

    synchronized void add(Lease lease) {
        groups.computeIfAbsent(lease.grant.groupId, id -> new ArrayList<>()).add(lease);
    }

    synchronized boolean hasRoom(long groupId) {
        return !withdrawn.contains(groupId)
                && groups.getOrDefault(groupId, List.of()).size() < LEASES_MAX;
    }

    synchronized boolean isWithdrawn(long groupId) {
        return withdrawn.contains(groupId);
    }

    synchronized boolean isEmpty() {
        return groups.isEmpty();
    }

    /** The number of records. */
    long count(long groupId, String member) {
        long count = 0;
        for (Lease lease : of(groupId, member)) {
            count += lease.to - lease.from;
        }
        return count;
    }

    private synchronized List<Lease> of(long groupId, String member) {
        List<Lease> leases = new ArrayList<>(groups.getOrDefault(groupId, List.of()));
        leases.removeIf(lease -> !lease.grant.member.equals(member));
        return leases;
    }

    /**
     * Takes a member's oldest records, as far as the terms allow. It may read from disk.
     *
     * @param term leases of other terms stay, because another leader may have ended them
     * @throws Refusal if the records are unreadable, or the first one is too large
     */
    List<LeasedRecord> collect(long groupId, String member, AcquireTerms terms, long term) {
        List<Lease> leases = of(groupId, member);
        List<LeasedRecord> read = read(leases, terms, term);
        return !read.isEmpty() && remove(groupId, leases, read.size()) ? read : List.of();
    }

    private List<LeasedRecord> read(List<Lease> leases, AcquireTerms terms, long term) {
        List<LeasedRecord> read = new ArrayList<>();
        long bytes = 0;
        for (Lease lease : leases) {
            for (long offset = lease.from; offset < lease.to; offset++) {
                RecordCache.Found found =
                        read.size() < terms.recordsMax() && lease.grant.term == term ? records.at(offset) : null;
                if (found == null) {
                    return read;
                }
                bytes += RecordSelector.DELIVERY_BYTES + RecordCache.size(found.record());
                if (read.isEmpty() && !terms.allows(bytes)) {
                    throw AcquireTerms.needs(bytes);
                }
                if (!read.isEmpty() && bytes > terms.bytesMax()) {
                    return read;
                }
                read.add(new LeasedRecord(
                        offset,
                        found.appendMs(),
                        found.record(),
                        lease.id,
                        lease.grant.leaseMs,
                        1,
                        0,
                        false,
                        false,
                        0));
            }
        }
        return read;
    }

    /** Removes the first records of these leases. Returns false if another thread has collected or withdrawn them meanwhile. */
    private synchronized boolean remove(long groupId, List<Lease> leases, int count) {
        List<Lease> all = groups.get(groupId);
        if (all == null || withdrawn.contains(groupId) || !all.contains(leases.get(0))) {
            return false;
        }
        long left = count;
        for (int i = 0; left > 0; i++) {
            Lease lease = leases.get(i);
            if (lease.from + left < lease.to) {
                all.set(
                        all.indexOf(lease),
                        new Lease(lease.grant, lease.id, lease.from + left, lease.to, lease.sinceNanos));
            } else {
                all.remove(lease);
            }
            left -= lease.to - lease.from;
        }
        if (all.isEmpty()) {
            groups.remove(groupId);
        }
        return true;
    }

    // ---- releases

    /** The groups that have a lease from before this time. */
    synchronized List<Long> groupsBefore(long nanos) {
        return groups.entrySet().stream()
                .filter(group -> group.getValue().get(0).sinceNanos - nanos < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Takes back collected records that have reached no member, to release them. */
    synchronized void giveBack(Grant grant, List<LeasedRecord> collected, long nanos) {
        collected.stream()
                .collect(Collectors.groupingBy(LeasedRecord::leaseId))
                .forEach((id, some) -> add(new Lease(
                        grant,
                        id,
                        some.get(0).offset(),
                        some.get(some.size() - 1).offset() + 1,
                        nanos)));
        withdraw(grant.groupId);
    }

    private synchronized List<Lease> withdraw(long groupId) {
        List<Lease> leases = List.copyOf(groups.getOrDefault(groupId, List.of()));
        if (!leases.isEmpty()) {
            withdrawn.add(groupId);
        }
        return leases;
    }

    /** Adds the releases of a group's leases to an entry. If the entry fails, the leases stay withdrawn. Returns false if there are none. */
    boolean release(long groupId, QueueEntry entry) {
        List<Lease> leases = withdraw(groupId);
        for (Lease lease : leases) {
            QueueSettle.Builder release = QueueSettle.newBuilder()
                    .setRange(OffsetRange.newBuilder().setFrom(lease.from).setTo(lease.to))
                    .setLeaseId(lease.id)
                    .setOutcome(Outcome.OUTCOME_RELEASE)
                    // Other members can exist at feature level 1, which lacks the field.
                    .setUnseen(lease.grant.terms.credit() != null || lease.grant.leaseMs == NonExpiringLeases.LEASE_MS);
            entry.propose(
                    QueueCoordinator.operation(groupId).setSettle(release).build(),
                    result -> released(groupId),
                    failure -> {});
        }
        return !leases.isEmpty();
    }

    private synchronized void released(long groupId) {
        groups.remove(groupId);
        withdrawn.remove(groupId);
    }

    /** Withdraws all leases, and has the next leader release them. They stay here too, because that can be this replica. */
    void releaseAtLeader() {
        List<Lease> leases = new ArrayList<>();
        synchronized (this) {
            groups.keySet().forEach(groupId -> leases.addAll(withdraw(groupId)));
        }
        for (Lease lease : leases) {
            MemberCredit credit = lease.grant.terms.credit();
            LeaseSettlement.Builder release = LeaseSettlement.newBuilder()
                    .setLeaseId(lease.id)
                    .setOutcome(Outcome.OUTCOME_RELEASE)
                    .setUnseen(true);
            if (credit != null) {
                credit.releaseAtLeader()
                        .accept(LongStream.range(lease.from, lease.to)
                                .mapToObj(offset -> release.setOffset(offset).build())
                                .toList());
            }
        }
    }
}
