package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.component.Replica;
import io.holdfast.internal.v1.ProducerEpoch;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.internal.v1.TransactionVerdict;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TransactionRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a shard of transactional ids. It writes requests to the shard's log, where {@link TransactionTable} decides them. It
 * carries each decision to the participants, and aborts transactions at their deadline. Any thread. Nothing here is stored: a new leader
 * continues from the table.
 *
 * <p>An id becomes idle by a further operation, its finish. That one waits for the id's next request or the next tick, so that it costs a
 * busy producer no Raft entry of its own.
 */
public final class TransactionCoordinator {
    /** How long an answer waits for the participants. Less than a request's time for retries, so that the caller gets it. */
    private static final long PARTICIPANTS_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** So that a command fits into the smallest Raft entry. */
    private static final int ENLIST_BYTES_MAX = 40 << 10;

    /** A list reads so many ids at a time, because the replica applies no entry meanwhile. */
    private static final int IDS_PER_READ = 1_024;

    private final TransactionShard shard;
    private final Participants participants;
    private final Timer timer;
    private final CommitGate commits;
    /** By id. */
    private final Map<String, DecisionSender> senders = new ConcurrentHashMap<>();
    /** The operations of ticks that are in flight. */
    private final Set<TransactionOperation> ticking = ConcurrentHashMap.newKeySet();
    /** When a tick first saw each open transaction, by its number. */
    private final Map<Long, Long> openSinceNanos = new ConcurrentHashMap<>();

    /**
     * A decision.
     *
     * @param next for the caller's next transaction
     * @param isPending whether a participant has not applied the decision yet
     */
    public record Decided(TransactionRef next, boolean isPending) {}

    /** Create only one for a replica. */
    public TransactionCoordinator(Replica replica, Participants participants, Executor executor, Timer timer) {
        this(new ReplicaTransactionShard(replica, executor, timer), participants, timer);
    }

    TransactionCoordinator(TransactionShard shard, Participants participants, Timer timer) {
        this.shard = shard;
        this.participants = participants;
        this.timer = timer;
        commits = new CommitGate(timer);
    }

    // ---- requests

    /** @param caller has only the id if a new instance takes it over */
    public CompletableFuture<Decided> open(TransactionRef caller, TransactionOpen open) {
        return decide(caller, operation(caller).setOpen(open).build());
    }

    public CompletableFuture<Decided> end(TransactionRef caller, boolean commit) {
        TransactionOperation operation = operation(caller).setCommit(commit).build();
        return commit ? commits.pass(() -> decide(caller, operation)) : decide(caller, operation);
    }

    private CompletableFuture<Decided> decide(TransactionRef caller, TransactionOperation operation) {
        return submit(operation).thenCompose(answer -> {
            ProducerEpoch next = TransactionErrors.checked(operation, answer).getNext();
            TransactionRef ref = caller.toBuilder()
                    .setProducerId(next.getProducerId())
                    .setEpoch(next.getEpoch())
                    .build();
            return ended(caller.getId()).thenApply(hasEnded -> new Decided(ref, !hasEnded));
        });
    }

    /**
     * Adds participants to the caller's transaction, which begins if it is not open.
     *
     * <p>If they are enlisted already, this replica answers from its table, which may be old. That is safe: the end of the transaction goes
     * to each enlisted participant, which refuses the stamp from then on.
     *
     * @param activeMax no transaction begins while the shard has so many
     */
    public CompletableFuture<TransactionStamp> enlist(TransactionRef caller, TransactionEnlist enlist, int activeMax) {
        if (enlist.getParticipantsCount() > TransactionalIdState.PARTICIPANTS_MAX
                || enlist.getConsumerGroupsCount() > TransactionalIdState.CONSUMER_GROUPS_MAX) {
            throw TransactionErrors.tooManyParticipants();
        }
        if (enlist.getSerializedSize() > ENLIST_BYTES_MAX) {
            throw Refusal.invalid("add fewer partitions and consumer groups at once");
        }
        TransactionOperation operation = operation(caller).setEnlist(enlist).build();
        Optional<TransactionStamp> known = shard.ask(table -> {
            TransactionalIdState id = table.getActive(caller.getId());
            if (id == null && table.activeCount() >= activeMax) {
                throw TransactionErrors.tooManyActive(activeMax);
            }
            return Optional.ofNullable(id)
                    .filter(active -> active.hasEnlisted(operation.getCaller(), enlist))
                    .map(TransactionalIdState::stamp);
        });
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        return submit(operation)
                .thenCompose(answer -> answer.getVerdict() == TransactionVerdict.TRANSACTION_VERDICT_BUSY
                        ? ended(caller.getId()).thenCompose(hasEnded -> submit(operation))
                        : CompletableFuture.completedFuture(answer))
                .thenApply(
                        answer -> TransactionErrors.checked(operation, answer).getStamp());
    }

