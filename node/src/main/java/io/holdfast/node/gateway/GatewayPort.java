package io.holdfast.node.gateway;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.server.BoundedServerChannel;
import io.holdfast.node.server.NodeSockets;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A port for the clients of one protocol. Listens from its construction until it is closed, with threads of its own. */
public final class GatewayPort implements Closeable {
    /** They also run quick requests, so their number grows with the machine. */
    private static final int THREADS =
            Math.max(2, Math.min(16, Runtime.getRuntime().availableProcessors() / 2));

    private static final int CLOSE_SECONDS = 5;
    private static final int CONNECTION_BYTES = 6 << 10;

    private final EventLoopGroup loops;
    private final ChannelGroup accepted = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final @Nullable SslContext tls;
    private final boolean acceptsPlaintext;
    private final Channel listening;

    /** See {@link GatewayPorts#open}. */
    GatewayPort(
            String protocol,
            NodeConfig config,
            int port,
            Setting setting,
            @Nullable SslContext tls,
            ConnectionMemory memory,
            NodeSockets sockets,
            Consumer<Channel> handlers)
            throws IOException {
        loops = new MultiThreadIoEventLoopGroup(
                THREADS, new DefaultThreadFactory(protocol, true), NioIoHandler.newFactory());
        this.tls = tls;
        acceptsPlaintext = config.security().acceptsPlaintext();
        ConnectionMemory.Port counted =
                memory.port(port, config.limits().connectionsMax(), CONNECTION_BYTES, tls != null);
        try {
            listening = new ServerBootstrap()
                    .group(loops)
                    .channelFactory(() -> sockets.add(new BoundedServerChannel(counted, connection -> {})))
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childOption(ChannelOption.TCP_NODELAY, true)
                    .childOption(ChannelOption.SO_KEEPALIVE, true)
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            adopt(channel);
                            handlers.accept(channel);
                        }
                    })
                    .bind(config.bindHost(), port)
                    .sync()
                    .channel();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the port of " + setting.key() + " was being opened", e);
        } catch (Exception e) { // Netty throws a checked BindException that it does not declare
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw new IOException(
                    "cannot listen on " + config.bindHost() + ":" + port + " (" + setting.key() + "): "
                            + e.getMessage(),
                    e);
        }
    }

    /** Encrypts a new connection as this port requires, and closes it with the port. Another port may have accepted it. */
    public void adopt(Channel channel) {
        accepted.add(channel);
        if (tls != null) {
            channel.pipeline()
                    .addLast(acceptsPlaintext ? new OptionalSslHandler(tls) : tls.newHandler(channel.alloc()))
                    .addLast(new CertificateExpiryCheck(tls));
        }
    }

    /** Open connections stay. */
    void stopAccepting() {
        ThreadPools.stopAccepting(listening, loops);
    }

    @Override
    public void close() {
        stopAccepting();
        // A loop that shuts down closes its connections before it runs its tasks, and these have the last words for the
        // clients.
        accepted.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
