package io.holdfast.node.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.v1.Credit;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaseWindowTest {
    private static final long SECOND = 1_000_000_000L;

    private final ReceiveCredit credit = new ReceiveCredit();
    private final AtomicLong nanos = new AtomicLong();
    private final ClientLeases leases = new ClientLeases(MemoryShare.of(0), nanos::get);

    @Test
    void shouldFreeAPlaceOnceForEachRecord() {
        LeaseWindow window = window(2, 0);
        Settlement accept = hold(window, "a").setOutcome(Outcome.OUTCOME_ACCEPT).build();
        hold(window, "b");
        assertThat(free()).isZero();

        settle(accept, 0);
        settle(accept, 0);
        assertThat(free()).isEqualTo(1);

        dropExpiredAt(10 * SECOND);
        assertThat(free()).isEqualTo(2);
    }

    @Test
    void shouldKeepARecordUntilItsExtendedLeaseEnds() {
        LeaseWindow window = window(1, 0);

        settle(
                hold(window, "a")
                        .setOutcome(Outcome.OUTCOME_EXTEND)
                        .setDelay(Durations.fromSeconds(30))
                        .build(),
                5 * SECOND);

        dropExpiredAt(34 * SECOND);
        assertThat(free()).isZero();
        dropExpiredAt(35 * SECOND);
        assertThat(free()).isEqualTo(1);
    }

    @Test
    void shouldCloseAfterARecordThatExceedsItsBytes() {
        LeaseWindow window = window(0, 3);
        Settlement retry = hold(window, "a").setOutcome(Outcome.OUTCOME_RETRY).build();
        assertThat(credit.isSpent()).isTrue();

        settle(retry, 0);

        assertThat(credit.next(PollRequest.getDefaultInstance()).getBytesMax()).isEqualTo(3);
    }

    @Test
    void shouldEndEachLeaseOfACumulativeAccept() {
        List<Integer> ended = new ArrayList<>();
        leases.onEnded(ended::add);
        PollResponse.Builder leased = PollResponse.newBuilder();
        for (int offset = 0; offset < 4; offset++) {
            leased.addDeliveriesBuilder()
                    .setLease(Durations.fromSeconds(10))
                    .getRecordBuilder()
                    .setOffset(offset);
        }
        leases.add(leased.build(), null);

        settle(
                Settlement.newBuilder()
                        .setOutcome(Outcome.OUTCOME_ACCEPT)
                        .setOffset(2)
                        .setCumulative(true)
                        .build(),
                0);

        assertThat(ended).hasSize(3);
        assertThat(leases.count()).isEqualTo(1);
    }

    private LeaseWindow window(int records, long bytes) {
        return new LeaseWindow(
                ByteString.copyFromUtf8("mark"),
                Credit.newBuilder().setRecords(records).setBytes(bytes).build(),
                credit,
                leases);
    }

    /** Sends a record at the time 0, with a lease of 10 s. */
    private Settlement.Builder hold(LeaseWindow window, String token) {
        PollResponse leased = PollResponse.newBuilder()
                .addDeliveries(Delivery.newBuilder()
                        .setLeaseToken(ByteString.copyFromUtf8(token))
                        .setLease(Durations.fromSeconds(10)))
                .build();
        credit.sent(leased.getDeliveriesList());
        return Settlement.newBuilder()
                .setLeaseToken(window.hold(leased).getDeliveries(0).getLeaseToken());
    }

    private int free() {
        return credit.next(PollRequest.getDefaultInstance()).getRecordsMax();
    }

    private void settle(Settlement settlement, long at) {
        nanos.set(at);
        leases.settled(List.of(settlement), Durations.ZERO);
    }

    private void dropExpiredAt(long at) {
        nanos.set(at);
        leases.dropExpired();
    }
}
