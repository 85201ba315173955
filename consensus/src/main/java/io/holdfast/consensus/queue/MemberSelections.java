package io.holdfast.consensus.queue;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Finds the records for members with a selector or with sticky keys, at the leader of a partition. In memory only; any thread. */
final class MemberSelections {
    private static final int INDEXES_MAX = 4_000;
    private static final Duration UNUSED_MAX = Duration.ofSeconds(30);

    /** @param member empty unless the group is sticky: members with the same terms then share an index */
    private record Key(long groupId, String selector, boolean hasKeys, String member) {}

    /** What decides which records an index has. */
    private record Basis(
            QueueState state,
            Object epoch,
            Set<String> owners,
            QueueOrder order,
            QueuePriority priority,
            BacklogPolicy backlog) {}

    final StickyMembers members = new StickyMembers();

    private final QueuePartition partition;
    private final RecordCache.View records;
    private final MemoryShare memory;
    private final MemberDemand demand;
    /** By group id. Like the members, they outlast hibernation. */
    private final Map<Long, MessageGroupTurns> turns = new ConcurrentHashMap<>();

    private volatile long offersEndMs;

    private final Cache<Key, SelectionIndex> indexes = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(INDEXES_MAX)
            .expireAfterAccess(UNUSED_MAX)
            .<Key, SelectionIndex>removalListener(
                    removed -> Objects.requireNonNull(removed.getValue()).close())
            .build();

    MemberSelections(QueuePartition partition, RecordCache.View records, MemoryShare memory, MemberDemand demand) {
        this.demand = demand;
        this.partition = partition;
        this.records = records;
        this.memory = memory;
    }

    static boolean isSticky(QueuePolicy policy, MemberSelection selection) {
        return policy.isSticky() || hasMessageGroups(policy, selection);
    }

    private static boolean hasMessageGroups(QueuePolicy policy, MemberSelection selection) {
        return selection.keepsMessageGroups() && !QueuePolicy.keepsOrder(policy.order());
    }

    static boolean appliesTo(QueuePolicy policy, MemberSelection selection) {
        return isSticky(policy, selection) || !selection.selector().isEmpty();
    }

    /** @throws Refusal SEARCHING if it has found nothing in one step, and the backlog goes on */
    List<StatusRange> find(
            long groupId, QueuePolicy policy, MemberSelection selection, SelectionIndex.Question question) {
        if (policy.isKeyed()) {
            throw MemberSelection.impossible();
        }
        boolean isSticky = isSticky(policy, selection);
        Set<String> present = isSticky ? present(groupId, selection, question) : Set.of();
        Basis basis = partition.ask(table -> {
            QueueState state = table.stateOrUnstarted(groupId, question.until());
            Set<String> owners = policy.isSticky() ? present : Set.of();
            return new Basis(state, state.epoch(), owners, policy.order(), policy.priority(), policy.backlog());
        });
        Key key = new Key(groupId, selection.selector(), isSticky, policy.isSticky() ? question.member() : "");
        SelectionIndex index = indexes.getIfPresent(key);
        if (index == null || !index.basis.equals(basis)) {
            index = new SelectionIndex(
                    partition,
                    basis.state,
                    records,
                    matcher(policy, selection, key.member, basis.owners),
                    basis,
                    memory);
            indexes.put(key, index);
        }
        if (!partition.leads()) { // no later call of clear would free its memory
            indexes.invalidateAll();
        }
        SelectionIndex.Answer answer = index.find(
                question,
                hasMessageGroups(policy, selection)
                        ? groupsFor(question.member(), groupId, selection, present)
                        : any -> true);
        if (answer.ready().isEmpty() && answer.isUnfinished()) {
            throw Dispatcher.searching();
        }
        return answer.ready();
    }

