package io.holdfast.client;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A record that a queue group has not settled.
 *
 * @param phase READY, LEASED, WAITING or PARKED
 * @param deliveryCount how often it was delivered
 * @param failureCount how often it has failed
 * @param member who holds it, or held it last; empty if nobody did
 * @param remaining time until the lease expires or the retry is due; null if neither applies
 * @param lastFailure reason of the last failure; empty if it has not failed, or the consumer gave no reason
 * @param lastFailureTime null if it has not failed
 * @param record null if the log does not have it any more
 * @param heldFor how long a lease has lasted that does not expire; otherwise null
 * @param holder the consumer of AMQP, STOMP or MQTT behind the member; null if there is none, or it is unknown
 */
public record QueuedRecord(
        RecordPlace place,
        RecordPhase phase,
        int deliveryCount,
        int failureCount,
        String member,
        @Nullable Duration remaining,
        String lastFailure,
        @Nullable Instant lastFailureTime,
        @Nullable ReceivedRecord record,
        @Nullable Duration heldFor,
        @Nullable ConnectedConsumer holder) {}
