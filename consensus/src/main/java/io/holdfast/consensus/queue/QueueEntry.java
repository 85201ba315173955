package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.queue.QueueRequest.Acquire;
import io.holdfast.consensus.queue.QueueRequest.Change;
import io.holdfast.consensus.queue.QueueRequest.Time;
import io.holdfast.consensus.queue.RecordSelector.Chosen;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.GrantedRange;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds one Raft entry: turns requests into operations, and the results of the operations into answers. One thread at a time. */
final class QueueEntry {
    private final QueuePartition partition;
    private final Dispatcher dispatcher;
    private final StandingCredit credit;
    private final List<QueueRequest> requests;
    private final long nowMs;
    private final long endOfLog;
    private final QueueCommand.Builder command;
    private final List<Proposed> proposed = new ArrayList<>();
    private final Map<Long, @Nullable RecordSelector> choices = new HashMap<>();
    private final Map<Long, KeyRuns> runs = new HashMap<>();
    /** Requests that must be decided after this entry, because it starts or resets their group, moves its cursor, returns records or makes room; by group. */
    private final Map<Long, List<Acquire>> postponed = new HashMap<>();

    /** How many records the entry leases from those that exist, by group. */
    private final Map<Long, Long> chosenCounts = new HashMap<>();
    /** Groups whose standing credit the entry ends. */
    private final Set<Long> revoked = new HashSet<>();
    /** Groups in which the entry must not lease the records that it appends, because others may have to come first. */
    private final Set<Long> reordered = new HashSet<>();
    /** Complete with the entry. */
    private final List<CompletableFuture<Void>> revocations = new ArrayList<>();
    /** Groups in which the entry releases records that no consumer has seen. Later records must not overtake them. */
    private final Set<Long> returning = new HashSet<>();
    /** Groups in which the entry accepts records, and so makes room for further leases. */
    private final Set<Long> accepting = new HashSet<>();
    /** Requests for which there are no records now. */
    private final List<Acquire> unserved = new ArrayList<>();

    /** Requests for which the command has no room. */
    private final List<QueueRequest> surplus = new ArrayList<>();

    private int bytes;
    private boolean tellsTime;

    /** Receives the result of an operation. */
    private record Proposed(Consumer<QueueResult> answer, Consumer<Throwable> failure) {}

    private static final Proposed NOBODY = new Proposed(result -> {}, why -> {});

    QueueEntry(
            QueuePartition partition,
            Dispatcher dispatcher,
            StandingCredit credit,
            List<QueueRequest> requests,
            long nowMs) {
        this.partition = partition;
        this.dispatcher = dispatcher;
        this.credit = credit;
        this.requests = requests;
        this.nowMs = nowMs;
        endOfLog = partition.stableOffset();
        command = QueueCommand.newBuilder().setClockMs(nowMs);
    }

    /**
     * Decides all requests in order, but those for kept leases last, when it is known which records return. Answers those that need no entry
     * at once, except the ones that {@link #takeUnserved} returns.
     */
    void decide() {
        List<QueueRequest> last = new ArrayList<>();
        for (QueueRequest request : requests) {
            if (request instanceof Acquire acquire && isKept(acquire)) {
                last.add(request);
            } else {
                decideIfRoom(request);
            }
        }
        last.forEach(this::decideIfRoom);
        discardExpired();
        continueSearches();
    }

    private static boolean isKept(Acquire acquire) {
        return acquire.terms().leaseMs() == NonExpiringLeases.LEASE_MS;
    }

    private void decideIfRoom(QueueRequest request) {
        if (bytes >= CommandQueue.COMMAND_BYTES_FULL) {
            surplus.add(request);
        } else if (request instanceof Acquire acquire) {
            decide(acquire);
        } else if (request instanceof Change change) {
            decide(change);
        } else if (request instanceof QueueRequest.Revoke revoke) {
            decide(revoke);
        } else if (request instanceof Time) {
            tellsTime = true;
        }
    }

