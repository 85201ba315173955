package io.holdfast.node.subject.live;

import static io.holdfast.node.subject.live.Inbox.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.internal.v1.LinkRequest;
import io.holdfast.internal.v1.LinkResponse;
import io.holdfast.internal.v1.LiveServiceGrpc;
import io.holdfast.node.TestMemory;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two buses with a real stream between them. */
class LinkDialerTest {
    private static final long MESSAGE_BYTES_MAX = 2 << 20;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final LiveBus lower = bus();
    private final LiveBus higher = bus();
    private final LivePeer lowerAsPeer = higher.addPeer(1);
    private final Server server;
    private final LinkDialer dialer;
    private volatile boolean hasService = true;

    LinkDialerTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .directExecutor()
                .addService(new Service())
                .build()
                .start();
        NodeChannels channels = new NodeChannels(null, () -> "cluster");
        dialer = new LinkDialer(
                1,
                lower.addPeer(2),
                () -> channels.open("127.0.0.1:" + server.getPort()),
                timer,
                timer,
                MESSAGE_BYTES_MAX);
    }

    private final class Service extends LiveServiceGrpc.LiveServiceImplBase {
        @Override
        public StreamObserver<LinkRequest> link(StreamObserver<LinkResponse> responses) {
            return hasService
                    ? new LinkAcceptor(first -> lowerAsPeer, timer, MESSAGE_BYTES_MAX).accept(responses)
                    : super.link(responses);
        }
    }

    private static LiveBus bus() {
        return new LiveBus(
                FakeCluster.LIMITS,
                TestMemory.ofDefaultNode(),
                new MetricRegistry(),
                new LiveSettings(50_000, Duration.ofHours(1), System::nanoTime));
    }

    @AfterEach
    void stop() {
        dialer.close();
        server.shutdownNow();
        timer.shutdownNow();
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(5);
        }
    }

    private void awaitLink() throws InterruptedException {
        await(() -> lower.peers.linked() == 1 && higher.peers.linked() == 1);
    }

    @Test
    void shouldKeepTheOrderInBothDirectionsBeyondTheWindow() throws InterruptedException {
        dialer.dialNow();
        awaitLink();
        Inbox up = new Inbox(higher, "up");
        Inbox down = new Inbox(lower, "down");
        higher.announced().join();
        lower.announced().join();
        List<String> texts =
                IntStream.range(0, 3_000).mapToObj(i -> i + " ".repeat(2_000)).toList();

        for (String text : texts) {
            lower.publish(message("up", text), null);
            higher.publish(message("down", text), null);
        }

        await(() -> up.messages.size() >= texts.size() && down.messages.size() >= texts.size());
        assertThat(up.texts()).isEqualTo(texts);
        assertThat(down.texts()).isEqualTo(texts);
    }

    @Test
    void shouldLeaveOutANodeOfAnOlderVersionUntilItsInvitation() throws InterruptedException {
        hasService = false;
        dialer.dialNow();

        lower.announced().join();
        assertThat(lower.publish(message("a", "x"), null)).isFalse();

        hasService = true;
        dialer.dialNow();
        awaitLink();
    }

    @Test
    void shouldOpenANewStreamWhenTheOtherNodeEndsTheOld() throws InterruptedException {
        dialer.dialNow();
        awaitLink();
        LiveLink first = lowerAsPeer.link();

        while (first != null && first.equals(lowerAsPeer.link())) {
            lowerAsPeer.tick();
        }
        Inbox inbox = new Inbox(higher, "a");

        await(() -> {
            lower.publish(message("a", "x"), null);
            return !inbox.messages.isEmpty();
        });
        assertThat(lowerAsPeer.link()).isNotNull().isNotSameAs(first);
    }
}
