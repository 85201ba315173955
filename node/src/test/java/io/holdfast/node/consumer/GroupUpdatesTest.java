package io.holdfast.node.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.UpdateInShardRequest;
import io.holdfast.internal.v1.UpdateInShardResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupUpdatesTest {
    private static final GroupOffsets.Place PLACE = new GroupOffsets.Place(1, 0);

    private final List<List<Long>> sent = new ArrayList<>();
    private final Queue<CompletableFuture<UpdateInShardResponse>> answers = new ArrayDeque<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final GroupUpdates updates = new GroupUpdates(this::send, tasks::add, (task, nanos) -> timers.add(task));

    private CompletableFuture<UpdateInShardResponse> send(UpdateInShardRequest update) {
        sent.add(update.getOffsetsList().stream().map(OffsetRow::getOffset).toList());
        CompletableFuture<UpdateInShardResponse> answer = new CompletableFuture<>();
        answers.add(answer);
        return answer;
    }

    @Test
    void shouldSendOnlyTheLastOffsetAfterAWhile() {
        updates.commitLater("g", PLACE, 9);
        updates.commitLater("g", PLACE, 4);
        assertThat(tasks).isEmpty();

        timers.remove().run();
        tasks.remove().run();

        assertThat(sent).containsExactly(List.of(4L));
        assertThat(timers).isEmpty();
        assertThat(updates.flush("g")).as("the offset is still on its way").isNotDone();
    }

    @Test
    void shouldSendOneUpdateAtATimeAndContinueAfterAFailure() {
        updates.commitLater("g", PLACE, 1);
        CompletableFuture<?> first = updates.flush("g");
        tasks.remove().run();
        updates.commitLater("g", PLACE, 2);
        CompletableFuture<?> unlock =
                updates.send(UpdateInShardRequest.newBuilder().setName("g"), () -> {});
        assertThat(tasks).isEmpty();

        answers.remove().completeExceptionally(new IllegalStateException());
        tasks.remove().run();
        answers.remove().complete(UpdateInShardResponse.getDefaultInstance());

        assertThat(sent).containsExactly(List.of(1L), List.of(2L));
        assertThat(first).isCompletedExceptionally();
        assertThat(unlock).isCompleted();
        assertThat(updates.flush("g")).isCompleted();
    }
}
