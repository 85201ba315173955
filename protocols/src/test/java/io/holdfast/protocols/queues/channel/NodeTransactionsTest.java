package io.holdfast.protocols.queues.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.AbortTransactionResponse;
import io.holdfast.v1.CommitTransactionResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OpenTransactionalIdResponse;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeTransactionsTest {
    private static final String OPEN = "OpenTransactionalId";
    private static final String COMMIT = "CommitTransaction";
    private static final String ABORT = "AbortTransaction";
    private static final CompletableFuture<Void> WRITTEN = CompletableFuture.completedFuture(null);

    private final List<String> calls = new ArrayList<>();
    private final Queue<ErrorReason> failuresOfCommits = new ArrayDeque<>();
    private boolean isAbortRefused;
    private final NodeTransactions transactions = new NodeTransactions(
            new NodeContext(
                    ConfigSource.loadForDevelopment(Map.of(), List.of()),
                    new ClusterState("cluster", 1),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    Runnable::run,
                    Runnable::run,
                    null,
                    TestMemory.ofDefaultNode(),
                    null),
            new Coordinator(),
            (task, delayNanos) -> task.run());

    private final class Coordinator implements ApiCalls {
        @Override
        @SuppressWarnings("unchecked")
        public <Q, R> CompletableFuture<R> call(RequestContext context, MethodDescriptor<Q, R> method, Q request) {
            String name = method.getBareMethodName();
            calls.add(name);
            if (name.equals(COMMIT) && !failuresOfCommits.isEmpty()) {
                return CompletableFuture.failedFuture(Refusal.of(failuresOfCommits.remove(), "no"));
            }
            if (name.equals(ABORT) && isAbortRefused) {
                return CompletableFuture.failedFuture(Refusal.of(ErrorReason.ERROR_REASON_PRODUCER_FENCED, "no"));
            }
            Object response = switch (name) {
                case OPEN -> OpenTransactionalIdResponse.getDefaultInstance();
                case COMMIT -> CommitTransactionResponse.getDefaultInstance();
                default -> AbortTransactionResponse.getDefaultInstance();
            };
            return CompletableFuture.completedFuture((R) response);
        }
    }

    private static Refusal refusal(CompletableFuture<Void> result) {
        return result.handle((ok, failure) -> Errors.refusal(failure)).getNow(null);
    }

    @Test
    void shouldRepeatACommitAndOpenTheIdAgainAfterOneHasFailed() {
        failuresOfCommits.addAll(
                List.of(ErrorReason.ERROR_REASON_NOT_LEADER, ErrorReason.ERROR_REASON_PRODUCER_FENCED));

        assertThat(transactions.run(transaction -> WRITTEN)).isCompletedExceptionally();
        assertThat(transactions.run(transaction -> WRITTEN)).isCompleted();

        assertThat(calls).containsExactly(OPEN, COMMIT, COMMIT, OPEN, COMMIT);
    }

    @Test
    void shouldAbortAfterACommitHasFailedUnexpectedly() {
        failuresOfCommits.add(ErrorReason.ERROR_REASON_INTERNAL);

        CompletableFuture<Void> result = transactions.run(transaction -> WRITTEN);

        assertThat(calls).containsExactly(OPEN, COMMIT, ABORT);
        assertThat(refusal(result).outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(refusal(result).message()).contains("rolled back");
    }

    @Test
    void shouldNotCallSuchACommitRolledBackIfItsAbortFails() {
        failuresOfCommits.add(ErrorReason.ERROR_REASON_INTERNAL);
        isAbortRefused = true;

        assertThat(refusal(transactions.run(transaction -> WRITTEN)).outcome())
                .isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldSayThatNothingIsAppliedAfterAWriteWithAnUnknownOutcome() {
        CompletableFuture<Void> result = transactions.run(transaction -> {
            throw Refusal.replacedMeanwhile();
        });

        assertThat(refusal(result).outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(calls).containsExactly(OPEN, ABORT);
    }

    @Test
    void shouldFinishRunningTransactionsAndRefuseNewOnesWhileTheNodeStops() {
        CompletableFuture<Void> writes = new CompletableFuture<>();
        CompletableFuture<Void> running = transactions.run(transaction -> writes);

        CompletableFuture<Void> drained = transactions.drain();

        assertThat(refusal(transactions.run(transaction -> WRITTEN)).reason())
                .isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE);
        assertThat(drained).isNotDone();
        writes.complete(null);
        assertThat(running).isCompleted();
        assertThat(drained).isCompleted();
    }
}
