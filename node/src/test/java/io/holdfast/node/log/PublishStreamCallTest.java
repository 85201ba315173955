package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.holdfast.node.request.FakeClient;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishBatchesResponse;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.WriteOutcome;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PublishStreamCallTest {
    private final FakeClient<PublishBatchesResponse> client = new FakeClient<>();
    private final List<CompletableFuture<PublishStreamResponse>> results = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Runnable> pool = new ArrayList<>();
    private final Counter openStreams = new Counter();
    private final PublishStreamCall<PublishBatchesRequest, PublishBatchesResponse> call = new PublishStreamCall<>(
            PublishMessages.SEVERAL,
            client,
            this::store,
            batches -> batches.size() == 1,
            pool::add,
            (task, nanos) -> timers.add(task),
            openStreams);

    @Test
    void shouldKeepTheOrderWhenARequestLeavesTheEventLoop() {
        DefaultEventExecutor loop = new DefaultEventExecutor();
        loop.submit(() -> {
                    publish(1);
                    publish(2); // could block
                    publish(1);
                    call.halfClose();
                })
                .syncUninterruptibly();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);

        complete(0);
        assertThat(results).hasSize(1);
        assertThat(client.ended).isEmpty();

        pool.remove(0).run();
        IntStream.of(1, 2, 3).forEach(this::complete);
        assertThat(responses()).map(List::size).containsExactly(1, 2, 1);
        assertThat(client.ended).containsExactly("completed");
    }

    @Test
    void shouldAnswerTheBatchesOfARequestTogether() {
        publish(3);

        IntStream.of(1, 0, 2).forEach(this::complete);

        assertThat(responses()).containsExactly(List.of(1L, 0L, 2L));
    }

    @Test
    void shouldNotHoldBackResultsForAPartitionThatIsStuck() {
        publish(3);
        call.halfClose();

        IntStream.of(0, 2).forEach(this::complete);
        timers.remove(0).run();
        assertThat(responses()).containsExactly(List.of(0L, 2L));
        assertThat(client.ended).isEmpty();

        complete(1);
        assertThat(responses()).endsWith(List.of(1L));
        assertThat(client.ended).containsExactly("completed");
    }

    @Test
    void shouldStopReadingFromAClientThatDoesNotRead() {
        client.ready = false;
        int sent = 0;
        for (; sent < client.requested && sent < 1000; sent++) {
            publish(256);
            IntStream.range(256 * sent, results.size()).forEach(this::complete);
        }
        assertThat(sent).isLessThan(100);

        client.ready = true;
        client.onReady.run();

        assertThat(responses()).hasSize(sent).allMatch(ids -> ids.size() == 256);
        assertThat(client.requested).isGreaterThan(sent);
    }

    @Test
    void shouldEndAStreamWithTooManyBatchesInARequest() {
        publish(1);

        publish(257);
        publish(1);

        assertThat(results).hasSize(1);
        assertThat(client.refusal().reason()).isEqualTo(ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(client.refusal().outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(openStreams.getCount()).isZero();
    }

    private void publish(int batches) {
        call.receive(PublishBatchesRequest.newBuilder()
                .addAllBatches(Collections.nCopies(batches, PublishStreamRequest.getDefaultInstance()))
                .build());
    }

    private CompletableFuture<PublishStreamResponse> store(PublishStreamRequest batch) {
        CompletableFuture<PublishStreamResponse> result = new CompletableFuture<>();
        results.add(result);
        return result;
    }

    private void complete(int batch) {
        results.get(batch)
                .complete(PublishStreamResponse.newBuilder()
                        .setCorrelationId(batch)
                        .build());
    }

    private List<List<Long>> responses() {
        return client.received.stream()
                .map(response -> response.getResultsList().stream()
                        .map(PublishStreamResponse::getCorrelationId)
                        .toList())
                .toList();
    }
}
