package io.holdfast.consensus.consumer;

import io.holdfast.internal.v1.ConsumerGroupAssign;
import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupInterest;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupLeave;
import io.holdfast.internal.v1.ConsumerGroupLocks;
import io.holdfast.internal.v1.ConsumerGroupReport;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.ConsumerGroupRow;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.ConsumerGroupStage;
import io.holdfast.internal.v1.ConsumerGroupTopics;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.internal.v1.MemberShare;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.PartitionRange;
import io.holdfast.internal.v1.SubscribedTopic;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.v1.ConsumerGroupConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One consumer group: its members, the current and intended owner of each partition, and the committed offsets. Replicated state: it
 * depends only on the operations applied, and checkpoints store it. Not thread-safe.
 *
 * <p>Each change of members or topics increases the epoch, and the leader then assigns an intended owner ("target") to each partition. If
 * the target is not the current owner, the partition moves in steps, as in KIP-848: the group asks the owner to release the partition, the
 * owner confirms, and the target receives it. Other members are not affected.
 *
 * <p>A transaction that has staged an offset can still commit. The target therefore receives the partition only after that transaction has
 * ended; otherwise it would process the same records again.
 */
final class ConsumerGroupState {
    private final String name;
    private final ConsumerGroupConfig config;
    private final long createdMs;
    private final long firstLaterTopicId;
    private final Map<String, GroupMember> members = new TreeMap<>();
    private final Map<Long, SubscribedTopic> topics = new TreeMap<>();
    private final Map<PartitionName, Ownership> partitions = new TreeMap<>();
    /** The topics that keep records for members which only a gateway knows. */
    private final Set<Long> interest = new TreeSet<>();

    private final PartitionLocks locks = new PartitionLocks();

    private @Nullable GenerationRow generation;
    private boolean isOnlyForGeneration;

    private long version;
    private long epoch;
    private long targetEpoch;

    /** @param version with which the group begins */
    ConsumerGroupState(String name, ConsumerGroupCreate create, long version, long nowMs) {
        this(name, create.getConfig(), nowMs, create.getNextTopicId());
        this.version = version;
    }

    private ConsumerGroupState(String name, ConsumerGroupConfig config, long createdMs, long firstLaterTopicId) {
        this.name = name;
        this.config = config;
        this.createdMs = createdMs;
        this.firstLaterTopicId = firstLaterTopicId;
    }

    static ConsumerGroupState of(ConsumerGroupRow row) {
        ConsumerGroupState state =
                new ConsumerGroupState(row.getName(), row.getConfig(), row.getCreatedMs(), row.getFirstLaterTopicId());
        row.getMembersList().forEach(member -> state.members.put(member.getId(), GroupMember.of(member)));
        row.getTopicsList().forEach(topic -> state.topics.put(topic.getTopicId(), topic));
        row.getPartitionsList().forEach(partition -> {
            Ownership one = Ownership.of(partition);
            state.partitions.put(one.name(), one);
        });
        state.interest.addAll(row.getInterestTopicIdsList());
        row.getLocksList().forEach(state.locks::put);
        state.generation = row.hasGeneration() ? row.getGeneration() : null;
        state.isOnlyForGeneration = row.getOnlyForGeneration();
        state.version = row.getVersion();
        state.epoch = row.getEpoch();
        state.targetEpoch = row.getTargetEpoch();
        return state;
    }

    ConsumerGroupRow row() {
        ConsumerGroupRow.Builder row = ConsumerGroupRow.newBuilder();
        if (generation != null) {
            row.setGeneration(generation);
        }
        return row.setName(name)
                .setOnlyForGeneration(isOnlyForGeneration)
                .setConfig(config)
                .setCreatedMs(createdMs)
                .setFirstLaterTopicId(firstLaterTopicId)
                .setVersion(version)
                .setEpoch(epoch)
                .setTargetEpoch(targetEpoch)
                .addAllMembers(members.values().stream().map(GroupMember::row).toList())
                .addAllTopics(topics.values())
                .addAllInterestTopicIds(interest)
                .addAllLocks(locks.all())
                .addAllPartitions(
                        partitions.values().stream().map(Ownership::row).toList())
                .build();
    }

    String name() {
        return name;
    }

    ConsumerGroupConfig config() {
        return config;
    }

    long createdMs() {
        return createdMs;
    }

    /** Topics with this id or a higher one were created after the group. */
    long firstLaterTopicId() {
        return firstLaterTopicId;
    }

