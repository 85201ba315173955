package io.holdfast.node.log.producer;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.node.log.ConnectionFence;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The order of one connection's messages, for a client that continues on its next connection. After a message that the client will send
 * again, the later ones fail too, although they already wait for their partition. {@link ConnectionFence} keeps them from following those of the next connection. Any
 * thread.
 */
public final class PublisherOrder {
    private final @Nullable Supplier<ConnectionEpoch> connection;
    private final Predicate<Refusal> isSentAgain;
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicReference<@Nullable Gap> firstGap = new AtomicReference<>();

    private record Gap(long number, Refusal why) {}

    /** @param connection is asked for each attempt to store a message; null if the client's connections have no epochs */
    public PublisherOrder(@Nullable Supplier<ConnectionEpoch> connection, Predicate<Refusal> isSentAgain) {
        this.connection = connection;
        this.isSentAgain = isSentAgain;
    }

    public Ticket next() {
        return new Ticket(lastNumber.incrementAndGet());
    }

    /** The place of one message in the order, or of the records of one send. */
    public final class Ticket {
        private final long number;

        private Ticket(long number) {
            this.number = number;
        }

        void refused(Refusal why) {
            if (isSentAgain.test(why)) {
                firstGap.updateAndGet(known -> known != null && known.number <= number ? known : new Gap(number, why));
            }
        }

        /** The refusal of an earlier message that this one would overtake; null if there is none. */
        @Nullable
        Refusal interruption() {
            Gap gap = firstGap.get();
            return gap != null && gap.number <= number ? gap.why : null;
        }

        @Nullable
        ConnectionEpoch connection() {
            return connection == null ? null : connection.get();
        }
    }
}
