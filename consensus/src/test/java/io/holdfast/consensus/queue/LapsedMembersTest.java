package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that hangs but still asks for records must not win the same record again and again. */
class LapsedMembersTest {
    private final TestQueues queues = new TestQueues();

    @BeforeEach
    void leaseToAMemberThatHangs() {
        queues.partition.append("");
        assertThat(queues.acquire("hangs", 1).join()).hasSize(1);
    }

    @Test
    void shouldWakeAnotherMemberFirst() {
        CompletableFuture<?> hangs = await("hangs");
        CompletableFuture<?> works = await("works");

        pass(queues.leaseMs);
        queues.coordinator.wake();
        assertThat(works).isDone();
        assertThat(hangs).isNotDone();

        queues.timer.advance(LapsedMembers.HEAD_START_NANOS);
        assertThat(hangs).as("the other member has not taken the record").isDone();
    }

    @Test
    void shouldNotLetTwoMembersThatHangTakeTurns() {
        pass(queues.leaseMs);
        assertThat(queues.acquire("hangs too", 1).join()).hasSize(1);
        List<CompletableFuture<?>> waits = List.of(await("hangs"), await("hangs too"), await("works"));

        pass(queues.leaseMs);

        assertThat(waits).map(CompletableFuture::isDone).containsExactly(false, false, true);
    }

    @Test
    void shouldWakeTheOnlyMemberAtOnce() {
        CompletableFuture<?> hangs = await("hangs");

        pass(queues.leaseMs);

        assertThat(hangs).isDone();
    }

    private CompletableFuture<?> await(String member) {
        return queues.coordinator.whenReady(TestQueues.GROUP, member, new AcquireTerms(0, 0, 0));
    }

    private void pass(long ms) {
        queues.partition.passMs(ms);
        queues.coordinator.tick();
    }
}