    Collection<GroupMember> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    @Nullable
    GroupMember member(String id) {
        return members.get(id);
    }

    Map<Long, SubscribedTopic> topics() {
        return Collections.unmodifiableMap(topics);
    }

    Set<Long> interest() {
        return Collections.unmodifiableSet(interest);
    }

    PartitionLocks locks() {
        return locks;
    }

    /** The members that assign partitions among themselves; null if there are none. */
    @Nullable
    GenerationRow generation() {
        return generation;
    }

    Collection<Ownership> partitions() {
        return Collections.unmodifiableCollection(partitions.values());
    }

    @Nullable
    Ownership partition(PartitionName of) {
        return partitions.get(of);
    }

    long version() {
        return version;
    }

    long epoch() {
        return epoch;
    }

    /** Whether members or topics have changed since the last assignment. */
    boolean isUnassigned() {
        return targetEpoch < epoch;
    }

    // ---- members

    void join(ConsumerGroupJoin join, ConsumerGroupResult.Builder result) {
        GroupMember existing = members.get(join.getMember());
        if (existing != null) {
            existing.setTakesAtOnce(join.getTakesAtOnce());
            if (existing.differs(join.getRack(), join.getTopicsList())) {
                existing.update(join.getRack(), join.getTopicsList());
                epoch++;
            }
            return;
        }
        GroupMember joining =
                new GroupMember(join.getMember(), join.getInstance(), join.getRack(), join.getTopicsList());
        joining.setTakesAtOnce(join.getTakesAtOnce());
        GroupMember before = withInstance(join.getInstance());
        if (before != null && !before.isAway()) {
            result.setInstanceInUse(true);
            return;
        }
        version++;
        members.put(joining.id(), joining);
        if (before == null || before.differs(joining.rack(), joining.topics())) {
            epoch++;
        }
        if (before != null) {
            members.remove(before.id());
            partitions.values().stream()
                    .filter(partition -> before.id().equals(partition.target()))
                    .forEach(partition -> partition.aim(joining.id()));
        }
        grantFree();
    }

    private @Nullable GroupMember withInstance(String instance) {
        return instance.isEmpty()
                ? null
                : members.values().stream()
                        .filter(member -> member.instance().equals(instance))
                        .findFirst()
                        .orElse(null);
    }

    /** Whether {@link #report} would release a partition. */
    boolean frees(ConsumerGroupReport report) {
        Set<PartitionName> still = names(report);
        return partitions.values().stream().anyMatch(partition -> isLetGo(partition, report, still));
    }

    void report(ConsumerGroupReport report) {
        Set<PartitionName> still = names(report);
        version++;
        for (Ownership partition : partitions.values()) {
            if (isLetGo(partition, report, still)) {
                partition.free();
            }
        }
        grantFree();
    }

    /** Ignores the epoch: a member that still processes a partition as of an earlier epoch has not released it. */
    private static Set<PartitionName> names(ConsumerGroupReport report) {
        Set<PartitionName> names = new HashSet<>();
        report.getOwnedList().forEach(owned -> names.add(new PartitionName(owned.getTopicId(), owned.getPartition())));
        return names;
    }

    /**
     * Whether the member has released the partition. A report that was sent before the member was asked to release it does not count,
     * because the partition may have been granted after the report was sent.
     */
    private boolean isLetGo(Ownership partition, ConsumerGroupReport report, Set<PartitionName> still) {
        return partition.isOwnedBy(report.getMember())
                && (!report.getOthers() || topics.containsKey(partition.name().topicId()))
                && partition.lostVersion() != 0
                && report.getSeenVersion() >= partition.lostVersion()
                && !still.contains(partition.name());
    }

    void leave(ConsumerGroupLeave leave) {
        GroupMember member = members.get(leave.getMember());
        if (member == null) {
            return;
        }
        version++;
        partitions.values().stream()
                .filter(partition -> partition.isOwnedBy(member.id()))
                .forEach(Ownership::free);
        if (leave.getKeepPlace() && !member.instance().isEmpty()) {
            member.leaveForAWhile();
        } else {
            members.remove(member.id());
            partitions.values().stream()
                    .filter(partition -> member.id().equals(partition.target()))
                    .forEach(partition -> partition.aim(null));
            epoch++;
        }
        grantFree();
    }

    /** Removes all members, which may own other partitions than this state says. They join again. */
    void restartAt(long laterVersion) {
        version = laterVersion;
        epoch++;
        members.clear();
        generation = null;
        for (Ownership partition : partitions.values()) {
            partition.free();
            partition.aim(null);
        }
    }

