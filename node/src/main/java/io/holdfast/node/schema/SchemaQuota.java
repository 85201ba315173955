package io.holdfast.node.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Principal;
import io.holdfast.v1.ErrorReason;
import java.util.function.Predicate;

/**
 * Limits the memory of the table. A user can take as much as stays free for the others. Each row names its user.
 * For the thread of {@link SchemaWriter}.
 */
final class SchemaQuota {
    private final long bytesMax;
    private final Predicate<Principal> mayFill;

    /** @param mayFill whether a user may take all memory */
    SchemaQuota(long bytesMax, Predicate<Principal> mayFill) {
        this.bytesMax = bytesMax;
        this.mayFill = mayFill;
    }

    /** What a new row of the user gets as its user. */
    static long hash(Principal user) {
        return Hashing.sha256().hashString(user.toString(), UTF_8).asLong();
    }

    /** Refuses unless the user may add so many bytes. */
    void check(Principal user, SchemaTable table, long growth) {
        if (growth <= 0) {
            return;
        }
        long left = bytesMax - table.heapBytes() - growth;
        if (left < 0) {
            throw full("has reached its " + bytesMax + " bytes of memory");
        }
        long taken = table.heapBytesOf(hash(user));
        if (taken + growth > left && !mayFill.test(user)) {
            throw full("keeps its last " + left + " bytes of memory for other users, and you have " + taken);
        }
    }

    private static Refusal full(String why) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                "delete schemas permanently, or give the nodes a larger heap: the schema registry " + why);
    }
}
