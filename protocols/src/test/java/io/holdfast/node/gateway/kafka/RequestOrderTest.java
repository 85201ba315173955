package io.holdfast.node.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestOrderTest {
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final RequestOrder order = new RequestOrder(Runnable::run, closed);
    private final List<KafkaApi> begun = new ArrayList<>();

    /** Returns the future of the response. */
    private CompletableFuture<Void> arrive(KafkaApi api) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        order.begin(api, answered, new CompletableFuture<>(), () -> begun.add(api));
        return answered;
    }

    @Test
    void shouldChangeTheGroupInOrderAfterAllEarlierCommits() {
        CompletableFuture<Void> first = arrive(KafkaApi.OFFSET_COMMIT);
        CompletableFuture<Void> second = arrive(KafkaApi.OFFSET_COMMIT);
        arrive(KafkaApi.JOIN_GROUP);
        arrive(KafkaApi.LEAVE_GROUP);
        second.complete(null);
        assertThat(begun).containsExactly(KafkaApi.OFFSET_COMMIT, KafkaApi.OFFSET_COMMIT);
        begun.clear();

        first.completeExceptionally(new IllegalStateException("the commit has failed"));

        assertThat(begun).containsExactly(KafkaApi.JOIN_GROUP, KafkaApi.LEAVE_GROUP);
    }

    /** Otherwise the member would keep its partitions until its session ends. */
    @Test
    void shouldLeaveTheGroupAfterTheConnectionHasClosed() {
        CompletableFuture<Void> commit = arrive(KafkaApi.OFFSET_COMMIT);
        arrive(KafkaApi.LEAVE_GROUP);
        closed.complete(null);

        commit.complete(null);

        assertThat(begun).containsExactly(KafkaApi.OFFSET_COMMIT, KafkaApi.LEAVE_GROUP);
    }
}
