package io.holdfast.node.gateway;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.server.SocketSink;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that belongs to one user, in a protocol of many small commands. The protocol handles all whole commands of a read at once,
 * on the event loop and in the buffer of the socket. Only a large command waits for memory, as a request does. The connection closes if the
 * client does not log in. On the event loop, unless a method says otherwise.
 */
public final class CommandConnection {
    private static final Logger LOG = LoggerFactory.getLogger(CommandConnection.class);
    /** A smaller command waits for its rest in the buffer of the socket. */
    private static final int LARGE_BYTES = 32 << 10;
    /** The heap has a message as it has arrived, and again in its record or batch. */
    private static final int MESSAGE_COPIES = 2;

    /** The memory of a command besides its bytes. */
    private static final int COMMAND_BYTES = 256;
    /** Then the event loop sends what these reads have caused, and serves other connections. */
    private static final int READS_IN_A_ROW = 2;
    /** How long a client has to read the last bytes. Closing a socket with unread input resets it, and the client could lose them. */
    private static final int LINGER_SECONDS = 5;

    private final ClientSocket socket;
    private final Channel channel;
    private final ConnectionLogin login;
    private final Executor executor;
    private final IncomingFrames frames;
    private final PartialBodies bodies;
    private final OutgoingBytes output;
    private final ConsumerConnection consumers;
    private final Protocol protocol;
    /** Null on a plain socket. */
    private final @Nullable WebSocketFrames webSocket;

    private @Nullable SslContext offeredTls;
    private RequestMemory.@Nullable Request ofLargeCommand;
    private int pauses;
    private boolean isClosing;
    private boolean hasInputEnded;

    /** What a gateway does with one connection. On the event loop; no method may block. An exception closes the connection. */
    public interface Protocol {
        /** The client has connected. */
        void opened();

        /**
         * Reads and handles the first command, if it has arrived whole. Refuses one above the protocol's limit.
         *
         * @return 0 if it has read a command, or cannot know its size yet; otherwise the size of the command that is not whole
         */
        int read(ByteBuf arrived);

        /** The client has not logged in in time. The protocol calls {@link CommandConnection#close}. */
        void loginTimedOut();

        /** Tells the client, if the protocol has a message for that. The connection closes a moment later in any case. */
        default void closedByOperator(String reason) {}

        /** Tells the client, if the protocol has a message for that. The connection then closes. */
        default void loginExpired(String reason) {
            closedByOperator(reason);
        }

        void closed();
    }

