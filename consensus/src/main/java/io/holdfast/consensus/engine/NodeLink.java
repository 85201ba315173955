package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection on which this node sends to one other node. It is opened when there is something to send. Loop thread. */
final class NodeLink {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);
    private static final int CONNECT_MS = 1_000;
    private static final long RETRY_MS = 200;
    /** A frame that has reached this size is sent at once. */
    private static final int FRAME_BYTES = 1 << 20;

    /** Entries wait while so much has not left this node. */
    private static final long ENTRIES_WAITING_BYTES_MAX = 8L << 20;
    /** Messages other than entries are sent in any case. A node that does not take them any more is cut off. */
    private static final long WAITING_BYTES_MAX = 64L << 20;
    /**
     * A connection on which so many leaderships had no answer is replaced. They are sent once a second. A busy node may need some seconds
     * to encrypt a new connection.
     */
    private static final int UNANSWERED_MAX = 10;

    private final Peer self;
    private final String clusterId;
    private final String name;
    private final Supplier<String> address;
    private final Bootstrap bootstrap;
    private final LinkOpener opener;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger unanswered = new AtomicInteger();
    /** Null while there is no connection. */
    private volatile @Nullable Channel channel;

    private volatile boolean isConnecting;
    private long retryAtMs;
    private long usedMs;
    private @Nullable ByteBuf frame;
    /** Whether the frame has a message that must leave in this turn. */
    private boolean isUrgent;

    /** @param address host:port; empty while it is unknown */
    NodeLink(
            Peer self,
            String clusterId,
            String name,
            Supplier<String> address,
            Bootstrap bootstrap,
            LinkOpener opener) {
        this.self = self;
        this.clusterId = clusterId;
        this.name = name;
        this.address = address;
        this.bootstrap = bootstrap;
        this.opener = opener;
    }

    String name() {
        return name;
    }

    /** Whether the connection takes entries now. */
    boolean accepts() {
        return channel != null && waitingBytes.get() < ENTRIES_WAITING_BYTES_MAX;
    }

    /** Time at which this link was last used for a message. */
    long usedMs() {
        return usedMs;
    }

    /** Adds a message to the next frame. */
    void put(GroupId group, Message message) {
        usedMs = System.nanoTime() / 1_000_000;
        ByteBuf open = frame(Frames.MESSAGES);
        if (open != null) {
            MessageFormat.write(group, message, open);
            isUrgent |= !(message instanceof Message.Append append && append.isOnlyCommit());
            if (open.readableBytes() >= FRAME_BYTES) {
                flush();
            }
        }
    }

    /** Tells the node that this one lives, and that it leads these groups. */
    void putLeaderships(Map<GroupId, Message.Leading> led) {
        flush();
        ByteBuf open = frame(Frames.LEADERSHIPS);
        if (open != null) {
            Frames.writeLeaderships(led, open);
            flush();
            if (unanswered.getAndIncrement() >= UNANSWERED_MAX) {
                LOG.info("closing the connection to {}: it does not answer", name);
                close();
            }
        }
    }

    /** Tells the node that this one lives. */
    void putSignOfLife() {
        frame(Frames.MESSAGES);
        flush();
    }

    private @Nullable ByteBuf frame(int kind) {
        if (channel == null) {
            connect();
            return null;
        }
        ByteBuf open = frame;
        if (open == null) {
            open = Frames.begin(PooledByteBufAllocator.DEFAULT, kind);
            frame = open;
        }
        return open;
    }

    /**
     * Sends the frame, unless it only tells followers what is committed. No write waits for that, and a frame wakes three threads of the
     * receiver. Such a frame leaves with the next message or sign of life.
     */
    void flushIfUrgent() {
        if (isUrgent) {
            flush();
        }
    }

    private void flush() {
        isUrgent = false;
        ByteBuf full = frame;
        Channel open = channel;
        if (full == null) {
            return;
        }
        frame = null;
        if (open == null) {
            full.release();
            return;
        }
        int bytes = Frames.finish(full);
        if (waitingBytes.addAndGet(bytes) > WAITING_BYTES_MAX) {
            LOG.warn("closing the connection to {}: it does not take messages any more", name);
            open.close();
        }
        open.writeAndFlush(full).addListener(done -> waitingBytes.addAndGet(-bytes));
    }

    void close() {
        flush();
        Channel open = channel;
        if (open != null) {
            open.close();
        }
    }

    private void connect() {
        long nowMs = System.nanoTime() / 1_000_000;
        String to = address.get();
        if (isConnecting || nowMs < retryAtMs || to.isEmpty()) {
            return;
        }
        isConnecting = true;
        retryAtMs = nowMs + RETRY_MS;
        int colon = to.lastIndexOf(':');
        String host = to.substring(0, colon);
        int port = Integer.parseInt(to.substring(colon + 1));
        bootstrap
                .clone()
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        opener.prepare(opened, host, port);
                        opened.pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext context, ByteBuf answers) {
                                unanswered.set(0);
                            }

                            @Override
                            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                                LOG.debug("closing the connection to {}: {}", name, cause.toString());
                                context.close();
                            }
                        });
                    }
                })
                .connect(host, port)
                .addListener((ChannelFuture done) -> {
                    if (done.isSuccess()) {
                        connected(done.channel());
                    }
                    isConnecting = false;
                });
    }

    private void connected(Channel opened) {
        unanswered.set(0);
        opened.writeAndFlush(Frames.hello(opened.alloc(), self, clusterId, name));
        channel = opened;
        opened.closeFuture()
                .addListener(
                        closed -> { // at once if the connection is closed already
                            channel = null;
                            LOG.debug("lost the connection to {}", name);
                        });
    }
}
