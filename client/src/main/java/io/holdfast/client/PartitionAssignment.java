package io.holdfast.client;

import io.holdfast.client.GroupMembership.Owned;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.v1.Ownership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a member of a consumer group reads. It follows the assignment of the group, and calls the listener. Only for the
 * consumer's thread, except for {@link #ownerships}, {@link #readings} and {@link #end}.
 */
final class PartitionAssignment {
    private final GroupMembership membership;
    private final GroupOffsets offsets;
    private final OffsetLookup lookup;
    private final GroupReading.Opener opener;
    private final RebalanceListener listener;
    /** Commits the returned records of partitions that are released. */
    private final Consumer<Collection<GroupReading>> commit;
    /** Guarded by this object. */
    private final Map<TopicPartition, GroupReading> reading = new HashMap<>();

    /** The last reading of each released partition. */
    private final Map<TopicPartition, GroupReading> givenUp = new HashMap<>();

    private final Set<TopicPartition> paused = new HashSet<>();

    /** Whether a partition with uncommitted records was released since the last {@link #rewind}. Guarded by this object. */
    private boolean lostRecords;

    PartitionAssignment(
            GroupMembership membership,
            GroupOffsets offsets,
            OffsetLookup lookup,
            GroupReading.Opener opener,
            RebalanceListener listener,
            Consumer<Collection<GroupReading>> commit) {
        this.membership = membership;
        this.offsets = offsets;
        this.lookup = lookup;
        this.opener = opener;
        this.listener = listener;
        this.commit = commit;
    }

    synchronized List<GroupReading> readings() {
        return new ArrayList<>(reading.values());
    }

    synchronized @Nullable GroupReading get(TopicPartition partition) {
        GroupReading exact = reading.get(partition);
        return exact != null
                ? exact
                : reading.values().stream()
                        .filter(one -> one.partition().matches(partition))
                        .findFirst()
                        .orElse(null);
    }

    /** The partitions that heartbeats report for this member. */
    Collection<Ownership> ownerships() {
        return readings().stream().map(GroupReading::ownership).toList();
    }

    /** Releases partitions that this member no longer owns, and starts to read new ones. */
    void align() {
        Map<TopicPartition, Owned> owned = membership.owned();
        giveUp(readings().stream().filter(one -> !one.isOwned(owned)).toList());
        List<TopicPartition> begun = new ArrayList<>();
        owned.forEach((partition, one) -> {
            if (get(partition) == null && begin(partition, one)) {
                begun.add(partition);
            }
        });
        if (!begun.isEmpty()) {
            listener.onAssigned(begun);
        }
    }

    /** Releases partitions that the group has revoked, or has already given to another member. */
    void giveUp(Collection<GroupReading> all) {
        List<GroupReading> revoked = all.stream().filter(membership::isRevoked).toList();
        List<GroupReading> lost =
                all.stream().filter(one -> !revoked.contains(one)).toList();
        try {
            if (!revoked.isEmpty()) {
                listener.onRevoked(partitions(revoked));
            }
        } finally {
            if (!all.isEmpty()) {
                commit.accept(all); // also for lost partitions, because the answer may only be late
                letGo(all);
            }
        }
        if (!lost.isEmpty()) {
            listener.onLost(partitions(lost));
        }
    }

    /** Revokes all partitions before the consumer closes. */
    void revokeAll() {
        List<GroupReading> all = readings();
        if (!all.isEmpty()) {
            try {
                listener.onRevoked(partitions(all));
            } finally {
                commit.accept(all);
            }
        }
    }

    private static List<TopicPartition> partitions(Collection<GroupReading> readings) {
        return readings.stream().map(GroupReading::partition).toList();
    }

    private void letGo(Collection<GroupReading> all) {
        synchronized (this) {
            all.forEach(one -> reading.remove(one.partition()));
            lostRecords |= all.stream().anyMatch(GroupReading::hasUncommitted);
        }
        all.forEach(one -> {
            one.stream().close();
            givenUp.put(one.partition(), one);
            paused.remove(one.partition());
        });
        membership.tell();
    }

