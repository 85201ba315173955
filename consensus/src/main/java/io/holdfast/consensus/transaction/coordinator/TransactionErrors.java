package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.Map;

/** Turns the answers of {@link TransactionTable} into the errors of the API. */
public final class TransactionErrors {
    private TransactionErrors() {}

    /**
     * Returns the answer if the operation was done.
     *
     * @throws Refusal otherwise. For a commit or an abort, its outcome says whether the transaction was committed
     */
    static TransactionAnswer checked(TransactionOperation operation, TransactionAnswer answer) {
        String id = "'" + operation.getId() + "'";
        Refusal refusal = switch (answer.getVerdict()) {
            case TRANSACTION_VERDICT_DONE -> null;
            case TRANSACTION_VERDICT_NOT_FOUND -> notFound(operation.getId());
            case TRANSACTION_VERDICT_FENCED ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_PRODUCER_FENCED,
                        "stop this producer: another instance has taken over the transactional id " + id);
            case TRANSACTION_VERDICT_EXPIRED ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_TRANSACTION_EXPIRED,
                        "abort, and repeat the work in the next transaction: the timeout or an operator has aborted this"
                                + " transaction of " + id);
            case TRANSACTION_VERDICT_NOT_OPEN ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                        operation.getEnlist().getOnlyVerify()
                                ? "add the partition or group first: it is not part of an open transaction of " + id
                                : "use the next transaction of " + id + ": this one is not open");
            case TRANSACTION_VERDICT_TOO_MANY_PARTICIPANTS -> tooManyParticipants();
            case TRANSACTION_VERDICT_TOO_MANY_IDS -> tooManyIds(id, operation.getOpen());
            case TRANSACTION_VERDICT_BUSY, TRANSACTION_VERDICT_UNSPECIFIED, UNRECOGNIZED ->
                Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again in a moment: the last transaction of " + id
                                + " has not reached all its partitions yet",
                        Duration.ofMillis(100));
        };
        if (refusal == null) {
            return answer;
        }
        throw operation.hasCommit() ? withResult(refusal, answer.getCommitted()) : refusal;
    }

    private static Refusal tooManyIds(String id, TransactionOpen open) {
        return Refusal.invalid(
                open.getUser().isEmpty()
                        ? "reuse transactional ids, or raise transactions.ids-per-shard: the shard of " + id + " has "
                                + open.getIdsMax() + " ids that were used recently"
                        : "reuse transactional ids, or raise transactions.user-ids-per-shard: you have "
                                + open.getUserIdsMax() + " ids in the shard of " + id);
    }

    static Refusal tooManyActive(int activeMax) {
        return Refusal.later(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "try again in a moment, or raise transactions.ids-per-shard: the shard has " + activeMax
                        + " active transactions",
                Duration.ofMillis(100));
    }

    private static Refusal withResult(Refusal refusal, WriteOutcome committed) {
        String result = switch (committed) {
            case WRITE_OUTCOME_APPLIED -> ". The transaction was committed";
            case WRITE_OUTCOME_NOT_APPLIED -> ". The transaction was not committed";
            default -> ". It is no longer known whether the transaction was committed";
        };
        return new Refusal(refusal.reason(), committed, refusal.message() + result, null, Map.of());
    }

    public static Refusal notFound(String id) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_FOUND,
                "check the name, or open the transactional id first: there is no id '" + id + "'");
    }

    static Refusal tooManyParticipants() {
        return Refusal.invalid("use smaller transactions: one can have " + TransactionalIdState.PARTICIPANTS_MAX
                + " partitions and " + TransactionalIdState.CONSUMER_GROUPS_MAX + " consumer groups, whose names have "
                + TransactionalIdState.GROUP_CHARACTERS_MAX + " characters together");
    }
}