    /**
     * Aborts the open transaction of an id as its deadline would. Completes with whether there was one.
     *
     * @param number of the transaction; 0 for any
     */
    public CompletableFuture<Boolean> expire(String id, long number) {
        TransactionOperation operation = expiry(id, number);
        return submit(operation).thenCompose(answer -> {
            if (answer.getVerdict() == TransactionVerdict.TRANSACTION_VERDICT_NOT_OPEN) {
                return CompletableFuture.completedFuture(false);
            }
            TransactionErrors.checked(operation, answer);
            return ended(id).thenApply(hasEnded -> true);
        });
    }

    private static TransactionOperation expiry(String id, long number) {
        return TransactionOperation.newBuilder().setId(id).setExpire(number).build();
    }

    private static TransactionOperation.Builder operation(TransactionRef caller) {
        TransactionOperation.Builder operation =
                TransactionOperation.newBuilder().setId(caller.getId()).setKeepsEpoch(caller.getKeepsEpoch());
        return caller.getProducerId() == 0
                ? operation
                : operation.setCaller(ProducerEpoch.newBuilder()
                        .setProducerId(caller.getProducerId())
                        .setEpoch(caller.getEpoch()));
    }

    private CompletableFuture<TransactionAnswer> submit(TransactionOperation operation) {
        DecisionSender sender = senders.get(operation.getId());
        if (sender == null || !sender.done().isDone()) {
            return shard.submit(List.of(operation));
        }
        return shard.submit(List.of(sender.finish(), operation)).thenApply(answer -> {
            senders.remove(operation.getId(), sender);
            return answer;
        });
    }

    // ---- backups

    /** Lets new commits wait. Completes with the number of earlier ones at this coordinator, when all participants have applied them. */
    public CompletableFuture<Long> pauseCommits(long pauseId, Duration limit) {
        // No id is empty, so the expiry changes nothing. It follows each commit whose outcome was unknown.
        return commits.pause(pauseId, limit)
                .thenCompose(passed -> shard.submit(List.of(expiry("", 0)))
                        .thenCompose(written -> allEnded())
                        .thenApply(ok -> passed));
    }

