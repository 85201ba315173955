package io.holdfast.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a topic that is a stream: see {@link Streams}. 0 and null mean no limit.
 *
 * @param recordsMax the oldest records go beyond this number
 * @param bytesMax the same for the bytes of keys, values and headers
 * @param subjectRecordsMax the same for the records of each subject
 * @param ageMax older records go; at least 100 ms
 * @param recordBytesMax largest record
 * @param rejectWhenFull at {@code recordsMax} and {@code bytesMax}, new records are refused instead
 * @param rejectWhenSubjectFull the same at {@code subjectRecordsMax}
 * @param settled whether a record goes when its queue groups have settled it. With INTEREST, also if none wants it
 * @param allowRollup a record with the header {@code holdfast-rollup} replaces the earlier ones of its {@code subject}, or {@code all}
 * @param sealed takes no more records. Like the next two, it cannot be turned off
 * @param denyDelete refuses to delete single records
 * @param denyPurge refuses purges and trims
 * @param firstOffset of the first record
 * @param jetstreamJson what clients of JetStream have declared, and read back
 */
public record StreamConfig(
        long recordsMax,
        long bytesMax,
        long subjectRecordsMax,
        @Nullable Duration ageMax,
        int recordBytesMax,
        boolean rejectWhenFull,
        boolean rejectWhenSubjectFull,
        SettledRetention settled,
        boolean allowRollup,
        boolean sealed,
        boolean denyDelete,
        boolean denyPurge,
        long firstOffset,
        @Nullable String jetstreamJson) {
    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        return builder()
                .recordsMax(recordsMax)
                .bytesMax(bytesMax)
                .subjectRecordsMax(subjectRecordsMax)
                .ageMax(ageMax)
                .recordBytesMax(recordBytesMax)
                .rejectWhenFull(rejectWhenFull)
                .rejectWhenSubjectFull(rejectWhenSubjectFull)
                .settled(settled)
                .allowRollup(allowRollup)
                .sealed(sealed)
                .denyDelete(denyDelete)
                .denyPurge(denyPurge)
                .firstOffset(firstOffset)
                .jetstreamJson(jetstreamJson);
    }

    /** Each method sets the component of its name; see {@link StreamConfig}. Not thread-safe. */
    public static final class Builder {
        private long recordsMax;
        private long bytesMax;
        private long subjectRecordsMax;
        private @Nullable Duration ageMax;
        private int recordBytesMax;
        private boolean rejectWhenFull;
        private boolean rejectWhenSubjectFull;
        private SettledRetention settled = SettledRetention.KEEP;
        private boolean allowRollup;
        private boolean sealed;
        private boolean denyDelete;
        private boolean denyPurge;
        private long firstOffset;
        private @Nullable String jetstreamJson;

        private Builder() {}

        public Builder recordsMax(long recordsMax) {
            this.recordsMax = recordsMax;
            return this;
        }

        public Builder bytesMax(long bytesMax) {
            this.bytesMax = bytesMax;
            return this;
        }

        public Builder subjectRecordsMax(long subjectRecordsMax) {
            this.subjectRecordsMax = subjectRecordsMax;
            return this;
        }

        public Builder ageMax(@Nullable Duration ageMax) {
            this.ageMax = ageMax;
            return this;
        }

        public Builder recordBytesMax(int recordBytesMax) {
            this.recordBytesMax = recordBytesMax;
            return this;
        }

        public Builder rejectWhenFull(boolean rejectWhenFull) {
            this.rejectWhenFull = rejectWhenFull;
            return this;
        }

        public Builder rejectWhenSubjectFull(boolean rejectWhenSubjectFull) {
            this.rejectWhenSubjectFull = rejectWhenSubjectFull;
            return this;
        }

        public Builder settled(SettledRetention settled) {
            this.settled = settled;
            return this;
        }

        public Builder allowRollup(boolean allowRollup) {
            this.allowRollup = allowRollup;
            return this;
        }

        public Builder sealed(boolean sealed) {
            this.sealed = sealed;
            return this;
        }

        public Builder denyDelete(boolean denyDelete) {
            this.denyDelete = denyDelete;
            return this;
        }

        public Builder denyPurge(boolean denyPurge) {
            this.denyPurge = denyPurge;
            return this;
        }

        public Builder firstOffset(long firstOffset) {
            this.firstOffset = firstOffset;
            return this;
        }

        public Builder jetstreamJson(@Nullable String jetstreamJson) {
            this.jetstreamJson = jetstreamJson;
            return this;
        }

        public StreamConfig build() {
            return new StreamConfig(
                    recordsMax,
                    bytesMax,
                    subjectRecordsMax,
                    ageMax,
                    recordBytesMax,
                    rejectWhenFull,
                    rejectWhenSubjectFull,
                    settled,
                    allowRollup,
                    sealed,
                    denyDelete,
                    denyPurge,
                    firstOffset,
                    jetstreamJson);
        }
    }
}
