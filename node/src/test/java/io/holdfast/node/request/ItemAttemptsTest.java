package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.metadata.RetryWindow;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ItemAttemptsTest {
    private static final ItemError STORED = ItemError.getDefaultInstance();
    private static final ItemError NOT_LEADER =
            Errors.item(Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, ""));
    private static final ItemError UNKNOWN = Errors.item(Refusal.replacedMeanwhile());
    private static final ItemError LOST = Errors.item(Refusal.of(ErrorReason.ERROR_REASON_LEASE_LOST, "lost"));

    private final List<List<String>> sent = new ArrayList<>();

    private List<ItemError> run(long seconds, List<List<ItemError>> answers, String... items) {
        return new ItemAttempts<String, ItemError>(
                        some -> {
                            sent.add(some);
                            return CompletableFuture.completedFuture(answers.get(sent.size() - 1));
                        },
                        Function.identity(),
                        new RetryWindow(
                                System.nanoTime() - TimeUnit.SECONDS.toNanos(200),
                                System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds)),
                        (task, delay) -> task.run())
                .run(List.of(items))
                .join();
    }

    @Test
    void shouldSendAgainOnlyWhatCertainlyWasNotStored() {
        List<ItemError> answers = run(
                60,
                List.of(
                        List.of(STORED, NOT_LEADER, UNKNOWN, NOT_LEADER, LOST),
                        List.of(NOT_LEADER, STORED),
                        List.of(UNKNOWN)),
                "a",
                "b",
                "c",
                "d",
                "e");

        assertThat(sent).containsExactly(List.of("a", "b", "c", "d", "e"), List.of("b", "d"), List.of("b"));
        assertThat(answers).containsExactly(STORED, UNKNOWN, UNKNOWN, STORED, LOST);
    }

    @Test
    void shouldLeaveTimeForTheRefusalToReachTheCaller() {
        assertThat(run(20, List.of(List.of(NOT_LEADER)), "a")).containsExactly(NOT_LEADER);
    }

    @Test
    void shouldAnswerWhatItHasWhenTimeIsUp() {
        assertThat(run(0, List.of(List.of(STORED, NOT_LEADER)), "a", "b")).containsExactly(STORED, NOT_LEADER);
        assertThat(sent).hasSize(1);
    }
}
