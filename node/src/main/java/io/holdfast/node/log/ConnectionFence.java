package io.holdfast.node.log;

import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The latest connection of each client that has written to the partitions which this node leads. A node that was paused or cut off can still
 * have messages of an earlier connection, which must not follow those of the latest. In memory only. Any thread.
 */
public final class ConnectionFence {
    /** A fact of a refusal: the batch has a record of an earlier connection, and no attempt has stored it. */
    public static final String FENCED = "connection_fenced";

    private static final int CLIENTS_MAX = 50_000;
    private static final Duration MEMORY = Duration.ofMinutes(10);

    /** The lowest epoch that may write, by client. */
    private final Map<Long, Long> epochs = CacheBuilder.newBuilder()
            .maximumSize(CLIENTS_MAX)
            .expireAfterWrite(MEMORY)
            .<Long, Long>build()
            .asMap();

    /**
     * Appends a batch, unless one of its connections is fenced. Such a batch still goes to the partition, with a condition that never holds.
     * Only the partition knows whether an earlier attempt has stored it, and the other publishers of the batch need that answer.
     */
    <T> CompletableFuture<T> append(
            List<ConnectionEpoch> connections, Terms terms, Function<Terms, CompletableFuture<T>> append) {
        if (admit(connections)) {
            return append.apply(terms);
        }
        return append.apply(terms.withExpectedOffset(Long.MAX_VALUE)).exceptionally(failure -> {
            Refusal why = Errors.refusal(failure);
            throw why.reason() == ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH
                    ? Refusal.of(
                            why.reason(), "connect again: this connection has lost its session", Map.of(FENCED, "true"))
                    : why;
        });
    }

    private boolean admit(List<ConnectionEpoch> connections) {
        boolean areLatest = true;
        for (ConnectionEpoch one : connections) {
            long lowest = epochs.merge(one.getClient(), one.getEpoch() + (one.getLost() ? 1 : 0), Math::max);
            areLatest &= one.getEpoch() == lowest;
        }
        return areLatest;
    }
}