    /** @param isNew whether the group was created for this generation */
    void changeGeneration(GenerationRow row, boolean isNew) {
        version++;
        generation = row.getMembersCount() == 0 ? null : row;
        isOnlyForGeneration |= isNew;
    }

    /** Whether the group was created for a generation that has ended, and has left nothing to keep. */
    boolean hasEnded() {
        return isOnlyForGeneration
                && generation == null
                && members.isEmpty()
                && partitions.isEmpty()
                && interest.isEmpty()
                && locks.all().isEmpty();
    }

    // ---- topics and targets

    void topics(ConsumerGroupTopics command) {
        version++;
        epoch++;
        topics.clear();
        command.getTopicsList().forEach(topic -> topics.put(topic.getTopicId(), topic));
        partitions.keySet().removeIf(name -> command.getDeletedTopicIdsList().contains(name.topicId()));
        for (SubscribedTopic topic : topics.values()) {
            for (int p = 0; p < topic.getPartitions(); p++) {
                partitions.computeIfAbsent(new PartitionName(topic.getTopicId(), p), Ownership::new);
            }
        }
        members.values().forEach(member -> member.viewChanged(version)); // partitions may have been removed
    }

    void changeInterest(ConsumerGroupInterest change) {
        version++;
        change.getRemovedTopicIdsList().forEach(interest::remove);
        interest.addAll(change.getAddedTopicIdsList());
    }

    void changeLocks(ConsumerGroupLocks change, ConsumerGroupResult.Builder result) {
        version++;
        locks.apply(change, version, result);
    }

    void assign(ConsumerGroupAssign assign) {
        if (assign.getEpoch() != epoch || targetEpoch == epoch) {
            return;
        }
        version++;
        targetEpoch = epoch;
        if (!members.isEmpty()) { // their subscriptions replace those of a gateway's members
            interest.clear();
        }
        Map<PartitionName, String> targets = new HashMap<>();
        for (MemberShare share : assign.getSharesList()) {
            for (PartitionRange range : share.getRangesList()) {
                for (int p = range.getFrom(); p < range.getTo(); p++) {
                    targets.put(new PartitionName(range.getTopicId(), p), share.getMember());
                }
            }
        }
        for (Ownership partition : partitions.values()) {
            partition.aim(targets.get(partition.name()));
            GroupMember owner = partition.owner() == null ? null : members.get(partition.owner());
            if (owner == null) {
                continue;
            }
            boolean keeps = Objects.equals(partition.owner(), partition.target());
            // An owner that has stopped starts again at the committed offset, like a new one.
            if (keeps && partition.lostVersion() != 0 && mayStart(owner, partition)) {
                partition.keep();
                owner.viewChanged(version);
            } else if (!keeps && partition.lostVersion() == 0) {
                partition.lose(version);
                owner.viewChanged(version);
            }
        }
        grantFree();
    }

    private void grantFree() {
        for (Ownership partition : partitions.values()) {
            GroupMember next = nextOwner(partition);
            if (next != null) {
                partition.grant(next.id(), version);
                next.viewChanged(version);
            }
        }
    }

    /** The member that can receive a partition now; null if there is none. */
    private @Nullable GroupMember nextOwner(Ownership partition) {
        GroupMember target = partition.target() == null ? null : members.get(partition.target());
        return partition.owner() == null && target != null && !target.isAway() && mayStart(target, partition)
                ? target
                : null;
    }

    private static boolean mayStart(GroupMember member, Ownership partition) {
        return member.takesAtOnce() || !partition.hasStaged();
    }

    // ---- offsets

    void commit(ConsumerGroupCommit commit, ConsumerGroupResult.Builder result) {
        for (int i = 0; i < commit.getOwnershipsCount(); i++) {
            OwnedPartition owned = commit.getOwnerships(i);
            Ownership partition = partitions.get(new PartitionName(owned.getTopicId(), owned.getPartition()));
            if (partition == null
                    || !partition.isOwnedBy(commit.getMember())
                    || partition.epoch() != owned.getOwnershipEpoch()) {
                result.addRefused(i);
                continue;
            }
            OffsetRow row = offset(commit, i);
            if (commit.hasTransaction()) {
                partition.stage(commit.getTransaction(), row, commit.getInOrder());
            } else if (commit.getInOrder()) {
                partition.seek(row.getOffset(), row.getMetadata(), Ownership.leaderEpoch(row));
            } else {
                partition.commit(row.getOffset(), row.getMetadata());
            }
        }
    }

