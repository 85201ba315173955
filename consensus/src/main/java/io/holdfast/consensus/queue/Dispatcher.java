package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.DeadLetters;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueOpen;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueuePriority;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides, at the leader of a partition, which member gets which records next. Any thread; reads from disk. */
final class Dispatcher {
    /** Candidates beyond those that are asked for, because some may be expired. */
    private static final int SPARE_RECORDS = 32;

    private final QueuePartition partition;
    private final QueuePolicies policies;
    private final RecordCache.View records;
    private final LeaderClock clock;
    private final Priorities priorities;
    private final SelectiveGroups selective;
    private final KeyedGroups keyed;
    final MemberSelections selections;
    private final BacklogSweeps sweeps;
    private final MemberDemand demand;
    private final Supplier<MemberTurns> newTurns;
    /** By group id. */
    private final Map<Long, MemberTurns> turns = new ConcurrentHashMap<>();

    private final ActiveMembers activeMembers = new ActiveMembers();
    /** Credits of the priority levels in weighted groups, by group id. */
    private final Map<Long, double[]> credits = new ConcurrentHashMap<>();
    /** By group id; absent if the round is new. */
    private final Map<Long, RetryRound> rounds = new ConcurrentHashMap<>();

    /** The groups whose consumers are bound to this partition. Their clients know no order between partitions, and so wait for no parent. */
    private final Set<Long> bound = ConcurrentHashMap.newKeySet();

    Dispatcher(
            QueuePartition partition,
            QueuePolicies policies,
            RecordCache.View records,
            LeaderClock clock,
            SelectiveGroups selective,
            MemoryShare indexes,
            BacklogSweeps sweeps,
            MemberDemand demand,
            Supplier<MemberTurns> newTurns) {
        this.newTurns = newTurns;
        this.sweeps = sweeps;
        this.demand = demand;
        this.selective = selective;
        this.keyed = new KeyedGroups(partition, records, indexes);
        this.selections = new MemberSelections(partition, records, indexes, demand);
        this.partition = partition;
        this.policies = policies;
        this.records = records;
        this.clock = clock;
        priorities = new Priorities(records);
    }

    /** Records that a member has sent a request. */
    void seen(long groupId, @Nullable QueuePolicy policy, String member, MemberSelection selection) {
        if (policy != null && MemberSelections.isSticky(policy, selection)) {
            selections.members.seen(groupId, member, selection.selector(), System.nanoTime());
        }
        activeMembers.seen(groupId, member, System.nanoTime());
    }

    /** Only the consumer of a stream has turns: it has one partition, and its members ask again at once for the rest of their room. */
    Optional<MemberTurns> turns(long groupId, @Nullable QueuePolicy policy, MemberSelection selection) {
        return policy == null || policy.consumer() == null || MemberSelections.appliesTo(policy, selection)
                ? Optional.empty()
                : Optional.of(turns.computeIfAbsent(groupId, id -> newTurns.get()));
    }

    /** Records that a member wants no more records. */
    void left(long groupId, String member) {
        activeMembers.left(groupId, member);
        selections.members.left(groupId, member);
    }

    /** Returns whether this is a change. */
    boolean setBound(long groupId, boolean isBound) {
        return isBound ? bound.add(groupId) : bound.remove(groupId);
    }

    void tick() {
        selections.dropUnused();
        selections.forgetDeleted(policies);
    }

    void clear() {
        activeMembers.clear();
        credits.clear();
        rounds.clear();
        turns.clear();
        bound.clear();
        selective.clear();
        keyed.clear();
        selections.clear();
        selections.forgetDeleted(policies);
        priorities.forget();
    }

    /** Called when a group was deleted. */
    void forget(long groupId) {
        activeMembers.forget(groupId);
        credits.remove(groupId);
        rounds.remove(groupId);
        turns.remove(groupId);
        bound.remove(groupId);
        keyed.forget(groupId);
    }

    @Nullable
    QueuePolicy policy(long groupId) {
        QueuePolicy policy = policies.of(groupId);
        if (policy != null && isExcludedFrom(groupId)) {
            return policy.holding(HeldKeys.ALL);
        }
        return policy != null && QueuePolicy.keepsOrder(policy.order()) && !bound.contains(groupId)
                ? policy.holding(policies.heldKeys(groupId, partition.group()))
                : policy;
    }

    boolean isExcludedFrom(long groupId) {
        return policies.excludes(groupId, partition.group().partition());
    }

    /** The operation that starts a group in this partition at an offset. */
    static QueueOpen open(QueuePolicy policy, long startOffset) {
        return QueueOpen.newBuilder()
                .setSelective(policy.isSelective())
                .setNumbersDeliveries(policy.consumer() != null)
                .setStartOffset(startOffset)
                .setFirstDeadNumber(DeadLetters.randomFirstNumber())
                .build();
    }