    /** Settles records that were passed over because their time to live has expired. */
    private void discardExpired() {
        choices.forEach((groupId, choice) -> {
            if (choice != null && !choice.expired().isEmpty()) {
                reach(groupId, choice, Collections.max(choice.expired()));
                dispatcher.drop(groupId, choice).forEach(operation -> propose(operation, NOBODY));
            }
        });
    }

    private void continueSearches() {
        choices.forEach((groupId, choice) -> {
            if (choice != null && choice.cursorForSearch() > 0 && bytes < CommandQueue.COMMAND_BYTES_FULL) {
                reach(groupId, choice, choice.cursorForSearch() - 1);
            }
        });
    }

    /** Moves the cursor of a selective group past a record. Returns false if that takes more than this entry. */
    private boolean reach(long groupId, RecordSelector choice, long offset) {
        if (!choice.hasReached(offset)) {
            propose(
                    QueueCoordinator.operation(groupId)
                            .setAdvance(choice.advancePast(offset))
                            .build(),
                    NOBODY);
        }
        return choice.hasReached(offset);
    }

    boolean isEmpty() {
        return command.getOperationsCount() == 0 && !tellsTime;
    }

    QueueCommand command() {
        return command.build();
    }

    /** Requests for which there are no records now. The caller must answer them. */
    List<Acquire> takeUnserved() {
        List<Acquire> all = List.copyOf(unserved);
        unserved.clear();
        return all;
    }

