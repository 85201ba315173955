package io.holdfast.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;

/** The connection to a peer that does not answer in time. */
class PeerLinkTest {
    private static final int TURNS = 32;
    private static final long ANSWER_MS = 300;

    @Test
    void shouldAskNoMoreThanSomeThatAreUnanswered() throws Exception {
        MultiThreadIoEventLoopGroup events = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            PeerLink link = link(mute, events, TimeUnit.HOURS.toNanos(1));
            CompletableFuture<Void> ready = new CompletableFuture<>();
            link.whenReady(() -> ready.complete(null));
            ready.get(120, TimeUnit.SECONDS);

            List<CompletableFuture<RequestVoteReplyProto>> asked = new ArrayList<>();
            for (int i = 0; i < TURNS; i++) {
                asked.add(ask(link));
            }
            for (CompletableFuture<RequestVoteReplyProto> one : asked) {
                assertThatThrownBy(() -> one.get(120, TimeUnit.SECONDS)).hasMessageContaining("no answer");
            }
            CompletableFuture<RequestVoteReplyProto> more = ask(link);
            assertThat(more)
                    .as("the earlier requests took too long and have no answer")
                    .isCompletedExceptionally();
            assertThatThrownBy(more::get).hasMessageContaining("has not answered the previous requests");

            link.close();
        } finally {
            events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** After a long cut, the connection could stay dead for minutes. */
    @Test
    void shouldReplaceAConnectionThatAnswersNothing() throws Exception {
        MultiThreadIoEventLoopGroup events = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket mute = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            PeerLink link = link(mute, events, TimeUnit.MILLISECONDS.toNanos(ANSWER_MS));
            link.whenReady(() -> {});
            try (Socket first = mute.accept()) {
                assertThat(first.isConnected()).isTrue();
                CompletableFuture<Socket> second = CompletableFuture.supplyAsync(() -> accept(mute));
                while (!second.isDone()) { // each request asks for a connection
                    link.send(
                            Frame.Kind.VOTE,
                            RequestVoteRequestProto.getDefaultInstance(),
                            RequestVoteReplyProto.parser());
                    TimeUnit.MILLISECONDS.sleep(10);
                }
                second.join().close();
            }
            link.close();
        } finally {
            events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static Socket accept(ServerSocket at) {
        try {
            return at.accept();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PeerLink link(ServerSocket to, EventLoopGroup events, long silenceNanos) {
        return new PeerLink(
                "127.0.0.1:" + to.getLocalPort(),
                "cluster",
                new Bootstrap().group(events).channel(NioSocketChannel.class),
                1 << 20,
                () -> TimeUnit.MILLISECONDS.toNanos(ANSWER_MS),
                silenceNanos,
                null);
    }

    private static CompletableFuture<RequestVoteReplyProto> ask(PeerLink link) throws InterruptedException {
        return link.sendInTurn(
                Frame.Kind.VOTE,
                RequestVoteRequestProto.getDefaultInstance(),
                RequestVoteReplyProto.parser(),
                ANSWER_MS);
    }
}
