package io.holdfast.consensus.consumer;

import io.holdfast.consensus.Leadership;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.EntryProposer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * What {@link ConsumerGroupCoordinator} needs from the partition that stores its groups. Any thread; every failure is a {@link Refusal}.
 */
public interface GroupShard extends Leadership {
    /** Writes commands. */
    EntryProposer entries();

    /** Once this completes, the state includes everything that was committed before the call. */
    CompletableFuture<Void> barrier();

    /** Like {@link #ask}, but a hibernated replica answers too. */
    default <T> T askEvenIfHibernated(Function<ConsumerGroupTable, T> question) {
        return ask(question);
    }

    /** Asks the replicated state a short question, under the state lock. */
    <T> T ask(Function<ConsumerGroupTable, T> question);
}
