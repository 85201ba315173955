package io.holdfast.consensus.transaction.coordinator;

import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_BUSY;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_DONE;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_EXPIRED;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_FENCED;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_NOT_OPEN;
import static io.holdfast.internal.v1.TransactionVerdict.TRANSACTION_VERDICT_TOO_MANY_PARTICIPANTS;
import static io.holdfast.v1.TransactionResult.TRANSACTION_RESULT_ABORTED;
import static io.holdfast.v1.TransactionResult.TRANSACTION_RESULT_COMMITTED;
import static io.holdfast.v1.TransactionResult.TRANSACTION_RESULT_EXPIRED;
import static io.holdfast.v1.TransactionState.TRANSACTION_STATE_ABORTING;
import static io.holdfast.v1.TransactionState.TRANSACTION_STATE_COMMITTING;
import static io.holdfast.v1.TransactionState.TRANSACTION_STATE_OPEN;

import com.google.common.collect.Sets;
import io.holdfast.internal.v1.ActiveTransaction;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.ProducerEpoch;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.internal.v1.TransactionVerdict;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.v1.TransactionResult;
import io.holdfast.v1.WriteOutcome;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one transactional id: its producer, and the state of its transaction. Replicated state; only {@link TransactionTable}
 * changes it.
 *
 * <pre>
 * idle --enlist--> OPEN --commit--> COMMITTING --finish--> idle
 *                       --abort, expire, open--> ABORTING --finish--> idle
 * </pre>
 *
 * Leaving OPEN is the decision. A commit or an abort also raises the epoch, so a late request of one transaction cannot touch the next.
 * After an expiry the epoch stays, and is refused until the producer aborts: some of Kafka's clients never take a new one.
 */
final class TransactionalIdState {
    /** Replicas apply these limits, so a change needs a feature level. */
    static final int PARTICIPANTS_MAX = 4096;

    static final int CONSUMER_GROUPS_MAX = 100;
    /** Of the names of all these groups together. One name can be as long. */
    static final int GROUP_CHARACTERS_MAX = Short.MAX_VALUE;

    /** Kafka's clients take no higher epoch. The next one is epoch 0 of a new producer id. */
    static final int EPOCH_MAX = Short.MAX_VALUE - 1;

    private static final Comparator<ProducerEpoch> AGE =
            Comparator.comparingLong(ProducerEpoch::getProducerId).thenComparingInt(ProducerEpoch::getEpoch);

    private static final int PARTICIPANT_HEAP_BYTES = 90;

    private final Counters numbers;
    /** Without the participants and groups of the active transaction, which follow. */
    private final TransactionalIdRow.Builder row;

    private final Set<Participant> participants;
    private final Set<String> consumerGroups;

    /** The counters of the shard. Their values rise, and never repeat. */
    interface Counters {
        /** @param previous a producer id of this shard */
        long nextProducerId(long previous);

        long nextTransaction();
    }

    TransactionalIdState(TransactionalIdRow stored, Counters numbers) {
        this.numbers = numbers;
        row = stored.toBuilder();
        participants = new LinkedHashSet<>(stored.getActive().getParticipantsList());
        consumerGroups = new LinkedHashSet<>(stored.getActive().getConsumerGroupsList());
        if (stored.hasActive()) {
            row.setActive(stored.getActive().toBuilder().clearParticipants().clearConsumerGroups());
        }
    }

    static TransactionalIdState created(String id, long producerId, TransactionOpen open, Counters numbers) {
        ProducerEpoch first =
                ProducerEpoch.newBuilder().setProducerId(producerId).build();
        return new TransactionalIdState(
                TransactionalIdRow.newBuilder()
                        .setId(id)
                        .setUser(open.getUser())
                        .setTimeoutMs(open.getTimeoutMs())
                        .setFirstProducerId(producerId)
                        .setCurrent(first)
                        .setTakenOver(first)
                        .build(),
                numbers);
    }

    // ---- operations

    /** @param caller null for a new instance, which fences the one before */
    TransactionAnswer open(@Nullable ProducerEpoch caller, long timeoutMs) {
        if (caller != null && !caller.equals(row.getCurrent())) {
            return hasMissedAnEpoch(caller) ? done() : refusal(TRANSACTION_VERDICT_FENCED, caller);
        }
        if (isOpen() || (caller != null && !caller.equals(row.getLast()))) {
            decide(TRANSACTION_RESULT_ABORTED);
        }
        raiseEpoch();
        if (caller == null) {
            row.setTakenOver(row.getCurrent());
        }
        row.setTimeoutMs(timeoutMs);
        return done();
    }

