package io.holdfast.chaos.memory;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.net.HostAndPort;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.FixedRecvByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.unix.IntegerUnixChannelOption;

/**
 * The connections of all slow clients, on one thread. A client connects again if the node closes its connection.
 *
 * <p>They use segments of Ethernet's size. With those of the loopback device, Linux buffers megabytes for each connection. That would hide
 * slow readers from the node, and take all memory that the machine has for TCP. Only Netty's native transport can set this size, and Ratis
 * brings it.
 */
final class SlowConnections implements AutoCloseable {
    private static final ChannelOption<Integer> TCP_MAXSEG = new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);
    private static final int SEGMENT_BYTES = 1_460;
    private static final int SEND_BUFFER_BYTES = 16 << 10;
    private static final int RECONNECT_SECONDS = 3;

    private final EventLoopGroup loop = new EpollEventLoopGroup(1);
    private volatile boolean reconnects = true;

    void connect(SlowClient.Plan plan) {
        HostAndPort node = HostAndPort.fromString(plan.script.address());
        int readBytes = SlowClient.readBytes(plan.behaviour);
        new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .option(TCP_MAXSEG, SEGMENT_BYTES)
                .option(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .option(ChannelOption.SO_RCVBUF, 2 * readBytes)
                .option(ChannelOption.SO_LINGER, 0)
                .option(ChannelOption.RCVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(readBytes))
                .handler(plan.script.method() == null ? new SlowClient(plan) : caller(plan))
                .connect(node.getHost(), node.getPort())
                .channel()
                .closeFuture()
                .addListener(closed -> {
                    if (!loop.isShuttingDown()) {
                        loop.schedule(() -> reconnect(plan), RECONNECT_SECONDS, SECONDS);
                    }
                });
    }

    private void reconnect(SlowClient.Plan plan) {
        if (reconnects) {
            connect(plan);
        }
    }

    void stopReconnecting() {
        reconnects = false;
    }

    private static ChannelHandler caller(SlowClient.Plan plan) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                GrpcCallCodec.open(context.channel(), plan.script, new SlowClient(plan));
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close();
            }
        };
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 0, SECONDS).syncUninterruptibly();
    }
}
