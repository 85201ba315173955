package io.holdfast.node.gateway.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.junit.jupiter.api.Test;

class FindCoordinatorResponsesTest {
    @Test
    void shouldLookUpFewKeysAtATimeAndAnswerAll() {
        List<String> keys = IntStream.range(0, 100_000).mapToObj(i -> "id-" + i).toList();
        Deque<CompletableFuture<Coordinator>> running = new ArrayDeque<>();

        CompletableFuture<FindCoordinatorResponseData> response = FindCoordinatorResponses.answer(
                new FindCoordinatorRequestData().setCoordinatorKeys(keys), (short) 4, key -> {
                    running.add(new CompletableFuture<>());
                    return running.getLast();
                });
        int most = 0;
        while (!running.isEmpty()) {
            most = Math.max(most, running.size());
            running.remove().complete(new Coordinator());
        }

        assertThat(most).isEqualTo(FindCoordinatorResponses.SEARCHES_MAX);
        assertThat(response).isCompleted();
        assertThat(response.join().coordinators().stream().map(Coordinator::key).toList())
                .isEqualTo(keys);
    }
}
