package io.holdfast.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.FileChunk;
import io.holdfast.node.request.FakeClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CheckpointSenderTest {
    private static final int PART_BYTES = 1 << 20;
    private static final FetchCheckpointResponse PART = FetchCheckpointResponse.newBuilder()
            .setChunk(FileChunk.newBuilder().setData(ByteString.copyFrom(new byte[PART_BYTES])))
            .build();

    /** Two receivers share one limit. */
    @Test
    void allCopiesTogetherStayWithinTheRate() {
        RateLimiter rate = RateLimiter.create(20.0 * PART_BYTES);
        FakeClient<FetchCheckpointResponse> one = new FakeClient<>();
        FakeClient<FetchCheckpointResponse> two = new FakeClient<>();
        CheckpointSender first = new CheckpointSender(one, rate);
        CheckpointSender second = new CheckpointSender(two, rate);
        long begun = System.nanoTime();
        for (int i = 0; i < 10; i++) {
            first.send(PART);
            second.send(PART);
        }
        assertThat(one.received.size() + two.received.size()).isEqualTo(20);
        // The first part is free.
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(900));
    }

    @Test
    void waitsForTheReceiver() throws Exception {
        FakeClient<FetchCheckpointResponse> slow = new FakeClient<>();
        slow.ready = false;
        CheckpointSender sender = new CheckpointSender(slow, RateLimiter.create(Double.MAX_VALUE));
        CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> sender.send(PART));
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(sending).isNotDone();
        slow.ready = true;
        slow.onReady.run();
        sending.get(120, TimeUnit.SECONDS);
        assertThat(slow.received).hasSize(1);
    }

    @Test
    void givesUpWhenTheReceiverHasGone() {
        FakeClient<FetchCheckpointResponse> gone = new FakeClient<>();
        gone.cancelled = true;
        CheckpointSender sender = new CheckpointSender(gone, RateLimiter.create(Double.MAX_VALUE));
        assertThatThrownBy(() -> sender.send(PART)).hasMessage("the receiver has cancelled the transfer");
        assertThat(gone.received).hasSize(0);
    }
}
