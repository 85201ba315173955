package io.holdfast.protocols.nats.jetstream;

import com.google.common.primitives.Longs;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Delivery;
import java.util.List;
import java.util.Objects;

/** What the reply subject of a message says about its delivery. */
record AckSubject(ConsumerName name, long deliveries, long streamSequence, long consumerSequence) {
    static final int TOKENS = 9;

    /** Only failures count as earlier deliveries: no client has seen a message that was released. */
    static AckSubject of(ConsumerName name, Delivery delivery) {
        return new AckSubject(
                name, delivery.getFailureCount() + 1L, delivery.getRecord().getOffset() + 1, delivery.getNumber());
    }

    /** A malformed number is 0. */
    static AckSubject parse(List<String> tokens) {
        return new AckSubject(
                new ConsumerName(tokens.get(2), tokens.get(3)),
                number(tokens.get(4)),
                number(tokens.get(5)),
                number(tokens.get(6)));
    }

    private static long number(String token) {
        return Objects.requireNonNullElse(Longs.tryParse(token), 0L);
    }

    Subject toSubject(Timestamp stored, long pending) {
        return Subject.parse(ConsumerAcks.PREFIX + name.tokens() + "." + deliveries + "." + streamSequence + "."
                + consumerSequence + "." + Timestamps.toNanos(stored) + "." + pending);
    }
}
