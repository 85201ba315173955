package io.holdfast.consensus.queue;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The limits of an acquire request, or of a member that waits for records.
 *
 * @param recordsMax most records to lease; 0 if the member only wants to know whether there are any
 * @param bytesMax approximate limit for the size of the records
 * @param leaseMs duration of the leases; 0 for the group's default
 * @param recordBytesMax if the next record is larger, the acquire fails: see {@link #neededBytes}. 0 for no limit
 * @param followingMax in a keyed group: most records that follow another one of their key
 * @param credit null if the member may not ask again
 */
public record AcquireTerms(
        int recordsMax,
        long bytesMax,
        long leaseMs,
        long recordBytesMax,
        int followingMax,
        @Nullable MemberCredit credit,
        MemberSelection selection) {

    private static final String RECORD_BYTES = "record_bytes";

    public AcquireTerms(int recordsMax, long bytesMax, long leaseMs) {
        this(recordsMax, bytesMax, leaseMs, 0);
    }

    public AcquireTerms(int recordsMax, long bytesMax, long leaseMs, long recordBytesMax) {
        this(recordsMax, bytesMax, leaseMs, recordBytesMax, 0, null, MemberSelection.ALL);
    }

    public AcquireTerms withCredit(@Nullable MemberCredit standing) {
        return new AcquireTerms(recordsMax, bytesMax, leaseMs, recordBytesMax, followingMax, standing, selection);
    }

    public AcquireTerms withSelection(MemberSelection wanted) {
        return new AcquireTerms(recordsMax, bytesMax, leaseMs, recordBytesMax, followingMax, credit, wanted);
    }

    /** How many records may be leased while they are appended. */
    int room() {
        return credit == null ? recordsMax : credit.records();
    }

    public AcquireTerms withRecordsMax(int max) {
        return new AcquireTerms(max, bytesMax, leaseMs, recordBytesMax, followingMax, credit, selection);
    }

    public AcquireTerms withFollowing(int max) {
        return new AcquireTerms(recordsMax, bytesMax, leaseMs, recordBytesMax, max, credit, selection);
    }

    /** The size of the record that has exceeded {@code recordBytesMax}; 0 if the acquire has failed for another reason. */
    public static long neededBytes(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal
                ? Long.parseLong(refusal.facts().getOrDefault(RECORD_BYTES, "0"))
                : 0;
    }

    /** The failure that {@link #neededBytes} understands. */
    public static Refusal needs(long recordBytes) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "try again: the next record needs more memory",
                Map.of(RECORD_BYTES, Long.toString(recordBytes)));
    }

    boolean allows(long recordBytes) {
        return recordBytesMax == 0 || recordBytes <= recordBytesMax;
    }
}
