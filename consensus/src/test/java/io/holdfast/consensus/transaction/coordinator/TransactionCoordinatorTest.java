package io.holdfast.consensus.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.v1.TransactionRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionCoordinatorTest {
    private static final long TIMEOUT_MS = 10_000;

    private final LossyNetwork network = new LossyNetwork(1);
    private final List<Long> endedAtMs = new ArrayList<>();
    private final SimulatedShard shard = new SimulatedShard(network, (end, participants) -> {
        endedAtMs.add(network.nowMs());
        return CompletableFuture.completedFuture(participants);
    });

    @ParameterizedTest
    @CsvSource({"vanishes, 0, 10000", "vanishes, 3600000, 10000", "abandoned, 0, 0"})
    void shouldAbortWhenAbandonedOrAtTheTimeoutAlsoAfterAClockWasAhead(String id, long aheadMs, long dueMs) {
        network.heal();
        shard.earliestMs = aheadMs;
        TransactionOpen terms = TransactionOpen.newBuilder()
                .setTimeoutMs(TIMEOUT_MS)
                .setIdsMax(1)
                .build();
        TransactionEnlist enlist = TransactionEnlist.newBuilder()
                .addParticipants(Participant.getDefaultInstance())
                .build();
        shard.coordinator()
                .open(TransactionRef.newBuilder().setId(id).build(), terms)
                .thenCompose(opened -> shard.coordinator().enlist(opened.next(), enlist, 1));

        while (network.nowMs() < 2 * TIMEOUT_MS) {
            network.step();
        }

        assertThat(endedAtMs).hasSize(1);
        assertThat(endedAtMs.get(0)).isBetween(dueMs, dueMs + 500);
    }

    @Test
    void shouldLetATransactionWaitWhileTooManyAreActive() {
        network.heal();
        TransactionCoordinator coordinator = shard.coordinator();
        TransactionOpen terms = TransactionOpen.newBuilder()
                .setTimeoutMs(TIMEOUT_MS)
                .setIdsMax(2)
                .setIdleMs(TIMEOUT_MS)
                .build();
        TransactionRef first = await(
                        coordinator.open(TransactionRef.newBuilder().setId("a").build(), terms))
                .next();
        TransactionRef second = await(
                        coordinator.open(TransactionRef.newBuilder().setId("b").build(), terms))
                .next();
        TransactionEnlist.Builder enlist =
                TransactionEnlist.newBuilder().addParticipants(Participant.getDefaultInstance());
        await(coordinator.enlist(first, enlist.build(), 1));

        assertThatThrownBy(() -> await(coordinator.enlist(second, enlist.build(), 1)))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.isTemporary()).isTrue());
        await(coordinator.enlist(first, enlist.addConsumerGroups("g").build(), 1));
    }

    @ParameterizedTest
    @CsvSource({"5000, 0", "500, 1"})
    void shouldCommitNothingDuringAPauseOrReportIt(long limitMs, int commits) {
        network.heal();
        TransactionCoordinator coordinator = shard.coordinator();
        TransactionOpen terms = TransactionOpen.newBuilder()
                .setTimeoutMs(TIMEOUT_MS)
                .setIdsMax(1)
                .build();
        TransactionEnlist enlist = TransactionEnlist.newBuilder()
                .addParticipants(Participant.getDefaultInstance())
                .build();
        TransactionRef caller = await(coordinator.open(
                        TransactionRef.newBuilder().setId("waits").build(), terms))
                .next();
        await(coordinator.enlist(caller, enlist, 1));
        long before = await(coordinator.pauseCommits(1, Duration.ofMillis(limitMs)));

        CompletableFuture<?> commit = coordinator.end(caller, true);
        while (network.nowMs() < 3000) {
            network.step();
        }

        assertThat(endedAtMs).hasSize(commits);
        assertThat(await(coordinator.resumeCommits(1))).isEqualTo(before + commits);
        await(commit);
        assertThat(endedAtMs).hasSize(1);
    }

    private <T> T await(CompletableFuture<T> result) {
        while (!result.isDone() && network.nowMs() < TIMEOUT_MS) {
            network.step();
        }
        assertThat(result).isCompleted();
        return result.join();
    }
}
