package io.holdfast.consensus.queue;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Finds the records for members with a selector or with sticky keys, at the leader of a partition. In memory only; any thread. */
final class MemberSelections {
    private static final int INDEXES_MAX = 4_000;
    private static final Duration UNUSED_MAX = Duration.ofSeconds(30);

    /** @param member empty without sticky keys: members with the same selector then share an index */
    private record Key(long groupId, String selector, String member) {}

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
    private final Cache<Key, SelectionIndex> indexes = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(INDEXES_MAX)
            .expireAfterAccess(UNUSED_MAX)
            .<Key, SelectionIndex>removalListener(
                    removed -> Objects.requireNonNull(removed.getValue()).close())
            .build();

    MemberSelections(QueuePartition partition, RecordCache.View records, MemoryShare memory) {
        this.partition = partition;
        this.records = records;
        this.memory = memory;
    }

    static boolean isSticky(QueuePolicy policy, MemberSelection selection) {
        return policy.isSticky() || (selection.keepsMessageGroups() && !QueuePolicy.keepsOrder(policy.order()));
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
        Basis basis = partition.ask(table -> {
            QueueState state = table.stateOrUnstarted(groupId, question.until());
            Set<String> owners = isSticky
                    ? members.with(
                            groupId,
                            selection.selector(),
                            state.runs().leasedBy().keySet(),
                            System.nanoTime())
                    : Set.of();
            return new Basis(state, state.epoch(), owners, policy.order(), policy.priority(), policy.backlog());
        });
        Key key = new Key(groupId, selection.selector(), isSticky ? question.member() : "");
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
        SelectionIndex.Answer answer = index.find(question);
        if (answer.ready().isEmpty() && answer.isUnfinished()) {
            throw Dispatcher.searching();
        }
        return answer.ready();
    }

    private static SelectionIndex.Matcher matcher(
            QueuePolicy policy, MemberSelection selection, String member, Set<String> owners) {
        return (offset, record) -> {
            int key = member.isEmpty() ? StickyKeys.NONE : StickyKeys.ofMessageGroup(record);
            if (key == StickyKeys.NONE && policy.isSticky()) {
                key = StickyKeys.hash(record.key());
            }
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

    void dropUnused() {
        indexes.cleanUp();
    }

    void clear() {

        indexes.invalidateAll();
    }
}