    /** How many of the records that are being appended this entry may lease to a member. None while it leaves others ready. */
    long allowedEarly(long groupId, QueuePolicy policy, String member) {
        if (postponed.containsKey(groupId) || reordered.contains(groupId) || bytes >= CommandQueue.COMMAND_BYTES_FULL) {
            return 0;
        }
        long chosen = chosenCounts.getOrDefault(groupId, 0L);
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null || leavesReady(state, chosen)
                    ? 0
                    : RecordSelector.allowedEarly(state, policy, member, chosen);
        });
    }

    private boolean leavesReady(QueueState state, long chosen) {
        return chosen == 0
                ? state.hasReady(nowMs, endOfLog)
                : chosen < state.runs().records(RunPhase.RUN_PHASE_READY) + endOfLog - state.next();
    }

    long endOfLog() {
        return endOfLog;
    }

    private void decide(Change change) {
        QueueOperation operation = partition.ask(change.operation());
        if (operation == null) {
            change.result().complete(QueueResult.getDefaultInstance());
        } else {
            if (!onlyEndsOrExtendsLeases(operation)) {
                revoke(operation.getGroupId());
                reordered.add(operation.getGroupId());
            }
            propose(operation, change);
            if (operation.getSettle().getOutcome() == Outcome.OUTCOME_ACCEPT) {
                accepting.add(operation.getGroupId());
            }
            if (operation.getSettle().getUnseen()) {
                returning.add(operation.getGroupId());
            } else if (operation.hasSeek()) {
                postponed.putIfAbsent(operation.getGroupId(), new ArrayList<>());
            }
        }
    }

    private static boolean onlyEndsOrExtendsLeases(QueueOperation operation) {
        return switch (operation.getSettle().getOutcome()) {
            case OUTCOME_ACCEPT, OUTCOME_REJECT, OUTCOME_EXTEND -> true;
            default -> false;
        };
    }

    private void decide(QueueRequest.Revoke revoke) {
        revoke(revoke.groupId());
        if (returning.contains(revoke.groupId())) {
            revocations.add(revoke.result());
        } else {
            revoke.result().complete(null);
        }
    }

    private void revoke(long groupId) {
        if (revoked.add(groupId) && credit.revokeIn(this, groupId)) {
            returning.add(groupId);
            postponed.putIfAbsent(groupId, new ArrayList<>());
        }
    }

    private void propose(QueueOperation operation, Change change) {
        KeyRuns ofGroup = operation.hasSettle() || operation.hasExpire()
                ? runs.computeIfAbsent(operation.getGroupId(), id -> dispatcher.askKeys(id, KeyedGroup::runs))
                : null;
        if (ofGroup == null) {
            propose(operation, change.result()::complete, change.result()::completeExceptionally);
        } else if (ofGroup.mustWait(operation)) {
            surplus.add(change);
        } else {
            try {
                propose(ofGroup.plan(operation, nowMs), change);
            } catch (Refusal unreadable) {
                change.result().completeExceptionally(unreadable);
            }
        }
    }

    private void propose(KeyRuns.Plan plan, Change change) {
        for (QueueOperation operation : plan.before()) {
            propose(operation, NOBODY);
            if (bytes >= CommandQueue.COMMAND_BYTES_FULL) {
                surplus.add(change);
                return;
            }
        }
        QueueResult.Builder result = QueueResult.newBuilder().addAllEarly(plan.refused());
        if (plan.parts().isEmpty()) {
            change.result().complete(result.build());
            return;
        }
        int last = plan.parts().size() - 1;
        plan.parts().subList(0, last).forEach(part -> propose(part, result::mergeFrom, why -> {}));
        propose(
                plan.parts().get(last),
                one -> change.result().complete(result.mergeFrom(one).build()),
                change.result()::completeExceptionally);
    }

    /** Adds an operation that no request asked for. */
    void propose(QueueOperation operation, Consumer<QueueResult> answer, Consumer<Throwable> failure) {
        propose(operation, new Proposed(answer, failure));
    }

    private void propose(QueueOperation operation, Proposed one) {
        command.addOperations(operation);
        bytes += operation.getSerializedSize();
        proposed.add(one);
    }

    private void decide(Acquire acquire) {
        QueuePolicy policy = dispatcher.policy(acquire.groupId());
        if (policy == null) {
            acquire.result().completeExceptionally(Dispatcher.noSuchGroup());
            return;
        }
        boolean hasCredit = acquire.terms().credit() != null;
        if (hasCredit && credit.tryCollect(acquire)) {
            return;
        }
        // A member without credit may ask only once, so no record must be hidden from it.
        if (!hasCredit || credit.hasRecordsFor(acquire.groupId(), acquire.member())) {
            revoke(acquire.groupId());
        }
        if (isKept(acquire) && returning.contains(acquire.groupId())) {
            postponed.putIfAbsent(acquire.groupId(), new ArrayList<>());
        }
        List<Acquire> later = postponed.get(acquire.groupId());
        if (later != null) {
            later.add(acquire);
            return;
        }
        RecordSelector choice;
        List<Chosen> chosen;
        try {
            if (!choices.containsKey(acquire.groupId())) {
                choices.put(acquire.groupId(), look(acquire.groupId(), policy));
            }
            choice = choices.get(acquire.groupId());
            if (choice == null) {
                open(acquire, policy);
                return;
            }
            chosen = dispatcher.take(choice, policy, acquire);
        } catch (Refusal e) { // the records are unreadable or too large; other requests can still succeed
            acquire.result().completeExceptionally(e);
            return;
        }
        if (chosen.isEmpty()) {
            Refusal unfinished = choice.unfinishedSearch();
            if (choice.isOccupied(acquire.member())) {
                acquire.result().complete(List.of());
            } else if (choice.isWorthAnotherLook() || getsRoom(acquire, choice)) {
                postponed.put(acquire.groupId(), new ArrayList<>(List.of(acquire)));
            } else if (unfinished != null) {
                // The entry keeps the partition from hibernating, which would end the search.
                tellsTime |= unfinished.isTemporary();
                acquire.result().completeExceptionally(unfinished);
            } else {
                unserved.add(acquire);
            }
            return;
        }
        long last = chosen.stream().mapToLong(Chosen::offset).max().orElseThrow();
        if (!reach(acquire.groupId(), choice, last)) {
            postponed.put(acquire.groupId(), new ArrayList<>(List.of(acquire)));
            return;
        }
        long leaseMs = policy.leaseMs(acquire.terms().leaseMs());
        chosenCounts.merge(acquire.groupId(), (long) chosen.size(), Long::sum);
        credit.served(acquire.groupId(), acquire.member(), acquire.terms(), chosen.size());
        if (chosen.stream().anyMatch(Chosen::hasFailed)) {
            reordered.add(acquire.groupId());
        }
        CompletableFuture<List<LeasedRecord>> answer = acquire.result();
        propose(
                QueueOperation.newBuilder()
                        .setGroupId(acquire.groupId())
                        .setAcquire(RecordSelector.acquire(acquire.member(), leaseMs, chosen))
                        .build(),
                new Proposed(
                        result -> answer.complete(leased(chosen, leaseMs, result)), answer::completeExceptionally));
    }

    /** A request for kept leases is decided last in each entry, so accepts could postpone it for ever. */
    private boolean getsRoom(Acquire acquire, RecordSelector choice) {
        return !isKept(acquire) && accepting.contains(acquire.groupId()) && choice.lacksRoom(acquire.member());
    }

    private void open(Acquire acquire, QueuePolicy policy) {
        propose(
                QueueOperation.newBuilder()
                        .setGroupId(acquire.groupId())
                        .setOpen(Dispatcher.open(policy, policy.start().in(partition)))
                        .build(),
                NOBODY);
        postponed.put(acquire.groupId(), new ArrayList<>(List.of(acquire)));
    }

    private @Nullable RecordSelector look(long groupId, QueuePolicy policy) {
        long wanted = 0;
        for (QueueRequest request : requests) {
            if (request instanceof Acquire acquire && acquire.groupId() == groupId) {
                wanted += acquire.terms().recordsMax();
            }
        }
        return dispatcher.look(groupId, policy, (int) Math.min(wanted, policy.inFlightMax()), nowMs, endOfLog);
    }

    /**
     * Answers the requests after the entry was applied or has failed.
     *
     * @return requests that must be decided again
     */
    List<QueueRequest> finish(@Nullable List<QueueResult> results, @Nullable Throwable failure) {
        if (results == null || failure != null || results.size() != proposed.size()) {
            fail(failure != null ? failure : Refusal.replacedMeanwhile());
            return surplus;
        }
        for (int i = 0; i < results.size(); i++) {
            proposed.get(i).answer.accept(results.get(i));
        }
        revocations.forEach(revocation -> revocation.complete(null));
        List<QueueRequest> again = new ArrayList<>();
        postponed.values().forEach(again::addAll);
        again.addAll(surplus);
        return again;
    }

    void fail(Throwable why) {
        proposed.forEach(one -> one.failure.accept(why));
        revocations.forEach(revocation -> revocation.completeExceptionally(why));
        postponed.values().forEach(all -> all.forEach(one -> one.result().completeExceptionally(why)));
    }

    private static List<LeasedRecord> leased(List<Chosen> chosen, long leaseMs, QueueResult result) {
        Map<Long, GrantedRange> granted = new HashMap<>();
        for (GrantedRange range : result.getGrantedList()) {
            for (long offset = range.getRange().getFrom();
                    offset < range.getRange().getTo();
                    offset++) {
                granted.put(offset, range);
            }
        }
        List<LeasedRecord> leased = new ArrayList<>();
        for (Chosen one : chosen) {
            GrantedRange range = granted.get(one.offset());
            if (range != null) {
                long number = result.getFirstDelivery() == 0 ? 0 : result.getFirstDelivery() + leased.size();
                leased.add(new LeasedRecord(
                        one.offset(),
                        one.found().appendMs(),
                        one.found().record(),
                        result.getLeaseId(),
                        leaseMs,
                        range.getDelivered(),
                        range.getFailed(),
                        one.alone(),
                        one.follows(),
                        number));
            }
        }
        return leased;
    }
}
