package io.holdfast.consensus.queue;

import com.google.common.math.LongMath;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import java.nio.charset.StandardCharsets;

/**
 * Which records have expired for a group at one moment. A record has the time to live that its producer sets in a header, or that of the
 * group if it is shorter. Immutable.
 *
 * @param wallMs the leader's wall clock, which also sets append times
 * @param sparedFromMs records that were appended at this time or later do not expire yet; see {@link MemberDemand}
 */
record TimeToLive(BacklogPolicy policy, long wallMs, long sparedFromMs) {
    static final long NEVER = Long.MAX_VALUE;

    boolean isOver(RecordCache.Found found) {
        return policy.expiresEagerly()
                ? endMs(found, policy.ttlMs()) <= wallMs && found.appendMs() < sparedFromMs
                : isOver(found, wallMs);
    }

    /** Whether the record's own time to live is over. */
    static boolean isOver(RecordCache.Found found, long wallMs) {
        return endMs(found, BacklogPolicy.UNLIMITED) < wallMs;
    }

    static boolean isSet(RecordCache.Found found) {
        return found.record().headers().stream()
                .anyMatch(header -> header.name().equals(HeaderNames.TTL_MS));
    }

    /** When the record expires, or {@link #NEVER}. */
    static long endMs(RecordCache.Found found, long groupTtlMs) {
        long ttlMs = Math.min(ownMs(found), groupTtlMs);
        return ttlMs == BacklogPolicy.UNLIMITED ? NEVER : LongMath.saturatedAdd(found.appendMs(), ttlMs);
    }

    private static long ownMs(RecordCache.Found found) {
        for (RecordHeader header : found.record().headers()) {
            byte[] value = header.value();
            if (header.name().equals(HeaderNames.TTL_MS) && value != null) {
                try {
                    long ttlMs = Long.parseLong(new String(value, StandardCharsets.US_ASCII));
                    return ttlMs >= 0 ? ttlMs : BacklogPolicy.UNLIMITED;
                } catch (NumberFormatException e) {
                    return BacklogPolicy.UNLIMITED; // an invalid value means no time to live
                }
            }
        }
        return BacklogPolicy.UNLIMITED;
    }
}