    TransactionAnswer enlist(ProducerEpoch caller, TransactionEnlist enlist, long nowMs) {
        if (!caller.equals(row.getCurrent()) || hasExpired(caller)) {
            return outdated(caller);
        }
        if (!hasEnlisted(caller, enlist)) {
            if (enlist.getOnlyVerify()) {
                return refusal(TRANSACTION_VERDICT_NOT_OPEN, caller);
            }
            if (row.hasActive() && !isOpen()) {
                return refusal(TRANSACTION_VERDICT_BUSY, caller);
            }
            if (exceedsLimits(enlist)) {
                return refusal(TRANSACTION_VERDICT_TOO_MANY_PARTICIPANTS, caller);
            }
            if (!isOpen()) {
                begin(nowMs);
            }
            participants.addAll(enlist.getParticipantsList());
            consumerGroups.addAll(enlist.getConsumerGroupsList());
        }
        return done().toBuilder().setStamp(stamp()).build();
    }

    private boolean exceedsLimits(TransactionEnlist enlist) {
        Set<String> groups = Sets.union(consumerGroups, Set.copyOf(enlist.getConsumerGroupsList()));
        return Sets.union(participants, Set.copyOf(enlist.getParticipantsList()))
                                .size()
                        > PARTICIPANTS_MAX
                || groups.size() > CONSUMER_GROUPS_MAX
                || groups.stream().mapToInt(String::length).sum() > GROUP_CHARACTERS_MAX;
    }

    private void begin(long nowMs) {
        row.setActive(ActiveTransaction.newBuilder()
                .setState(TRANSACTION_STATE_OPEN)
                .setBeginMs(nowMs)
                .setStamp(TransactionStamp.newBuilder()
                        .setId(row.getId())
                        .setProducerId(row.getCurrent().getProducerId())
                        .setEpoch(row.getCurrent().getEpoch())
                        .setNumber(numbers.nextTransaction())
                        .setDeadlineMs(nowMs + row.getTimeoutMs())));
    }

    TransactionAnswer end(ProducerEpoch caller, boolean commit, boolean keepsEpoch) {
        boolean isCurrent = caller.equals(row.getCurrent());
        if (commit && hasExpired(caller)) {
            return outdated(caller);
        }
        if (isCurrent && (isOpen() || !keepsEpoch || hasExpired(caller))) {
            decide(commit ? TRANSACTION_RESULT_COMMITTED : TRANSACTION_RESULT_ABORTED);
            if (!keepsEpoch) {
                raiseEpoch();
            }
            return done();
        }
        if (!isCurrent && !hasMissedAnEpoch(caller)) {
            return outdated(caller);
        }
        boolean wasCommitted = caller.equals(row.getLast()) && row.getLastResult() == TRANSACTION_RESULT_COMMITTED;
        return commit == wasCommitted ? done() : outdated(caller);
    }

    /** @param number 0 for any */
    TransactionAnswer expire(long number) {
        if (!isOpen() || (number != 0 && number != stamp().getNumber())) {
            return TransactionAnswer.newBuilder()
                    .setVerdict(TRANSACTION_VERDICT_NOT_OPEN)
                    .build();
        }
        decide(TRANSACTION_RESULT_EXPIRED);
        return done();
    }

    TransactionAnswer finish(long number) {
        if (isEnding() && number == stamp().getNumber()) {
            forgetActive();
        }
        return done();
    }

    /**
     * Fences all instances, because the shard cannot know which is the newest, nor what became of their transactions. It forgets an open
     * transaction, so that the participants list it when they abort it.
     */
    void recovered() {
        if (isOpen()) {
            forgetActive();
        }
        long producerId = numbers.nextProducerId(row.getCurrent().getProducerId());
        ProducerEpoch next =
                ProducerEpoch.newBuilder().setProducerId(producerId).build();
        row.setFirstProducerId(producerId).setCurrent(next).setTakenOver(next);
    }

    private void forgetActive() {
        row.clearActive();
        participants.clear();
        consumerGroups.clear();
    }

    void use(long nowMs) {
        row.setUseMs(nowMs);
    }

