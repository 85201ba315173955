package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** A producer of {@link PreparedWorkload}, with connections of its own. It answers the cluster's questions until it is closed. */
interface PreparingProducer extends AutoCloseable {
    interface Library {
        /**
         * @param topic also the name of the producer group
         * @param isCommitted answers a question about a value
         */
        PreparingProducer start(Environment environment, String topic, LongPredicate isCommitted);
    }

    /** @param transaction runs when the record is prepared. Returns whether to commit it, or nothing to leave it undecided */
    void send(long value, Supplier<Optional<Boolean>> transaction) throws Exception;

    @Override
    void close();
}
