package io.holdfast.protocols.rabbitmq.exchange;

import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.TopologyCommand;
import java.util.function.Function;

/** What a request has to do next, decided from one image of the metadata. See {@link TopologyChanges}. */
sealed interface Step<T> {
    /** The metadata are as the request wants them. */
    record Done<T>(T result) implements Step<T> {}

    /** The request is done if the command fits. */
    record Last<T>(TopologyCommand command, Function<MetadataReply, T> result) implements Step<T> {}

    /** The request decides again after the command. */
    record First<T>(TopologyCommand command) implements Step<T> {}

    /** For a request that only tells whether it has changed something. */
    static Step<Boolean> unchanged() {
        return new Done<>(false);
    }

    /** See {@link #unchanged}. */
    static Step<Boolean> change(TopologyCommand.Builder command) {
        return new Last<>(command.build(), reply -> true);
    }
}