    static Refusal searching() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "try again: the leader is still searching the backlog for the group's next records",
                Map.of(Refusal.SEARCHING, "true"));
    }

    static Refusal noSuchGroup() {
        return Refusal.of(ErrorReason.ERROR_REASON_GROUP_NOT_FOUND, "create the group first: it does not exist");
    }

    /**
     * Selects candidate records for a group, in the order that its policy requires; null if the group has not started in this partition.
     */
    @Nullable
    RecordSelector look(long groupId, QueuePolicy policy, int max, long nowMs, long endOfLog) {
        if (policy.backlog().hasQuorumOrder()) {
            return lookInQuorumOrder(groupId, policy, max + SPARE_RECORDS, nowMs, endOfLog);
        }
        if (policy.backlog().priorityMax() > 0) {
            List<StatusRange> best = sweeps.of(groupId, policy).priorities().best(max + SPARE_RECORDS, nowMs, endOfLog);
            return best.isEmpty() // a full index may lack the ready records
                    ? look(groupId, policy, null, max, nowMs, endOfLog)
                    : select(groupId, policy, nowMs, MatchingOffsets.UNKNOWN, state -> Candidates.of(best));
        }
        PriorityOrder.Rule rule = policy.isPrioritized()
                ? new PriorityOrder.Rule(
                        priorities,
                        policy.priority() == QueuePriority.QUEUE_PRIORITY_WEIGHTED,
                        credits.computeIfAbsent(groupId, id -> new double[Priorities.LEVELS]))
                : null;
        return look(groupId, policy, rule, max, nowMs, endOfLog);
    }

    private @Nullable RecordSelector look(
            long groupId, QueuePolicy policy, PriorityOrder.@Nullable Rule rule, int max, long nowMs, long endOfLog) {
        MatchingOffsets matches = selective.matches(groupId, policy);
        RetryRound round = hasRounds(groupId, policy) ? rounds.getOrDefault(groupId, RetryRound.NEW) : RetryRound.NEW;
        if (policy.isKeyed()) {
            KeyedGroup.Heads heads = keyed.ask(
                    groupId, policy, matches, nowMs, endOfLog, (group, backlog) -> group.heads(backlog, round, max));
            return heads == null
                    ? null
                    : select(groupId, policy, nowMs, matches, heads, state -> Candidates.of(heads.ranges()));
        }
        keyed.forget(groupId); // its order may have changed
        return select(groupId, policy, nowMs, matches, state -> {
            long end = policy.isSelective() ? Math.min(endOfLog, matches.until(state.next())) : endOfLog;
            return Candidates.look(state, rule, round, max, nowMs, end, matches);
        });
    }

    private @Nullable RecordSelector lookInQuorumOrder(
            long groupId, QueuePolicy policy, int max, long nowMs, long endOfLog) {
        BacklogSweep sweep = sweeps.of(groupId, policy);
        List<StatusRange> high = sweep.priorities().best(max, nowMs, endOfLog);
        MatchingOffsets all = selective.matches(groupId, policy);
        return select(groupId, policy, nowMs, all, state -> {
            Candidates byOffset = Candidates.look(state, null, RetryRound.NEW, max, nowMs, endOfLog, all);
            return sweep.quorumOrder().arrange(high, byOffset, max);
        });
    }

    /** Priorities and the order of a whole partition come first. */
    private boolean hasRounds(long groupId, QueuePolicy policy) {
        return !policy.isExclusive()
                && !policy.isPrioritized()
                && !policy.backlog().indexesPriorities()
                && policies.retriesInRounds(groupId);
    }

    private @Nullable RecordSelector select(
            long groupId,
            QueuePolicy policy,
            long nowMs,
            MatchingOffsets matches,
            Function<QueueState, Candidates> candidates) {
        return select(groupId, policy, nowMs, matches, KeyedGroup.Heads.NONE, candidates);
    }

    private @Nullable RecordSelector select(
            long groupId,
            QueuePolicy policy,
            long nowMs,
            MatchingOffsets matches,
            KeyedGroup.Heads heads,
            Function<QueueState, Candidates> candidates) {
        TimeToLive ttl = demand.timeToLive(groupId, policy.backlog());
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null
                    ? null
                    : new RecordSelector(state, policy, records, candidates.apply(state), heads, matches, ttl, nowMs);
        });
    }

    /** Null unless the group keeps the order of keys, and has started in this partition. */
    <T> @Nullable T askKeys(long groupId, BiFunction<KeyedGroup, GroupBacklog, @Nullable T> question) {
        QueuePolicy policy = policies.of(groupId);
        return policy == null || !policy.isKeyed()
                ? null
                : keyed.ask(
                        groupId,
                        policy,
                        selective.matches(groupId, policy),
                        clock.nowMs(),
                        partition.stableOffset(),
                        question);
    }

    List<RecordSelector.Chosen> take(RecordSelector from, QueuePolicy policy, QueueRequest.Acquire acquire) {
        if (!hasTurn(policy, acquire.groupId(), acquire.member())) {
            return List.of();
        }
        AcquireTerms terms = acquire.terms();
        long[] firstBytes = new long[1];
        int max = policy.isPrioritized() ? Candidates.LOOK_AHEAD_RECORDS : terms.recordsMax();
        Candidates own = ownCandidates(from, acquire.groupId(), policy, acquire.member(), terms.selection(), max);
        Optional<MemberTurns> line = turns(acquire.groupId(), policy, terms.selection());
        // At least one, because an empty answer says that no record is ready.
        AcquireTerms share = line.map(one -> terms.withRecordsMax(
                        Math.min(terms.recordsMax(), Math.max(1, one.share(acquire.member(), from.ready())))))
                .orElse(terms);
        List<RecordSelector.Chosen> chosen = from.take(acquire.member(), share, own, bytes -> {
            firstBytes[0] = bytes;
            return terms.allows(bytes) && records.tryHold(bytes, acquire.result());
        });
        served(acquire.groupId(), acquire.member(), terms, chosen.size());
        line.ifPresent(one -> one.served(acquire.member(), chosen.size()));
        if (!terms.allows(firstBytes[0])) {
            throw AcquireTerms.needs(firstBytes[0]);
        }
        selections.given(policy, acquire, chosen);
        if (hasRounds(acquire.groupId(), policy)) {
            rounds.compute(acquire.groupId(), (id, before) -> {
                RetryRound round = (before == null ? RetryRound.NEW : before).after(chosen);
                return round.equals(RetryRound.NEW) ? null : round;
            });
        }
        if (policy.backlog().isSwept() && !chosen.isEmpty()) {
            sweeps.of(acquire.groupId(), policy).served();
        }
        if (policy.backlog().hasQuorumOrder()) {
            sweeps.of(acquire.groupId(), policy).quorumOrder().served(chosen);
        }
        return chosen;
    }

    /** Null if the member takes any record. */
    private @Nullable Candidates ownCandidates(
            RecordSelector from, long groupId, QueuePolicy policy, String member, MemberSelection selection, int max) {
        if (!MemberSelections.appliesTo(policy, selection)) {
            return null;
        }
        long endOfLog = partition.stableOffset();
        long until = partition.ask(table -> PriorityIndex.horizon(table.stateOrUnstarted(groupId, endOfLog), endOfLog));
        return Candidates.of(
                selections.find(groupId, policy, selection, from.question(member, max + SPARE_RECORDS, until)));
    }

    /** Records how many records a member gets. */
    void served(long groupId, String member, AcquireTerms terms, int count) {
        demand.served(groupId, member, terms.recordsMax(), count);
    }

    /** The operations that settle the records which a selector has passed over as expired or gone. */
    List<QueueOperation> drop(long groupId, RecordSelector choice) {
        List<OffsetRange> ranges = withGaps(RecordSelector.ranges(choice.expired()));
        return DropOperations.of(
                groupId, choice.backlog(), ranges, DeathCause.DEATH_CAUSE_EXPIRED, DropOperations.AT_ONCE, records);
    }

    /**
     * Extends each range over the following offsets for which the log has no records. Such a gap can span billions of offsets, for example
     * after a compacted log was restored.
     */
    private List<OffsetRange> withGaps(List<OffsetRange> passedOver) {
        return passedOver.stream()
                .map(range -> range.toBuilder()
                        .setTo(Math.max(range.getTo(), records.endOfGap(range.getTo() - 1)))
                        .build())
                .toList();
    }

    private boolean hasTurn(QueuePolicy policy, long groupId, String member) {
        if (!policy.isExclusive()) {
            return true;
        }
        List<String> holders = partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null
                    ? List.of()
                    : List.copyOf(state.runs().leasedBy().keySet());
        });
        return activeMembers.isActive(groupId, member, holders, System.nanoTime());
    }

    /** False if the group has started in this partition, and no record is ready. Reads no records. */
    boolean mayHaveReady(long groupId) {
        long now = clock.nowMs();
        long endOfLog = partition.stableOffset();
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null || state.hasReady(now, endOfLog);
        });
    }

    /** Whether a member would get a record now. */
    boolean canAcquire(long groupId, String member, MemberSelection selection) {
        QueuePolicy policy = policy(groupId);
        if (policy == null) {
            return true; // the member must ask again, and then gets the error
        }
        MatchSearch search = selective.of(groupId, policy);
        if (search != null) {
            search.proceed(0, 0); // it wakes the members if it finds records
        }
        if (!mayHaveReady(groupId)) {
            return false;
        }
        // Any record is sufficient, so priorities do not matter.
        RecordSelector choice = look(groupId, policy, null, 1, clock.nowMs(), partition.stableOffset());
        if (choice == null || !hasTurn(policy, groupId, member)) {
            return choice == null;
        }
        if (turns(groupId, policy, selection)
                .filter(line -> line.share(member, choice.ready()) == 0)
                .isPresent()) {
            return false;
        }
        Candidates own;
        try {
            own = ownCandidates(choice, groupId, policy, member, selection, 1);
        } catch (Refusal e) {
            return true; // its acquire continues the search, or gets the error
        }
        return !choice.take(member, new AcquireTerms(1, 1, 0), own, bytes -> true)
                        .isEmpty()
                || choice.unfinishedSearch() != null
                || !choice.expired().isEmpty();
    }
}
