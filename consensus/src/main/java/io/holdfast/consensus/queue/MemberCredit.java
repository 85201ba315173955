package io.holdfast.consensus.queue;

import io.holdfast.internal.v1.LeaseSettlement;
import java.util.List;
import java.util.function.Consumer;

/**
 * The room of a member that asks again as soon as it has an answer. See {@link StandingCredit}.
 *
 * @param records how many records of the partition the member can hold, including those of the answer
 * @param releaseAtLeader gets the releases of uncollected leases if this replica stops leading. It must not block
 */
public record MemberCredit(int records, Consumer<List<LeaseSettlement>> releaseAtLeader) {
    /** For a member that lists its leases for each new leader, which releases the others. */
    public static MemberCredit reconciled(int records) {
        return new MemberCredit(records, releases -> {});
    }
}
