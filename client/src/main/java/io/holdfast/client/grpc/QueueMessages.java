package io.holdfast.client.grpc;

import com.google.protobuf.ByteString;
import io.holdfast.client.Settlement;
import io.holdfast.record.Truncation;
import io.holdfast.v1.Outcome;
import java.time.Duration;

/** Messages of the service that leases records. */
public final class QueueMessages {
    /** More than the node keeps. The whole message of an exception can be too large for a request that other settlements share. */
    private static final int REASON_CHARS_MAX = 1000;

    private QueueMessages() {}

    public static io.holdfast.v1.Settlement toProto(Settlement settlement) {
        io.holdfast.v1.Settlement.Builder proto = io.holdfast.v1.Settlement.newBuilder()
                .setLeaseToken(ByteString.copyFrom(settlement.lease().toByteArray()))
                .setOutcome(Outcome.valueOf("OUTCOME_" + settlement.outcome()))
                .setReason(Truncation.cut(settlement.reason(), REASON_CHARS_MAX));
        Duration delay = settlement.delay();
        if (delay != null) {
            proto.setDelay(CommonMessages.toProto(delay));
        }
        return proto.build();
    }
}
