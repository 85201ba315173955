package io.holdfast.protocols.queues.exchange;

import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.TopologyCommand;
import java.util.function.Function;

/** The next step of a change to AMQP declarations, decided from one image of the metadata. See {@link TopologyChanges}. */
sealed interface TopologyStep<T> {
    /** The metadata are as the request wants them. */
    record Done<T>(T result) implements TopologyStep<T> {}

    /** The request is done if the command fits. */
    record Last<T>(TopologyCommand command, Function<MetadataReply, T> result) implements TopologyStep<T> {}

    /** The request decides again after the command. */
    record First<T>(TopologyCommand command) implements TopologyStep<T> {}

    /** For a request that only tells whether it has changed something. */
    static TopologyStep<Boolean> unchanged() {
        return new Done<>(false);
    }

    /** See {@link #unchanged}. */
    static TopologyStep<Boolean> change(TopologyCommand.Builder command) {
        return new Last<>(command.build(), reply -> true);
    }
}
