package io.holdfast.consensus.engine;

import io.holdfast.consensus.HostLookups;
import io.holdfast.consensus.raft.Peer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens connections to other nodes on a thread of its own, and gives them to the loop after the handshake of TLS. Any thread. */
final class LinkConnector implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkConnector.class);
    private static final int CONNECT_MS = 1_000;

    private final Peer self;
    private final String clusterId;
    private final LinkOpener opener;
    private final LoopSockets sockets;
    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("partition-connect", true), NioIoHandler.newFactory());

    LinkConnector(Peer self, String clusterId, LinkOpener opener, LoopSockets sockets) {
        this.self = self;
        this.clusterId = clusterId;
        this.opener = opener;
        this.sockets = sockets;
    }

    /**
     * Connects to the node of that name, and greets it.
     *
     * @param address host:port
     * @param onConnected runs on the loop
     * @return completes when the attempt has ended, with or without a connection
     */
    CompletableFuture<Void> connect(String name, String address, Consumer<Channel> onConnected) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        CompletableFuture<Void> ended = new CompletableFuture<>();
        bootstrap(name, host, port).connect(host, port).addListener((ChannelFuture connected) -> {
            if (!connected.isSuccess()) {
                ended.complete(null);
                return;
            }
            Channel channel = connected.channel();
            channel.closeFuture().addListener(closed -> ended.complete(null));
            afterHandshake(
                    channel,
                    () -> sockets.adopt(channel, () -> {
                        channel.writeAndFlush(Frames.hello(channel.alloc(), self, clusterId, name));
                        onConnected.accept(channel);
                        ended.complete(null);
                    }));
        });
        return ended;
    }

    private Bootstrap bootstrap(String name, String host, int port) {
        return new Bootstrap()
                .group(thread)
                .resolver(HostLookups.NODES)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        opener.prepare(opened, host, port);
                        opened.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                            @Override
                            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                                LOG.debug("closing the connection to {}: {}", name, cause.toString());
                                context.close();
                            }
                        });
                    }
                });
    }

    /** A handshake that fails, or takes too long, closes the connection instead. */
    private static void afterHandshake(Channel channel, Runnable next) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        Future<?> handshake = tls == null ? channel.newSucceededFuture() : tls.handshakeFuture();
        handshake.addListener(done -> {
            if (done.isSuccess()) {
                next.run();
            } else {
                channel.close();
            }
        });
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
