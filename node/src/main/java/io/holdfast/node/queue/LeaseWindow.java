package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import io.holdfast.v1.Credit;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PollResponse;

/**
 * The records that the client of a Receive call holds. Each gives its credit back when it is settled or its lease ends. The call guards it.
 * Times are those of {@link System#nanoTime}.
 */
final class LeaseWindow {
    static final int RECORDS_MAX = 100_000;

    private final ByteString mark;

    private final ClientLeases leases;

    /** @param mark see {@link WindowNotices} */
    LeaseWindow(ByteString mark, Credit size, ReceiveCredit credit, ClientLeases leases) {
        this.mark = mark;
        this.leases = leases;
        int records = size.getRecords() <= 0 ? RECORDS_MAX : Math.min(size.getRecords(), RECORDS_MAX);
        credit.add(size.toBuilder().setRecords(records).build());
        leases.onEnded(credit::returned);
    }

    /** Counts the records, and returns them with the tokens that the client gets. */
    PollResponse hold(PollResponse leased) {
        leases.add(leased, mark);
        PollResponse.Builder response = leased.toBuilder().clearDeliveries();
        for (Delivery delivery : leased.getDeliveriesList()) {
            response.addDeliveries(delivery.toBuilder().setLeaseToken(mark.concat(delivery.getLeaseToken())));
        }
        return response.build();
    }
}
