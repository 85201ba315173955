package io.holdfast.node.schema;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Principal;
import io.holdfast.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Limits the memory of the table. Its last part is a reserve, of which each user gets little, so that one user cannot stop the others.
 * The counts are not stored: a new leader gives each user a part of what is left then. For the thread of {@link SchemaWriter}.
 */
final class SchemaQuota {
    /** The reserve is one of so many parts of the limit. */
    private static final int RESERVE_PARTS = 8;

    /** A user gets one of so many parts of what is left of the reserve. */
    private static final int USER_PARTS = 16;

    private final long bytesMax;
    private final long reserveBytes;
    private final Predicate<Principal> mayFill;
    private final Map<Principal, Long> takenBytes = new HashMap<>();

    /** @param mayFill whether a user may take the whole reserve */
    SchemaQuota(long bytesMax, Predicate<Principal> mayFill) {
        this.bytesMax = bytesMax;
        this.reserveBytes = bytesMax / RESERVE_PARTS;
        this.mayFill = mayFill;
    }

    /** Refuses unless the user may add so many bytes to a table of this size. */
    void check(Principal user, long tableBytes, long growth) {
        long left = bytesMax - tableBytes - growth;
        if (growth <= 0 || left >= reserveBytes) {
            return;
        }
        if (left < 0) {
            throw full("has reached its " + bytesMax + " bytes of memory");
        }
        if (takenBytes.getOrDefault(user, 0L) + growth > left / USER_PARTS && !mayFill.test(user)) {
            throw full("keeps the rest of its " + bytesMax + " bytes of memory for other users");
        }
    }

    /** Call it when the change is stored, with the arguments of {@link #check}. */
    void count(Principal user, long tableBytes, long growth) {
        if (bytesMax - tableBytes - growth >= reserveBytes) {
            takenBytes.clear();
        } else {
            takenBytes.merge(user, growth, Long::sum);
        }
    }

    private static Refusal full(String why) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                "delete schemas permanently, or give the nodes a larger heap: the schema registry " + why);
    }
}
