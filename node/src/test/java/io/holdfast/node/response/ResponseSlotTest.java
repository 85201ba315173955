package io.holdfast.node.response;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.subject.router.SteppedTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ResponseSlotTest {
    private static final int MIB = 1 << 20;

    private final MemoryShare share = MemoryShare.of(32 * MIB);
    private final SteppedTime time = new SteppedTime();
    private final ResponseBudget budget = new ResponseBudget(share, time, time);
    private final ResponseSlot slot = new ResponseSlot(budget.recipient(() -> "ann"), 1);

    private static CompletableFuture<Long> read(ReadAllowance allowance, long recordBytes) {
        return allowance.read(MIB, ReadAllowance.WAIT_NANOS_UNLIMITED, new CompletableFuture<>(), grant -> {
            grant.need(recordBytes);
            grant.keep(recordBytes, 0);
            return CompletableFuture.completedFuture(recordBytes);
        });
    }

    private Reservation fillLargestClass() {
        return budget.recipient(() -> "bob").count(16 * MIB);
    }

    @Test
    void shouldHoldNothingWhileALargeRecordWaits() {
        Reservation other = fillLargestClass();

        CompletableFuture<Long> read = read(slot, 8 * MIB);
        assertThat(read).isNotDone();
        assertThat(share.used()).isEqualTo(other.bytes());

        other.close();
        time.run();
        assertThat(read).isCompletedWithValue(share.used());
    }

    @Test
    void shouldKeepTheMemoryOfTheLargestReadOfACall() {
        read(slot, 100);
        read(slot, MIB);
        read(slot, 100);

        assertThat(share.used()).isEqualTo(MIB);
    }

    @Test
    void shouldPassTheMemoryOfAReadToTheTransport() {
        List<Reservation> sent = new ArrayList<>();
        try (ReadAllowance next = slot.forNextResponse()) {
            read(next, 100);
            assertThat(slot.take(10)).as("a heartbeat in between").isNull();
            next.send(() -> sent.add(slot.take(150)));
        }
        slot.close();
        assertThat(share.used()).isEqualTo(150);

        sent.forEach(Reservation::close);
        assertThat(share.used()).isZero();
    }

    @Test
    void shouldFreeAllAndStopWaitingWhenTheCallEnds() {
        Reservation other = fillLargestClass();
        read(slot.forNextResponse(), 1000);
        CompletableFuture<Long> waiting = read(slot.forNextResponse(), 8 * MIB);

        slot.close();
        other.close();
        time.run();

        assertThat(waiting).isCompletedExceptionally();
        assertThat(share.used()).isZero();
    }

    @Test
    void shouldGiveACallAsMuchAsItsClientHasReadWhileMemoryIsShort() {
        for (int bytes : new int[] {ResponseBudget.SMALL_BYTES, MIB / 2, MIB, 7 * MIB}) {
            for (int held = 0; held <= 4 * MIB; held += bytes) {
                budget.recipient(() -> "bob").count(bytes);
            }
        }
        ResponseRecipient client = budget.recipient(() -> "ann");
        ResponseSlot call = new ResponseSlot(client, 1);
        assertThat(granted(call)).isEqualTo(ResponseBudget.GRANT_BYTES_MIN);

        client.hasRead(MIB, 0);
        assertThat(granted(call)).isEqualTo(ResponseBudget.SMALL_BYTES);
        assertThat(granted(call.forNextResponse())).as("for a stream").isEqualTo(ResponseBudget.GRANT_BYTES_MIN);

        client.readsSlowly(0);
        assertThat(granted(call)).isEqualTo(ResponseBudget.GRANT_BYTES_MIN);
    }

    private static long granted(ReadAllowance allowance) {
        return allowance
                .read(MIB, 0, new CompletableFuture<>(), grant -> CompletableFuture.completedFuture(grant.bytes()))
                .getNow(0L);
    }

    @Test
    void shouldFitOnlySmallListsWhileMemoryIsShort() {
        fillLargestClass();

        assertThat(slot.tryFit(8 * MIB)).isFalse();
        assertThat(slot.tryFit(1000)).isTrue();
    }
}