    private boolean begin(TopicPartition partition, Owned owned) {
        try {
            long offset = offset(partition, owned);
            GroupReading before = givenUp.remove(partition);
            Long committed = before != null && before.epoch() == owned.epoch() ? before.committed() : null;
            if (committed != null) {
                offset = Math.max(offset, committed); // the assignment may be older than the commit
            }
            return begin(new GroupReading(
                    partition,
                    owned.epoch(),
                    offset,
                    owned.start() instanceof Position.Offset ? offset : null,
                    opener));
        } catch (HoldfastException e) {
            if (!e.isRetryable() && e.reason() != ErrorReason.TOPIC_DELETED) {
                throw e;
            }
            return false; // the next poll tries again; if the topic was deleted, the partition is no longer owned
        }
    }

    /**
     * Where to start in a partition. Commits a position that depends on the time of its lookup before anything is read. Otherwise the next
     * owner could start at another offset.
     */
    private long offset(TopicPartition partition, Owned owned) {
        if (owned.start() instanceof Position.Offset at) {
            return at.offset();
        }
        if (owned.start() == Position.earliest()) {
            return GroupReading.EARLIEST;
        }
        long offset = lookup.offset(partition, owned.start());
        offsets.begin(
                Ownership.newBuilder()
                        .setPartition(CommonMessages.toProto(partition))
                        .setOwnershipEpoch(owned.epoch())
                        .build(),
                offset);
        return offset;
    }

    /** Reads a partition from a position on, if this member still owns it. */
    boolean begin(GroupReading next) {
        boolean begun = membership.ifOwned(next.partition(), next.epoch(), () -> {
            next.ownedBy(membership.memberId());
            synchronized (this) {
                GroupReading before = reading.put(next.partition(), next);
                if (before != null) {
                    before.stream().close();
                }
            }
        });
        if (begun) {
            next.stream().connect();
        }
        return begun;
    }

    /** Reads a partition from another offset on. */
    void restart(GroupReading from, long offset, @Nullable Long committed) {
        begin(new GroupReading(from.partition(), from.epoch(), offset, committed, opener));
    }

    /** Reads a partition from this offset on after its stream has failed. */
    void reopen(GroupReading from, long offset, @Nullable Long committed) {
        GroupReading next = new GroupReading(from.partition(), from.epoch(), offset, committed, opener);
        next.continues(from);
        begin(next);
    }

    /** Reads all uncommitted records again. */
    void rewind() {
        List<GroupReading> ahead =
                readings().stream().filter(GroupReading::hasUncommitted).toList();
        ahead.forEach(GroupReading::rewind);
        synchronized (this) {
            lostRecords = false;
        }
        List<GroupReading> gone = new ArrayList<>();
        for (GroupReading one : ahead) {
            if (!begin(new GroupReading(one.partition(), one.epoch(), one.position(), one.committed(), opener))) {
                gone.add(one); // the next heartbeat may confirm the partition, and its stream is ahead
            }
        }
        giveUp(gone);
    }

    /** Whether polls have returned records that this member can no longer commit. */
    synchronized boolean hasLostRecords() {
        return lostRecords;
    }

    // ---- pauses

    void pause(GroupReading one) {
        paused.add(one.partition());
    }

    void resume(GroupReading one) {
        if (paused.remove(one.partition())) {
            one.releaseHeld();
        }
    }

    boolean isPaused(GroupReading one) {
        return paused.contains(one.partition());
    }

    /** Closes all streams. */
    void end() {
        List<GroupReading> all;
        synchronized (this) {
            all = new ArrayList<>(reading.values());
            reading.clear();
            lostRecords |= all.stream().anyMatch(GroupReading::hasUncommitted);
        }
        all.forEach(one -> one.stream().close());
    }
}
