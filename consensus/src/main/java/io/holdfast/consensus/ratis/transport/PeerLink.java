package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.HostLookups;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to a peer. It carries the requests of all groups, in the order in which they were sent. It is opened when it is first
 * needed, and again while a caller waits for it. A request fails if it cannot be sent, if the connection is lost, or after a timeout. No
 * request is sent twice. Any thread; futures complete on an event loop.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final long RECONNECT_MS_MIN = 20;
    private static final long RECONNECT_MS_MAX = 500;
    private static final int CONNECT_MS = 1_000;
    private static final long TIMEOUT_CHECK_MS = 200;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(4 << 20, 8 << 20);

    private final String address;
    private final String clusterId;
    private final Bootstrap bootstrap;
    private final LongSupplier timeoutNanos;
    private final long silenceNanos;
    private final AtomicLong calls = new AtomicLong();
    private final Queue<Runnable> waiters = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Connection connection;
    /** Guarded by this object. */
    private boolean connecting;

    private long reconnectMs = RECONNECT_MS_MIN;
    private boolean closed;

    /**
     * @param timeoutNanos after which a request has failed
     * @param silenceNanos after which a connection is replaced if the peer answers nothing. After a long cut, TCP itself would wait for up to
     *     two minutes before it sends again
     */
    PeerLink(
            String address,
            String clusterId,
            Bootstrap events,
            int bodyBytesMax,
            LongSupplier timeoutNanos,
            long silenceNanos,
            @Nullable TransportTls tls) {
        this.address = address;
        this.clusterId = clusterId;
        this.timeoutNanos = timeoutNanos;
        this.silenceNanos = silenceNanos;
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        this.bootstrap = events.clone()
                .resolver(HostLookups.NODES)
                .remoteAddress(host, port)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        boolean isEncrypted =
                                tls != null && tls.onOpened(channel, InetSocketAddress.createUnresolved(host, port));
                        channel.pipeline().addLast(new Connection(channel, bodyBytesMax, isEncrypted));
                    }
                });
    }

    /** Whether a request that is sent now leaves this node soon. */
    boolean isReady() {
        Connection now = connection;
        return now != null && now.channel.isWritable();
    }

    /** Runs the task once, when {@link #isReady} may have become true. Opens a connection if there is none. */
    void whenReady(Runnable task) {
        waiters.add(task);
        Connection now = connection;
        if (now == null) {
            connect();
        } else if (now.channel.isWritable()) {
            wake();
        }
    }

    /** Cancels the task. */
    void forget(Runnable task) {
        waiters.remove(task);
    }

    private void wake() {
        for (Runnable task = waiters.poll(); task != null; task = waiters.poll()) {
            task.run();
        }
    }

    /** Sends a request. Fails at once if there is no connection. */
    <T> CompletableFuture<T> send(Frame.Kind kind, MessageLite request, Parser<T> answers) {
        Connection now = connection;
        if (now == null) {
            connect();
            return CompletableFuture.failedFuture(new IOException("not connected to " + address));
        }
        return now.send(kind, request, answers);
    }

    /**
     * Like {@link #send}, for threads that can block. Only {@link OpenCalls#TURNS} such requests are in flight at a time, including those
     * that have timed out. A peer that is overloaded therefore does not receive further requests whose answers would come too late.
     *
     * @param timeoutMs how long to wait for permission to send
     */
    <T> CompletableFuture<T> sendInTurn(Frame.Kind kind, MessageLite request, Parser<T> answers, long timeoutMs)
            throws InterruptedException {
        Connection now = connection;
        if (now == null) {
            return send(kind, request, answers);
        }
        if (!now.open.awaitTurn(timeoutMs)) {
            return CompletableFuture.failedFuture(
                    new TimeoutIOException(address + " has not answered the previous requests"));
        }
        return now.send(kind, request, answers, true);
    }

    private void connect() {
        synchronized (this) {
            if (connecting || closed || connection != null) {
                return;
            }
            connecting = true;
        }
        bootstrap.connect().addListener((ChannelFuture done) -> {
            if (!done.isSuccess()) {
                retryLater(done.channel());
            }
        });
    }

    private void retryLater(Channel channel) {
        long delay;
        synchronized (this) {
            connecting = false;
            delay = reconnectMs;
            reconnectMs = Math.min(2 * reconnectMs, RECONNECT_MS_MAX);
        }
        if (!waiters.isEmpty() && !channel.eventLoop().isShuttingDown()) {
            channel.eventLoop().schedule(this::connect, delay, TimeUnit.MILLISECONDS);
        }
    }

    void close() {
        Connection now;
        synchronized (this) {
            closed = true;
            now = connection;
        }
        if (now != null) {
            now.channel.close();
        }
    }

    /** One connection, from its opening until it is lost. */
    private final class Connection extends FrameReader {
        private final Channel channel;
        private final Outbox outbox;
        private final OpenCalls open = new OpenCalls(address);
        private final boolean isEncrypted;
        /** Whether requests can be sent: the connection is open and, if encrypted, both sides have authenticated. */
        private boolean isEstablished;

        private volatile boolean lost;
        /** Time at which the peer last answered, or owed no answer. Event loop. */
        private long answeredNanos = System.nanoTime();

        Connection(Channel channel, int bodyBytesMax, boolean isEncrypted) {
            super(bodyBytesMax, false);
            this.isEncrypted = isEncrypted;
            this.channel = channel;
            this.outbox = new Outbox(channel);
        }

        <T> CompletableFuture<T> send(Frame.Kind kind, MessageLite request, Parser<T> answers) {
            return send(kind, request, answers, false);
        }

        /** @param hasTurn see {@link OpenCalls#add} */
        <T> CompletableFuture<T> send(Frame.Kind kind, MessageLite request, Parser<T> answers, boolean hasTurn) {
            long number = calls.incrementAndGet();
            CompletableFuture<T> answer = open.add(number, answers, hasTurn);
            ByteBuf message = Frame.encode(channel.alloc(), kind, number, request);
            outbox.put(message);
            if (lost) { // the cleanup may have missed this call
                open.failAll(new IOException("lost the connection to " + address));
                outbox.discard();
            }
            return answer;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (!isEncrypted) {
                established(context);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                established(context);
            }
        }

        private void established(ChannelHandlerContext context) {
            isEstablished = true;
            context.write(channel.alloc().buffer(Long.BYTES).writeLong(Frame.PREAMBLE));
            context.writeAndFlush(Frame.greeting(channel.alloc(), clusterId));
            boolean unwanted;
            synchronized (PeerLink.this) {
                connecting = false;
                reconnectMs = RECONNECT_MS_MIN;
                unwanted = closed;
                connection = this;
            }
            if (unwanted) {
                context.close();
                return;
            }
            channel.eventLoop().schedule(this::checkTimeouts, TIMEOUT_CHECK_MS, TimeUnit.MILLISECONDS);
            LOG.debug("connected to {}", address);
            wake();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                wake();
            }
        }

        @Override
        void onFrame(Frame frame) {
            answeredNanos = System.nanoTime();
            open.answered(frame);
        }

        private void checkTimeouts() {
            if (lost) {
                return;
            }
            long now = System.nanoTime();
            if (open.expire(now, timeoutNanos.getAsLong()) && channel.isWritable()) {
                answeredNanos = now;
            } else if (now - answeredNanos > Math.max(silenceNanos, timeoutNanos.getAsLong())) {
                LOG.info("connects to {} again: it has answered nothing for a while", address);
                channel.close();
            }
            channel.eventLoop().schedule(this::checkTimeouts, TIMEOUT_CHECK_MS, TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!isEstablished) {
                retryLater(channel);
                return;
            }
            synchronized (PeerLink.this) {
                if (connection == this) {
                    connection = null;
                }
                lost = true;
            }
            LOG.debug("lost the connection to {}", address);
            open.failAll(new IOException("lost the connection to " + address));
            outbox.discard();
            if (!waiters.isEmpty()) {
                connect();
            }
        }
    }
}
