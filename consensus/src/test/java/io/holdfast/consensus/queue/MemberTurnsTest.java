package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.ManualTimer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberTurnsTest {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final ManualTimer timer = new ManualTimer();
    private final AtomicInteger wakes = new AtomicInteger();
    private final MemberTurns turns = new MemberTurns(timer, wakes::incrementAndGet);

    private CompletableFuture<Void> await(String member, int room) {
        CompletableFuture<Void> wait = new CompletableFuture<>();
        turns.asks(member, room, DONE);
        turns.waits(member, wait);
        return wait;
    }

    private List<Integer> shares(int ready) {
        return Stream.of("a", "b", "c")
                .map(member -> turns.share(member, ready))
                .toList();
    }

    @Test
    void shouldDealABurstAsFarAsMembersHaveRoom() {
        await("a", 100);
        await("b", 2);
        await("c", 100);

        assertThat(shares(40)).containsExactly(19, 2, 19);
    }

    @Test
    void shouldPassSingleRecordsAround() {
        List.of("a", "b", "c").forEach(member -> await(member, 100));

        assertThat(shares(1)).containsExactly(1, 0, 0);
        turns.served("a", 1);
        assertThat(shares(1)).containsExactly(0, 1, 0);
    }

    @Test
    void shouldKeepAShareOnlyForAMoment() {
        await("a", 100).complete(null);
        await("b", 100);
        assertThat(turns.share("b", 1)).isZero();

        timer.advance(MemberTurns.ABSENCE_NANOS);

        assertThat(wakes).hasValue(1);
        assertThat(turns.share("b", 1)).isOne();
    }

    @Test
    void shouldKeepTheShareOfAWokenMemberWhileTheLeaderIsSlow() {
        CompletableFuture<Void> woken = await("a", 100);
        await("b", 100);
        turns.share("a", 40);
        woken.complete(null);

        timer.advance(MemberTurns.EXPECTED_NANOS - 1);
        assertThat(turns.share("b", 40)).isEqualTo(20);
        turns.asks("a", 100, new CompletableFuture<>());
        timer.advance(MemberTurns.EXPECTED_NANOS);
        assertThat(turns.share("b", 40)).isEqualTo(20);
    }

    @Test
    void shouldKeepNothingForMembersThatDoNotWait() {
        await("a", 100).cancel(false);
        turns.asks("b", 100, DONE);
        turns.asks("c", 100, DONE);

        assertThat(turns.share("c", 40)).isEqualTo(40);
    }
}
