package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.WakeUps;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.task.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that belongs to one user, in a protocol of requests and responses. It closes if the client does not log in. It reads a request when there is memory
 * for it, and reads nothing while much is unanswered or a request waits for the limits of its user. Responses are sent in the order of
 * their requests. Any thread, unless a method says otherwise.
 */
public final class GatewayConnection {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayConnection.class);
    private static final int UNANSWERED_MAX = 64;
    private static final long UNANSWERED_BYTES_MAX = 16 << 20;
    private static final long RENEWAL_SECONDS = 5;

    private final ClientSocket socket;
    private final Channel channel;
    private final ConnectionLogin login;
    private final UserRates rates;
    private final SerialExecutor inOrder;
    private final IncomingFrames frames;
    private final Protocol protocol;
    /** Completes when the last request may begin. */
    private volatile CompletableFuture<Void> admitted = CompletableFuture.completedFuture(null);

    /** Requests that {@link #admit} has got, and that have neither started nor failed. */
    private final AtomicInteger unstarted = new AtomicInteger();

    /** One task of the event loop sends all responses that are ready by then. */
    private final Runnable sendSoon;

    // On the event loop.
    private final Deque<ClientRequest> unanswered = new ArrayDeque<>();
    private long unansweredBytes;

    /** What a gateway does with one connection. An exception closes the connection. */
    public interface Protocol {
        /**
         * Finds the size of the next frame, and refuses one above the protocol's limit. On the event loop.
         *
         * @param head the first bytes that have arrived. Bytes that this method reads, such as a length, do not belong to the frame
         * @return 0 if more bytes are needed
         */
        int frameBytes(ByteBuf head);

        /** Whether {@link #receive} takes so little time for this frame that it may run on the event loop. On the event loop. */
        default boolean mayBeQuick(ByteBuf frame) {
            return false;
        }

        /** Takes the next request, on {@link GatewayConnection#inOrder}. Must not block. */
        void receive(ClientRequest request);

        /** The client may read again. A protocol that sends records unasked continues. On the event loop. */
        default void writable() {}

        /** The connection has closed, and each request that had arrived has begun. On {@link GatewayConnection#inOrder}. */
        void closed();
    }

    /**
     * What a request takes from the limits of its user.
     *
     * @param publishedBytes 0 if it writes no records
     * @param consumes whether it reads records
     * @param outlivesConnection whether it keeps waiting after the connection has closed, because its client will not repeat it
     */
    public record Usage(int publishedBytes, boolean consumes, boolean outlivesConnection) {}

    /** Takes over the channel of the socket. */
    GatewayConnection(ClientSocket socket, RequestGateway gateway, Logins logins, UserRates rates, Executor executor) {

        this.socket = socket;
        this.channel = socket.channel();
        this.login = new ConnectionLogin(socket, logins, reason -> closeUnlessRenewed(false));
        this.rates = rates;
        this.inOrder = new SerialExecutor(executor);
        this.sendSoon = ThreadPools.coalescing(task -> ThreadPools.tryExecute(channel.eventLoop(), task), this::send);
        Events events = new Events();
        this.frames = new IncomingFrames(socket, events);
        this.protocol = gateway.connected(this);
        socket.client().servedByGateway(null);
        channel.pipeline().addLast(frames, events);
    }

    /** For what the node sends unasked, the protocol writes to its channel. */
    public ClientSocket socket() {
        return socket;
    }

    public ConnectionLogin login() {
        return login;
    }

    /** Runs the tasks of this connection, one at a time. They must not block. */
    public Executor inOrder() {
        return inOrder;
    }

    /** The context of a call that begins now. The operation applies the limits of the user. */
    public RequestContext context() {
        return socket.context(login.caller());
    }

    /** The context of a call that is part of a request that {@link #admit} has started. It counts for no limit again. */
    public RequestContext admittedContext() {
        return socket.context(login.caller(), true);
    }

    /**
     * Applies the limits of the user to a whole request, for protocols in which one request makes many calls. Starts the request after the
     * earlier ones, when the limits permit it. Both this method and {@code start} run on {@link #inOrder}.
     *
     * @param isQuick whether {@code start} may run on the event loop
     * @throws Refusal if the client has not logged in
     */
    public void admit(ClientRequest request, Usage usage, BooleanSupplier isQuick, Runnable start) {
        login.check();
        RequestContext waiting = usage.outlivesConnection ? context().until(new CompletableFuture<>()) : context();
        CompletableFuture<Void> permit =
                admitted.thenCompose(ok -> rates.admit(waiting, usage.publishedBytes, usage.consumes));
        if (unstarted.get() == 0
                && permit.isDone()
                && !permit.isCompletedExceptionally()
                && (!channel.eventLoop().inEventLoop() || isQuick.getAsBoolean())) {
            start.run();
            return;
        }
        unstarted.incrementAndGet();
        admitted = permit.handle((ok, failure) -> {
            if (failure == null) {
                inOrder.execute(() -> {
                    unstarted.decrementAndGet();
                    start.run();
                });
            } else {
                unstarted.decrementAndGet();
                request.response().completeExceptionally(failure);
            }
            return null;
        });
        if (!admitted.isDone()) {
            readIfPossible();
            admitted.whenComplete((ok, failure) -> readIfPossible());
        }
    }

    private void readIfPossible() {
        channel.eventLoop().execute(frames::resume);
    }

    /**
     * Completes when the limits of the user permit the response to a request that {@link #admit} has started.
     *
     * @param areLeased whether the records are leased to the client
     */
    public CompletableFuture<Void> deliver(int recordBytes, boolean areLeased) {
        return rates.deliver(context(), recordBytes, areLeased);
    }

    private void run(ClientRequest request) {
        try {
            protocol.receive(request);
        } catch (RuntimeException | Error e) { // whatever it is, the client must not wait
            request.response().completeExceptionally(e);
        } finally {
            request.bytes().release();
        }
    }

    /** Sends what is ready, as far as the client reads it. On the event loop. */
    private void send() {
        while (!unanswered.isEmpty() && unanswered.peek().response().isDone() && channel.isWritable()) {
            ClientRequest request = unanswered.remove();
            unansweredBytes -= request.size();
            try {
                ByteBuf response = request.response().join();
                if (response != null) {
                    channel.write(response).addListener(written -> {
                        if (written.isSuccess()) {
                            request.sent().complete(null);
                        }
                    });
                }
            } catch (RuntimeException e) {
                close(e);
                return;
            }
        }
        channel.flush();
        frames.resume();
    }

    /**
     * A client can log in again only when its waiting requests are answered, and then gets some seconds for that. Any other request closes the
     * connection: see {@link #admit}. On the event loop.
     */
    private void closeUnlessRenewed(boolean hasWaited) {
        if (login.isKnown() || !channel.isActive()) {
            return;
        }
        boolean waits = !unanswered.isEmpty();
        if (waits || hasWaited) {
            channel.eventLoop().schedule(() -> closeUnlessRenewed(waits), RENEWAL_SECONDS, TimeUnit.SECONDS);
        } else {
            channel.close();
        }
    }

    private void close(Throwable cause) {
        LOG.info("closing the connection of {}: {}", channel.remoteAddress(), cause.toString());
        LOG.debug("the cause", cause);
        channel.close();
    }

    /** What happens on the event loop. */
    private final class Events extends ChannelInboundHandlerAdapter implements IncomingFrames.Receiver {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            login.startDeadline(channel::close);
        }

        @Override
        public int frameBytes(ByteBuf head) {
            return protocol.frameBytes(head);
        }

        @Override
        public boolean isKnown() {
            return login.isKnown();
        }

        @Override
        public CompletableFuture<RequestMemory.Request> reserve(int requestBytes) {
            return socket.reserve(requestBytes, isUrgent(requestBytes));
        }

        @Override
        public boolean isUrgent(int requestBytes) {
            return requestBytes <= RequestMemory.SMALL_BYTES && unanswered.isEmpty();
        }

        /** While a request waits for the limits of its user, others must not use up the memory for all gateways. */
        @Override
        public boolean wantsMore() {
            return admitted.isDone() && unanswered.size() < UNANSWERED_MAX && unansweredBytes < UNANSWERED_BYTES_MAX;
        }

        @Override
        public void receive(ByteBuf bytes, RequestMemory.Request held) {
            ClientRequest request = new ClientRequest(
                    bytes,
                    bytes.readableBytes(),
                    new CompletableFuture<>(),
                    new CompletableFuture<>(),
                    socket.newResponse(1));
            unanswered.add(request);
            unansweredBytes += request.size();
            Runnable task = () -> run(request);
            if (!protocol.mayBeQuick(bytes) || !inOrder.runIfIdle(task)) {
                inOrder.execute(task);
            }
            request.response().whenComplete((response, failure) -> {
                held.end();
                request.memory().closeAfter(request.sent(), response == null ? 0 : response.writerIndex());
                WakeUps.wake(sendSoon);
            });
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            send();
            if (channel.isWritable()) {
                protocol.writable();
            }
        }

        /** Requests that have arrived still begin: a producer that wants no answers closes without waiting for them. */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            unanswered.forEach(request -> request.response().thenAccept(ReferenceCountUtil::release));
            unanswered.clear();
            inOrder.execute(() -> admitted.whenCompleteAsync((ok, failure) -> protocol.closed(), inOrder));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            close(cause);
        }
    }
}
