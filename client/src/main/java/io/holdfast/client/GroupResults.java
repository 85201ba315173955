package io.holdfast.client;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets a member of a consumer group commit only after the results of its records are stored. After a result has failed, it refuses each
 * commit until the member has gone back to its uncommitted records. Only for the consumer's thread.
 */
final class GroupResults {
    private final SendLedger ledger;
    /** Stands for all returned records. Sends from before it are stored, or are no results. */
    private SendLedger.Input input;

    private @Nullable HoldfastException failure;

    /** Covers the sends before its creation. */
    record Check(SendLedger.Input rest, CompletableFuture<Optional<HoldfastException>> results) {}

    GroupResults(SendLedger ledger) {
        this.ledger = ledger;
        input = ledger.receive();
    }

    /** Called before a poll counts records as returned. */
    void returning(Collection<GroupReading> readings) {
        if (failure == null && readings.stream().allMatch(reading -> reading.isCommitted(reading.position()))) {
            input = ledger.receive();
        }
    }

    Check check() {
        return new Check(ledger.receive(), ledger.resultsOf(input));
    }

    /** @throws HoldfastException if the records that were processed before the check must not be committed */
    void await(Check check) {
        if (failure == null) {
            failure = SendLedger.await(check.results).orElse(null);
        }
        if (failure != null) {
            throw failure;
        }
        input = check.rest;
    }

    /** Null unless commits are refused. */
    @Nullable
    HoldfastException failure() {
        return failure;
    }

    /** The member reads all uncommitted records again. */
    void rewound() {
        failure = null;
        input = ledger.receive();
    }
}
