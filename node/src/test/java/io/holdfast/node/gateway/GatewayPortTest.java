package io.holdfast.node.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.server.NodeSockets;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class GatewayPortTest {
    @Test
    void shouldSendTheLastWordsThatABusyLoopHasNotWrittenYet() throws Exception {
        CompletableFuture<Channel> busy = new CompletableFuture<>();
        CountDownLatch goOn = new CountDownLatch(1);
        ChannelInboundHandlerAdapter slowReader = new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                ReferenceCountUtil.release(bytes);
                busy.complete(context.channel());
                Uninterruptibles.awaitUninterruptibly(goOn);
            }
        };
        NodeConfig config = ConfigSource.loadForDevelopment(Map.of(), List.of());
        InetAddress host = InetAddress.getByName(config.bindHost());
        int number;
        try (ServerSocket free = new ServerSocket(0, 1, host)) {
            number = free.getLocalPort();
        }
        GatewayPort port = new GatewayPort(
                "test",
                config,
                number,
                Setting.LISTEN_NATS_PORT,
                null,
                ConnectionMemory.unlimited(),
                new NodeSockets(),
                channel -> channel.pipeline().addLast(slowReader));
        try (Socket client = new Socket(host, number)) {
            client.getOutputStream().write(1);
            busy.join().writeAndFlush(Unpooled.copiedBuffer("farewell", US_ASCII));

            Thread closer = new Thread(port::close);
            closer.start();
            while (closer.isAlive() && closer.getState() != Thread.State.TIMED_WAITING) {
                Thread.yield();
            }
            goOn.countDown();

            assertThat(client.getInputStream().readAllBytes())
                    .asString(US_ASCII)
                    .isEqualTo("farewell");
            closer.join();
        }
    }
}