    /**
     * Takes over the channel of the socket.
     *
     * @param overWebSocket null on a plain socket
     */
    CommandConnection(
            ClientSocket socket,
            CommandGateway gateway,
            @Nullable WebSocketBinding overWebSocket,
            Logins logins,
            Function<Runnable, SubscriberBacklog> backlogs,
            SocketMemory sockets,
            ConsumerConnections consumers,
            Executor executor) {
        this.socket = socket;
        this.channel = socket.channel();
        this.login = new ConnectionLogin(socket, logins, this::loginExpired);
        this.executor = executor;
        Events events = new Events();
        this.frames = new IncomingFrames(socket, events);
        this.bodies = new PartialBodies(this, frames.upload());
        this.webSocket = overWebSocket == null
                ? null
                : new WebSocketFrames(overWebSocket, pong -> output().pong(pong), this::endInput);
        this.output = new OutgoingBytes(channel, webSocket, backlogs, sockets, () -> execute(frames::resume));
        this.consumers = consumers.open(socket, output);
        this.protocol = gateway.connected(this);
        socket.client().servedByGateway(reason -> execute(() -> protocol.closedByOperator(reason)));
        channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_IN_A_ROW));
        if (webSocket != null) {
            channel.pipeline().addLast(webSocket);
        }
        channel.pipeline().addLast(frames, events);
    }

    /** Starts the protocol. A connection that was made before its channel became active does so itself. */
    void open() {
        login.startDeadline(protocol::loginTimedOut);
        protocol.opened();
    }

    private void loginExpired(String reason) {
        execute(() -> {
            protocol.loginExpired(reason);
            close();
        });
    }

    /** Any thread. */
    public ClientSocket socket() {
        return socket;
    }

    /** Any thread. */
    public ConnectionLogin login() {
        return login;
    }

    /** Any thread. */
    public OutgoingBytes output() {
        return output;
    }

    /** Any thread. */
    public ConsumerConnection consumers() {
        return consumers;
    }

    /** The context of a call that begins now. Any thread. */
    public RequestContext context() {
        return socket.context(login.caller());
    }

    /**
     * Makes calls whose results go to the client, when it has read enough of the earlier deliveries. Their memory counts until the socket
     * has taken them.
     *
     * @param calls runs on the event loop, as does {@code deliver}
     * @param deliver passes the result to {@link OutgoingBytes#delivery}
     * @return completes on the event loop
     */
    public <T> CompletableFuture<Void> deliverResult(
            Function<RequestContext, CompletableFuture<T>> calls, ToLongFunction<T> bytes, Consumer<T> deliver) {
        return deliverResult(1, calls, bytes, deliver);
    }

    /** @param copies how many bytes the result needs for each byte of a record, such as {@link ClientSocket#JSON_COPIES} */
    public <T> CompletableFuture<Void> deliverResult(
            int copies,
            Function<RequestContext, CompletableFuture<T>> calls,
            ToLongFunction<T> bytes,
            Consumer<T> deliver) {
        PendingResponse memory = socket.newResponse(copies);
        CompletableFuture<Void> room = output.whenRoom();
        return (room.isDone() ? room : room.thenRunAsync(() -> {}, loop()))
                .thenCompose(ok -> calls.apply(memory.reserving(context())))
                .handleAsync(
                        (result, failure) -> {
                            long size = 0;
                            try {
                                if (failure != null) {
                                    throw new CompletionException(FutureFailures.of(failure));
                                }
                                long needed = bytes.applyAsLong(result);
                                memory.checkFits(needed);
                                size = needed;
                                deliver.accept(result);
                                return null;
                            } finally {
                                memory.closeAfter(output.whenWritten(), size);
                            }
                        },
                        loop());
    }

    /** For a protocol in which the server speaks first, also before TLS: see {@link ServerGreeting}. Only in {@link Protocol#opened}. */
    public void greet(byte[] bytes) {
        ServerGreeting.send(channel, bytes);
    }

    void offerTls(@Nullable SslContext tls) {
        offeredTls = tls;
    }

    /** Whether the node has certificates, and this connection is not encrypted. */
    public boolean canStartTls() {
        return offeredTls != null && socket.tls() == null;
    }

    /** Sends what was answered so far in plain text, and encrypts all that follows. Only if it {@link #canStartTls}. */
    public void startTls() {
        SslContext tls = Objects.requireNonNull(offeredTls);
        output.send();
        String sink = channel.pipeline().context(SocketSink.class).name(); // it must stay next to the socket
        channel.pipeline()
                .addAfter(sink, null, new CertificateExpiryCheck(tls))
                .addAfter(sink, null, tls.newHandler(channel.alloc()));
        login.tlsBegins();
    }

    /**
     * Checks credentials on another thread, because a password takes long. No command is read until {@code then} has run on the event loop.
     *
     * @param authorization see {@link ConnectionLogin#by}; null if the client has only its certificate, or nothing
     */
    public void logIn(@Nullable String authorization, LoginResult then) {
        pauses++;
        login.checkAsync(authorization, executor, refusal -> endPause(() -> then.accept(refusal)));
    }

    /** Learns how a login has ended. */
    @FunctionalInterface
    public interface LoginResult {
        /** @param refusal null if the client has logged in */
        void accept(@Nullable Refusal refusal);
    }

    /** Reads no further command until the future has completed. Only while the protocol handles a command. */
    public void pauseUntil(CompletableFuture<?> ready) {
        pauses++;
        ready.whenComplete((ok, failure) -> endPause(() -> {}));
    }

    /**
     * Counts the memory of a command that the node keeps until the future completes, even if the connection closes. While that memory is
     * short, no further command is read.
     */
    public void holdUntil(CompletableFuture<?> done, long bytes) {
        if (!done.isDone()) {
            RequestMemory.Request held =
                    socket.requests().count(socket.owner(), COMMAND_BYTES + MESSAGE_COPIES * bytes);
            if (isMemoryShort()) {
                pauseUntil(done);
            }
            done.whenComplete((ok, failure) -> held.end());
        }
    }

    /**
     * Handles a command that may have been compressed. It has got its memory by the size with which it arrived, so a connection has only one
     * at a time that has grown much.
     *
     * @param work calls {@link #holdUntil}
     * @throws Refusal OVERLOADED if other requests use the memory
     */
    public CompletableFuture<?> handleInflated(long arrivedBytes, long bytes, Supplier<CompletableFuture<?>> work) {
        if (bytes - arrivedBytes <= LARGE_BYTES) {
            return work.get();
        }
        if (ofLargeCommand != null) {
            ofLargeCommand.end(); // or the command could be refused because of itself
        }
        socket.requests()
                .take(socket.owner(), COMMAND_BYTES + MESSAGE_COPIES * bytes)
                .end();
        CompletableFuture<?> done = work.get();
        pauseUntil(done);
        return done;
    }

    private boolean isMemoryShort() {
        return socket.requests().isShortFor(socket.owner());
    }

    /** Begins a body of at most this size. */
    public PartialBody newBody(int bytesMax) {
        return bodies.begin(bytesMax);
    }

    CompletableFuture<RequestMemory.Request> reserve(long commandBytes) {
        return socket.reserve(MESSAGE_COPIES * commandBytes, commandBytes <= RequestMemory.SMALL_BYTES);
    }

    private void endPause(Runnable first) {
        execute(() -> {
            pauses--;
            first.run();
            frames.resume();
            closeIfInputIsHandled();
        });
    }

    /** Commands that have arrived before the client's close of WebSocket still count. */
    private void endInput() {
        hasInputEnded = true;
        closeIfInputIsHandled();
    }

    private void closeIfInputIsHandled() {
        if (hasInputEnded && pauses == 0 && !frames.isWaiting()) {
            close();
        }
    }

    /** Whether the node keeps the client waiting, or receives a large command, whose progress it checks itself. */
    public boolean excusesSilence() {
        return pauses > 0 || frames.isInRequest() || !bodies.isEmpty();
    }

    /** Runs a task on the event loop, unless the connection has closed by then. Any thread. */
    public void execute(Runnable task) {
        output.onLoop(() -> {
            if (channel.isActive()) {
                task.run();
            }
        });
    }

    /** Runs tasks on the event loop, also after the connection has closed. Any thread. */
    public Executor loop() {
        return output::onLoop;
    }

    /** Runs a task on the event loop again and again, until the connection closes. */
    public void every(Duration period, Runnable task) {
        Future<?> schedule = channel.eventLoop()
                .scheduleWithFixedDelay(task, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
        socket.closed().thenRun(() -> schedule.cancel(false));
    }

    /** Runs a task on the event loop once, unless the connection closes before. */
    public void after(Duration delay, Runnable task) {
        Future<?> schedule = schedule(delay, task);
        socket.closed().thenRun(() -> schedule.cancel(false));
    }

    /** For a task that is set often. It runs even if the connection has closed, unless the caller cancels it. Any thread. */
    public Future<?> schedule(Duration delay, Runnable task) {
        return channel.eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Ignores further commands, and closes the connection when the client has got what was sent so far. */
    public void close() {
        if (!isClosing) {
            isClosing = true;
            bodies.discardAll();
            after(Duration.ofSeconds(LINGER_SECONDS), channel::close);
            output.finish().addListener(written -> endOutput());
            execute(frames::resume);
        }
    }

    private void endOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.closeOutbound();
        } else if (channel instanceof DuplexChannel duplex) {
            duplex.shutdownOutput();
        } else {
            channel.close();
        }
    }

    private final class Events extends ChannelDuplexHandler implements IncomingFrames.Receiver {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            open();
        }

        @Override
        public int frameBytes(ByteBuf head) {
            boolean isCareful = isMemoryShort() && isKnown();
            int size = readCommands(head, isCareful);
            return size > (isCareful ? RequestMemory.SMALL_BYTES : LARGE_BYTES) ? size : 0;
        }

        private int readCommands(ByteBuf head, boolean onlySmall) {
            int before;
            int size = 0;
            do {
                before = head.readableBytes();
                if (!isClosing) {
                    size = onlySmall ? readIfSmall(head) : protocol.read(head);
                }
            } while (head.isReadable() && head.readableBytes() < before && !isPaused());
            if (isClosing) {
                head.skipBytes(head.readableBytes());
                return 0;
            }
            return size;
        }

        /** Hides the end of a larger command, so that it waits for memory although it has arrived. */
        private int readIfSmall(ByteBuf head) {
            ByteBuf start = head.slice(head.readerIndex(), Math.min(head.readableBytes(), RequestMemory.SMALL_BYTES));
            int size = protocol.read(start);
            head.skipBytes(start.readerIndex());
            boolean needsMore = size == 0 && start.readerIndex() == 0 && !isPaused() && !isClosing;
            return needsMore ? protocol.read(head) : size;
        }

        @Override
        public void receive(ByteBuf command, RequestMemory.Request held) {
            ofLargeCommand = held;
            try {
                readCommands(command, false);
            } finally {
                ofLargeCommand = null;
                command.release();
                held.end();
            }
            if (hasInputEnded) {
                execute(CommandConnection.this::closeIfInputIsHandled);
            }
        }

        @Override
        public boolean isPaused() {
            return !isClosing && (pauses > 0 || output.hasManyAnswers());
        }

        @Override
        public boolean waitsForClient() {
            return output.hasManyAnswers();
        }

        @Override
        public boolean wantsMore() {
            return !isPaused();
        }

        @Override
        public boolean isKnown() {
            return login.isKnown();
        }

        @Override
        public CompletableFuture<RequestMemory.Request> reserve(int commandBytes) {
            return CommandConnection.this.reserve(commandBytes);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                output.sendLater();
            }
        }

        /** When the node stops, the client still gets what its socket takes at once. */
        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            output.finish();
            context.close(promise);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            output.discard();
            bodies.discardAll();
            protocol.closed();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // Clients often reset their connections.
            if (!(cause instanceof IOException) || cause instanceof SocketTimeoutException) {
                LOG.info("closing the connection of {}: {}", channel.remoteAddress(), cause.toString());
            }
            LOG.debug("the connection of {} has failed", channel.remoteAddress(), cause);
            isClosing = true;
            channel.close();
        }
    }
}