    private static OffsetRow offset(ConsumerGroupCommit commit, int i) {
        OffsetRow.Builder row = OffsetRow.newBuilder()
                .setOffset(commit.getOffsets(i))
                .setMetadata(commit.getMetadataCount() == 0 ? "" : commit.getMetadata(i));
        if (commit.getLeaderEpochsCount() > 0 && commit.getLeaderEpochs(i) != Ownership.NO_LEADER_EPOCH) {
            row.setLeaderEpoch(commit.getLeaderEpochs(i));
        }
        return row.build();
    }

    /** A commit with the current ownership epochs, for a member that does not know them. Epoch 0, which nobody has, stands for a refusal. */
    ConsumerGroupCommit withEpochs(ConsumerGroupCommit commit, long seenVersion) {
        ConsumerGroupCommit.Builder complete = commit.toBuilder().setInOrder(true);
        for (int i = 0; i < commit.getOwnershipsCount(); i++) {
            OwnedPartition owned = commit.getOwnerships(i);
            Ownership partition = partitions.get(new PartitionName(owned.getTopicId(), owned.getPartition()));
            long known = partition == null || partition.epoch() > seenVersion ? 0 : partition.epoch();
            complete.setOwnerships(i, owned.toBuilder().setOwnershipEpoch(known));
        }
        return complete.build();
    }

    /** Sets committed offsets. The owner's progress so far no longer counts: it starts at the new offset, under a new ownership epoch. */
    void seek(ConsumerGroupSeek seek) {
        version++;
        for (OffsetRow row : seek.getOffsetsList()) {
            PartitionName at = new PartitionName(row.getTopicId(), row.getPartition());
            if (row.getForget()) {
                partitions.computeIfPresent(at, (same, partition) -> forget(partition));
                continue;
            }
            Ownership partition = partitions.computeIfAbsent(at, Ownership::new);
            if (seek.getMirrorEpoch() > 0) {
                partition.setMirrored(seek.getMirrorEpoch(), row.getOffset());
            }
            partition.seek(row.getOffset(), row.getMetadata(), Ownership.leaderEpoch(row));
            GroupMember owner = partition.owner() == null ? null : members.get(partition.owner());
            if (owner != null) {
                partition.renew(version);
                owner.viewChanged(version);
            }
        }
        grantFree(); // the seek has replaced staged offsets
    }

    /** Returns null if nothing is left to know about the partition. */
    private @Nullable Ownership forget(Ownership partition) {
        if (partition.owner() != null) {
            return partition;
        }
        partition.forgetOffset();
        return isUnknown(partition) ? null : partition;
    }

    // ---- transactions

    void stage(ConsumerGroupStage stage) {
        for (OffsetRow row : stage.getOffsetsList()) {
            partitions
                    .computeIfAbsent(new PartitionName(row.getTopicId(), row.getPartition()), Ownership::new)
                    .stage(stage.getTransaction(), row, true);
        }
    }

    /** Whether the group has neither members nor staged offsets. */
    boolean isUnused() {
        return members.isEmpty() && partitions.values().stream().noneMatch(Ownership::hasStaged);
    }

    /** Commits or drops the offsets of a transaction. */
    void end(TransactionEnd end) {
        boolean grants = false;
        for (Iterator<Ownership> all = partitions.values().iterator(); all.hasNext(); ) {
            Ownership partition = all.next();
            if (partition.end(end)) {
                grants |= nextOwner(partition) != null;
                if (isUnknown(partition)) {
                    all.remove();
                }
            }
        }
        // Members would see a new version with each transaction. Without members, the version shows that the group is
        // used.
        if (grants || members.isEmpty()) {
            version++;
            grantFree();
        }
    }

    private boolean isUnknown(Ownership partition) {
        return partition.committed() == null
                && !partition.hasStaged()
                && partition.owner() == null
                && !topics.containsKey(partition.name().topicId());
    }

    // ---- questions

    /** Members that were asked to release a partition and have not confirmed it yet. */
    Set<String> owing() {
        Set<String> owing = new HashSet<>();
        for (Ownership partition : partitions.values()) {
            if (partition.owner() != null && partition.lostVersion() != 0) {
                owing.add(partition.owner());
            }
        }
        return owing;
    }

    /** The partitions that a member may process now. */
    List<Ownership> heldBy(String member) {
        List<Ownership> held = new ArrayList<>();
        for (Ownership partition : partitions.values()) {
            if (partition.isHeldBy(member)) {
                held.add(partition);
            }
        }
        return held;
    }
}
