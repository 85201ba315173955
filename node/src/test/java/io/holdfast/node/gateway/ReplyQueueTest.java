package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplyQueueTest {
    private final List<CompletableFuture<?>> pauses = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final ReplyQueue replies = new ReplyQueue(Runnable::run, pauses::add, 10);

    @Test
    void shouldReplyInOrderAlsoAfterFailure() {
        CompletableFuture<Void> first = add("first", 1);
        add("second", 1).complete(null);
        assertThat(sent).isEmpty();

        first.completeExceptionally(new IllegalStateException());

        assertThat(sent).containsExactly("first", "second");
    }

    @Test
    void shouldFinishReplyBeforeOneThatItAdds() {
        replies.add(CompletableFuture.completedFuture(null), 1, () -> {
            add("inner", 1).complete(null);
            sent.add("outer");
        });

        assertThat(sent).containsExactly("outer", "inner");
    }

    @Test
    void shouldPauseUntilHalfOfTheWeightIsLeft() {
        CompletableFuture<Void> first = add("first", 4);
        CompletableFuture<Void> second = add("second", 1);
        assertThat(pauses).isEmpty();

        add("third", 5);
        first.complete(null);
        assertThat(pauses.get(0)).isNotDone();

        second.complete(null);
        assertThat(pauses.get(0)).isDone();
    }

    @Test
    void shouldNotSendDiscardedReplies() {
        CompletableFuture<Void> work = add("first", 1);

        replies.discard();
        work.complete(null);

        assertThat(sent).isEmpty();
    }

    private CompletableFuture<Void> add(String reply, int weight) {
        CompletableFuture<Void> work = new CompletableFuture<>();
        replies.add(work, weight, () -> sent.add(reply));
        return work;
    }
}
