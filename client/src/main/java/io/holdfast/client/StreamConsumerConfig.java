package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a queue group of a stream a consumer of JetStream.
 *
 * @param expiryDelays how long a record waits after its first expired lease, after its second, and so on
 * @param idleMax the group is deleted when nobody has used it for this time
 * @param lastPerSubjectUntil before this offset, the group gets only the last record of each subject
 * @param parkDead a record that has failed too often is parked, so that the stream keeps it
 * @param deliverSubject clients of NATS that subscribe to it get the records
 * @param jetstreamJson what clients of JetStream have declared, and read back
 */
public record StreamConsumerConfig(
        List<Duration> expiryDelays,
        @Nullable Duration idleMax,
        long lastPerSubjectUntil,
        boolean parkDead,
        @Nullable String deliverSubject,
        @Nullable String jetstreamJson) {
    public StreamConsumerConfig {
        expiryDelays = List.copyOf(expiryDelays);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        return builder()
                .expiryDelays(expiryDelays)
                .idleMax(idleMax)
                .lastPerSubjectUntil(lastPerSubjectUntil)
                .parkDead(parkDead)
                .deliverSubject(deliverSubject)
                .jetstreamJson(jetstreamJson);
    }

    /** Each method sets the component of its name; see {@link StreamConsumerConfig}. Not thread-safe. */
    public static final class Builder {
        private List<Duration> expiryDelays = List.of();
        private @Nullable Duration idleMax;
        private long lastPerSubjectUntil;
        private boolean parkDead;
        private @Nullable String deliverSubject;
        private @Nullable String jetstreamJson;

        private Builder() {}

        public Builder expiryDelays(List<Duration> expiryDelays) {
            this.expiryDelays = expiryDelays;
            return this;
        }

        public Builder idleMax(@Nullable Duration idleMax) {
            this.idleMax = idleMax;
            return this;
        }

        public Builder lastPerSubjectUntil(long lastPerSubjectUntil) {
            this.lastPerSubjectUntil = lastPerSubjectUntil;
            return this;
        }

        public Builder parkDead(boolean parkDead) {
            this.parkDead = parkDead;
            return this;
        }

        public Builder deliverSubject(@Nullable String deliverSubject) {
            this.deliverSubject = deliverSubject;
            return this;
        }

        public Builder jetstreamJson(@Nullable String jetstreamJson) {
            this.jetstreamJson = jetstreamJson;
            return this;
        }

        public StreamConsumerConfig build() {
            return new StreamConsumerConfig(
                    expiryDelays, idleMax, lastPerSubjectUntil, parkDead, deliverSubject, jetstreamJson);
        }
    }
}
