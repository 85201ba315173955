package io.holdfast.client;

import io.holdfast.record.Compression;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a producer works. Create it with {@link #builder}.
 *
 * @param name null for a new identity each time. A producer with a name stops an earlier producer with the same name
 * @param idempotent retries never store a record twice, and the records of a partition stay in order. If this is false, a send whose
 *     outcome is UNKNOWN fails and is not retried
 * @param batchBytesMax size at which a batch is sent, before compression
 * @param linger how long a batch waits for more records. Zero: it is sent as soon as the connection can take it
 * @param batchesInFlightMax unanswered batches per partition. Always 1 if the producer is not idempotent. A batch that is not full waits at
 *     a lower number
 * @param deliveryTimeout time from send to acknowledgement, with all retries
 * @param memoryBytesMax size of the unacknowledged records. When it is reached, send blocks
 */
public record ProducerSettings(
        @Nullable String name,
        boolean idempotent,
        Compression compression,
        int batchBytesMax,
        Duration linger,
        int batchesInFlightMax,
        Duration deliveryTimeout,
        long memoryBytesMax) {
    public static final ProducerSettings DEFAULT = builder().build();

    public ProducerSettings {
        if (batchBytesMax < 1 || batchesInFlightMax < 1 || memoryBytesMax < 1) {
            throw new IllegalArgumentException("batchBytesMax, batchesInFlightMax and memoryBytesMax must be positive");
        }
        if (deliveryTimeout.isNegative() || deliveryTimeout.isZero() || linger.isNegative()) {
            throw new IllegalArgumentException("deliveryTimeout must be positive, and linger must not be negative");
        }
        deliveryTimeout = Timeouts.limited(deliveryTimeout);
        linger = Timeouts.limited(linger);
    }

    /** Starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Starts from these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.name = name;
        builder.idempotent = idempotent;
        builder.compression = compression;
        builder.batchBytesMax = batchBytesMax;
        builder.linger = linger;
        builder.batchesInFlightMax = batchesInFlightMax;
        builder.deliveryTimeout = deliveryTimeout;
        builder.memoryBytesMax = memoryBytesMax;
        return builder;
    }

    /** Each method sets the component of its name; see {@link ProducerSettings}. Not thread-safe. */
    public static final class Builder {
        private @Nullable String name;
        private boolean idempotent = true;
        private Compression compression = Compression.NONE;
        private int batchBytesMax = 64 << 10;
        private Duration linger = Duration.ZERO;
        private int batchesInFlightMax = 64;
        private Duration deliveryTimeout = Duration.ofSeconds(60);
        private long memoryBytesMax = 32L << 20;

        private Builder() {}

        public Builder name(@Nullable String name) {
            this.name = name;
            return this;
        }

        public Builder idempotent(boolean idempotent) {
            this.idempotent = idempotent;
            return this;
        }

        public Builder compression(Compression compression) {
            this.compression = compression;
            return this;
        }

        public Builder batchBytesMax(int batchBytesMax) {
            this.batchBytesMax = batchBytesMax;
            return this;
        }

        public Builder linger(Duration linger) {
            this.linger = linger;
            return this;
        }

        public Builder batchesInFlightMax(int batchesInFlightMax) {
            this.batchesInFlightMax = batchesInFlightMax;
            return this;
        }

        public Builder deliveryTimeout(Duration deliveryTimeout) {
            this.deliveryTimeout = deliveryTimeout;
            return this;
        }

        public Builder memoryBytesMax(long memoryBytesMax) {
            this.memoryBytesMax = memoryBytesMax;
            return this;
        }

        public ProducerSettings build() {
            return new ProducerSettings(
                    name,
                    idempotent,
                    compression,
                    batchBytesMax,
                    linger,
                    idempotent ? batchesInFlightMax : 1,
                    deliveryTimeout,
                    memoryBytesMax);
        }
    }
}