    /** Decides the transaction of the current epoch. It may be empty, and the one before may still be ending. */
    private void decide(TransactionResult result) {
        boolean commits = result == TRANSACTION_RESULT_COMMITTED;
        row.setLast(row.getCurrent()).setLastResult(result);
        if (commits) {
            row.setLastCommitted(row.getCurrent());
        }
        if (isOpen()) {
            row.setActive(row.getActive().toBuilder()
                    .setState(commits ? TRANSACTION_STATE_COMMITTING : TRANSACTION_STATE_ABORTING));
        }
    }

    private void raiseEpoch() {
        ProducerEpoch current = row.getCurrent();
        row.setCurrent(
                current.getEpoch() < EPOCH_MAX
                        ? current.toBuilder().setEpoch(current.getEpoch() + 1)
                        : ProducerEpoch.newBuilder().setProducerId(numbers.nextProducerId(current.getProducerId())));
    }

    // ---- answers

    /** Whether the caller still has the id, but did not get the answer with which its epoch ended. */
    private boolean hasMissedAnEpoch(ProducerEpoch caller) {
        return row.hasLast() && caller.equals(row.getLast()) && !isFenced(caller);
    }

    private boolean hasExpired(ProducerEpoch caller) {
        return caller.equals(row.getLast()) && row.getLastResult() == TRANSACTION_RESULT_EXPIRED;
    }

    private boolean isFenced(ProducerEpoch caller) {
        return AGE.compare(caller, row.getTakenOver()) < 0 || AGE.compare(caller, row.getCurrent()) > 0;
    }

    private TransactionAnswer outdated(ProducerEpoch caller) {
        if (isFenced(caller)) {
            return refusal(TRANSACTION_VERDICT_FENCED, caller);
        }
        return refusal(hasExpired(caller) ? TRANSACTION_VERDICT_EXPIRED : TRANSACTION_VERDICT_NOT_OPEN, caller);
    }

    private TransactionAnswer refusal(TransactionVerdict verdict, ProducerEpoch caller) {
        return TransactionAnswer.newBuilder()
                .setVerdict(verdict)
                .setCommitted(committed(caller))
                .build();
    }

    private WriteOutcome committed(ProducerEpoch caller) {
        if (caller.getProducerId() < row.getFirstProducerId()) {
            return WriteOutcome.WRITE_OUTCOME_UNKNOWN;
        }
        int age = AGE.compare(caller, row.getLastCommitted());
        boolean wasAborted = caller.equals(row.getLast()) && row.getLastResult() != TRANSACTION_RESULT_COMMITTED;
        if (age > 0 || wasAborted) {
            return WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
        }
        return age == 0 ? WriteOutcome.WRITE_OUTCOME_APPLIED : WriteOutcome.WRITE_OUTCOME_UNKNOWN;
    }

    TransactionAnswer done() {
        return TransactionAnswer.newBuilder()
                .setVerdict(TRANSACTION_VERDICT_DONE)
                .setNext(row.getCurrent())
                .build();
    }

    // ---- what it holds

    String id() {
        return row.getId();
    }

    long useMs() {
        return row.getUseMs();
    }

    /** Of the active transaction. */
    long beginMs() {
        return row.getActive().getBeginMs();
    }

    boolean isOpen() {
        return row.getActive().getState() == TRANSACTION_STATE_OPEN;
    }

    boolean isEnding() {
        return row.hasActive() && !isOpen();
    }

    /** Of the active transaction. */
    TransactionStamp stamp() {
        return row.getActive().getStamp();
    }

    /** Whether the caller's transaction is open, and has all that the request names. */
    boolean hasEnlisted(ProducerEpoch caller, TransactionEnlist enlist) {
        return isOpen()
                && caller.equals(row.getCurrent())
                && participants.containsAll(enlist.getParticipantsList())
                && consumerGroups.containsAll(enlist.getConsumerGroupsList());
    }

    TransactionalIdRow row() {
        TransactionalIdRow.Builder whole = row.clone();
        if (row.hasActive()) {
            whole.setActive(
                    row.getActive().toBuilder().addAllParticipants(participants).addAllConsumerGroups(consumerGroups));
        }
        return whole.build();
    }

    /** Roughly the heap for the participants of its transaction. */
    long participantBytes() {
        return (long) participants.size() * PARTICIPANT_HEAP_BYTES
                + consumerGroups.stream().mapToLong(String::length).sum();
    }
}