    private CompletableFuture<Void> allEnded() {
        List<String> names = shard.ask(table -> table.active().stream()
                .filter(TransactionalIdState::isEnding)
                .map(TransactionalIdState::id)
                .toList());
        return CompletableFuture.allOf(names.stream()
                .map(name -> ended(name).thenAccept(hasEnded -> {
                    if (!hasEnded) {
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "try again when all partitions have leaders: a transaction cannot end");
                    }
                }))
                .toArray(CompletableFuture[]::new));
    }

    /** Completes with the same number as {@link #pauseCommits} if this coordinator has committed nothing since. */
    public CompletableFuture<Long> resumeCommits(long pauseId) {
        long passed = commits.resume(pauseId);
        return shard.barrier().thenApply(ok -> passed);
    }

    // ---- endings

    /** Carries the decision of the id's transaction to its participants. Completes with whether they have applied it in time. */
    private CompletableFuture<Boolean> ended(String name) {
        DecisionSender sender = shard.ask(table -> Optional.ofNullable(sender(table.getActive(name))))
                .orElse(null);
        if (sender == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> hasEnded = sender.done().thenApply(ok -> true);
        timer.schedule(() -> hasEnded.complete(false), PARTICIPANTS_WAIT_NANOS);
        sender.send(participants);
        return hasEnded;
    }

    /** Null if the id has no transaction that is ending. */
    private @Nullable DecisionSender sender(@Nullable TransactionalIdState id) {
        if (id == null || !id.isEnding()) {
            return null;
        }
        return senders.compute(
                id.id(),
                (name, known) -> known != null && known.number() == id.stamp().getNumber()
                        ? known
                        : new DecisionSender(id.row().getActive()));
    }

    /**
     * Call regularly while this replica leads. Aborts overdue transactions, and continues those that are ending.
     *
     * @param isAbandoned whether the producer of an id is known to have ended, so that its transaction need not wait for the timeout
     */
    public void tick(Predicate<String> isAbandoned) {
        long nowMs = shard.nowMs();
        List<DecisionSender> unfinished = new ArrayList<>();
        List<TransactionOperation> due = new ArrayList<>();
        shard.ask(table -> {
            senders.keySet().removeIf(name -> sender(table.getActive(name)) == null);
            Set<Long> open = new HashSet<>();
            for (TransactionalIdState id : table.active()) {
                DecisionSender sender = sender(id);
                if (sender == null) {
                    open.add(id.stamp().getNumber());
                    if (id.stamp().getDeadlineMs() <= nowMs || hasLastedItsTimeout(id) || isAbandoned.test(id.id())) {
                        due.add(expiry(id.id(), id.stamp().getNumber()));
                    }
                } else if (sender.done().isDone()) {
                    due.add(sender.finish());
                } else {
                    unfinished.add(sender);
                }
            }
            openSinceNanos.keySet().retainAll(open);
            return due;
        });
        unfinished.forEach(sender -> sender.send(participants));
        for (TransactionOperation operation : due) {
            if (ticking.add(operation)) {
                shard.submit(List.of(operation)).whenComplete((answer, failure) -> ticking.remove(operation));
            }
        }
    }

    /** The deadline alone is not enough: after a leader's clock was ahead, the shard's clock stays ahead, and so do all deadlines. */
    private boolean hasLastedItsTimeout(TransactionalIdState id) {
        long nowNanos = timer.nanoTime();
        long sinceNanos = openSinceNanos.computeIfAbsent(id.stamp().getNumber(), number -> nowNanos);
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos)
                >= id.stamp().getDeadlineMs() - id.beginMs();
    }

    // ---- questions

    /** Completes with the row of an id as of now, or with null if there is none. */
    public CompletableFuture<@Nullable TransactionalIdRow> get(String name) {
        return shard.barrier()
                .thenApply(ok -> shard.ask(
                                table -> Optional.ofNullable(table.get(name)).map(this::view))
                        .orElse(null));
    }

    /** Completes with the first rows that pass a test, in the order of their ids, as of now. */
    public CompletableFuture<List<TransactionalIdRow>> list(
            String afterId, boolean onlyActive, Predicate<TransactionalIdRow> isShown, int limit) {
        return shard.barrier().thenApply(ok -> {
            List<TransactionalIdRow> shown = new ArrayList<>();
            List<TransactionalIdRow> read = read(afterId, onlyActive);
            while (true) {
                read.stream()
                        .filter(row -> (row.hasActive() || !onlyActive) && isShown.test(row))
                        .limit(limit - shown.size())
                        .forEach(shown::add);
                if (shown.size() == limit || read.size() < IDS_PER_READ) {
                    return shown;
                }
                read = read(read.get(IDS_PER_READ - 1).getId(), onlyActive);
            }
        });
    }

    private List<TransactionalIdRow> read(String afterId, boolean onlyActive) {
        return shard.ask(table -> table.after(afterId, onlyActive, IDS_PER_READ).stream()
                .map(this::view)
                .toList());
    }

    /** An id whose finish is not written yet is shown as idle. */
    private TransactionalIdRow view(TransactionalIdState id) {
        DecisionSender sender = sender(id);
        return sender != null && sender.done().isDone()
                ? id.row().toBuilder().clearActive().build()
                : id.row();
    }

    /** Milliseconds since the oldest active transaction began; 0 if there is none. */
    public long oldestAgeMs() {
        long nowMs = shard.nowMs();
        return shard.ask(table -> table.active().stream()
                .mapToLong(id -> Math.max(0, nowMs - id.beginMs()))
                .max()
                .orElse(0));
    }
}