    /** In a sticky group: an earlier record of the same key that waits for its retry, or is with a former owner. Reads one step from disk at most. */
    @Nullable
    Long blockerOf(long groupId, long offset, LogRecord record, long clockMs) {
        int key = StickyKeys.of(record);
        if (key == StickyKeys.NONE) {
            return null;
        }
        List<StatusRange> suspects = partition.ask(table -> {
            QueueState state = table.stateOrUnstarted(groupId, offset);
            Set<String> owners =
                    members.with(groupId, "", state.runs().leasedBy().keySet(), System.nanoTime());
            return state.runs().within(Math.min(state.floor(), offset), offset).stream()
                    .filter(run -> switch (run.status().phase()) {
                        case RUN_PHASE_LEASED -> !StickyKeys.owns(run.status().member(), key, owners);
                        case RUN_PHASE_WAITING -> run.status().dueMs() > clockMs;
                        default -> false;
                    })
                    .toList();
        });
        long bytes = 0;
        for (StatusRange run : suspects) {
            for (long earlier = run.from(); earlier < run.to() && bytes < RecordScan.STEP_BYTES; earlier++) {
                RecordCache.Found found = records.at(earlier);
                if (found != null && StickyKeys.of(found.record()) == key) {
                    return earlier;
                }
                bytes += found == null ? 0 : RecordCache.size(found.record());
            }
        }
        return null;
    }

    private Set<String> present(long groupId, MemberSelection selection, SelectionIndex.Question question) {
        return partition.ask(table -> members.with(
                groupId,
                selection.selector(),
                table.stateOrUnstarted(groupId, question.until())
                        .runs()
                        .leasedBy()
                        .keySet(),
                System.nanoTime()));
    }

    /** The keys of the message groups that a member may get. */
    private IntPredicate groupsFor(String member, long groupId, MemberSelection selection, Set<String> present) {
        NavigableSet<String> free = new TreeSet<>(Sets.filter(present, other -> demand.hasRoom(groupId, other)));
        free.add(member);
        MessageGroupTurns ofGroup = turns(groupId);
        return key -> ofGroup.isFor(member, new MessageGroupOwners.Group(selection.selector(), key), present, free);
    }

    private MessageGroupTurns turns(long groupId) {
        return turns.computeIfAbsent(
                groupId, id -> new MessageGroupTurns(() -> offersEndMs = partition.nowMs() + MemberDemand.GRACE_MS));
    }

    /** Whether a member may wait for an offer to another one that ends only because time passes. */
    boolean hasOpenOffers() {
        return partition.nowMs() < offersEndMs;
    }

    void given(QueuePolicy policy, QueueRequest.Acquire acquire, List<RecordSelector.Chosen> chosen) {
        MemberSelection selection = acquire.terms().selection();
        if (hasMessageGroups(policy, selection)) {
            turns(acquire.groupId()).given(acquire.member(), selection.selector(), chosen);
        }
    }

    void settling(long groupId, List<LeaseSettlement> settlements) {
        MessageGroupTurns ofGroup = turns.get(groupId);
        if (ofGroup != null) {
            settlements.stream()
                    .filter(LeaseSettlement::getUnseen)
                    .forEach(one -> ofGroup.returnedUnseen(one.getOffset()));
        }
    }

    private static SelectionIndex.Matcher matcher(
            QueuePolicy policy, MemberSelection selection, String member, Set<String> owners) {
        return (offset, record) -> {
            int key = policy.isSticky()
                    ? StickyKeys.of(record)
                    : hasMessageGroups(policy, selection) ? StickyKeys.ofMessageGroup(record) : StickyKeys.NONE;
            int deliveries = key == StickyKeys.NONE || StickyKeys.owns(member, key, owners)
                    ? selection.condition().applyAsInt(record)
                    : 0;
            return deliveries == 0 ? null : new SelectionIndex.Match(offset, key, priority(policy, record), deliveries);
        };
    }

    private static int priority(QueuePolicy policy, LogRecord record) {
        if (policy.backlog().priorityMax() > 0) {
            return Math.min(policy.backlog().priorityMax(), PriorityIndex.priority(policy.backlog(), record));
        }
        return policy.isPrioritized() ? Priorities.of(record) : 0;
    }

    void forgetDeleted(QueuePolicies policies) {
        members.forgetDeleted(policies);
        turns.keySet().removeIf(groupId -> !members.hasAny(groupId));
    }

    void dropUnused() {
        indexes.cleanUp();
    }

    void clear() {

        indexes.invalidateAll();
    }
}
