package io.holdfast.protocols.mqtt.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainResult;
import io.holdfast.node.subject.router.SteppedTime;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ChangeSenderTest implements ChangeSender.Shards {
    private static final Refusal NO_LEADER = Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "no leader");

    private final SteppedTime time = new SteppedTime();
    private final List<List<String>> batches = new ArrayList<>();
    private CompletableFuture<List<RetainResult>> answer;
    private CompletableFuture<Integer> count = CompletableFuture.completedFuture(1);
    private boolean isDown;
    private final ChangeSender sender = new ChangeSender(this, time, time, 600, 1_000, MemoryShare.of(1_000));

    @Test
    void shouldRepeatABatchBeforeTheLaterChanges() {
        CompletableFuture<RetainResult> first = send("a");
        time.run();
        send("b");
        CompletableFuture<RetainResult> last = send("c");

        answer.completeExceptionally(NO_LEADER);
        time.pass(Duration.ofSeconds(1));
        assertThat(first).isNotDone();
        confirm();
        confirm();

        assertThat(batches).containsExactly(List.of("a"), List.of("a", "b"), List.of("c"));
        assertThat(List.of(first, last)).allMatch(result -> result.getNow(null) == RetainResult.RETAIN_RESULT_CHANGED);
    }

    @Test
    void shouldBoundTheMemoryAndTheTimeOfWaitingChanges() {
        isDown = true;
        List<CompletableFuture<RetainResult>> results = List.of(send("a"), send("b"), send("c"), send("d"));
        assertThat(send("e")).isCompletedExceptionally();
        time.pass(ChangeSender.PATIENCE.minusSeconds(1));
        assertThat(results).noneMatch(CompletableFuture::isDone);

        time.pass(Duration.ofSeconds(2));

        assertThat(results).allMatch(CompletableFuture::isCompletedExceptionally);
        isDown = false;
        CompletableFuture<RetainResult> later = send("f");
        time.run();
        confirm();
        assertThat(later).isCompleted();
    }

    @Test
    void shouldSpreadEarlyChangesInOrderAndLetNoShardWaitForAnother() {
        count = new CompletableFuture<>();
        CompletableFuture<RetainResult> stuck = send("b");
        time.run();
        CompletableFuture<RetainResult> other = send("a");
        send("c");

        count.complete(2);
        time.run();
        confirm();

        assertThat(batches).containsExactly(List.of("b", "c"), List.of("a"));
        assertThat(stuck).isNotDone();
        assertThat(other).isCompleted();
    }

    private CompletableFuture<RetainResult> send(String subject) {
        return sender.send(RetainChange.newBuilder().setSubject(subject).build());
    }

    @Override
    public CompletableFuture<Integer> count() {
        return count;
    }

    @Override
    public CompletableFuture<List<RetainResult>> write(int shard, List<RetainChange> changes) {
        if (isDown) {
            throw NO_LEADER;
        }
        assertThat(changes).allMatch(one -> RetainedShards.shardOf(one.getSubject(), count.join()) == shard);
        batches.add(changes.stream().map(RetainChange::getSubject).toList());
        answer = new CompletableFuture<>();
        return answer;
    }

    private void confirm() {
        answer.complete(
                Collections.nCopies(batches.get(batches.size() - 1).size(), RetainResult.RETAIN_RESULT_CHANGED));
        time.run();
    }
}
