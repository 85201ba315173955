package io.holdfast.node.gateway.kafka;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.log.KafkaProduce;
import io.holdfast.node.gateway.kafka.share.KafkaShares;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import io.holdfast.node.gateway.kafka.wire.KafkaRequest;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.security.UserAuthenticator;
import io.holdfast.node.security.UserRates;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection. Requests are answered in the order in which they came. {@link RequestOrder} decides when
 * each one begins. The connection is not read while much is unanswered.
 */
final class KafkaConnection extends ChannelInboundHandlerAdapter implements KafkaFrames.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final int UNANSWERED_MAX = 64;
    private static final long UNANSWERED_BYTES_MAX = 16 << 20;
    /** By then, a client must have logged in. Others could keep it from connecting with connections that do nothing. */
    private static final int LOGIN_SECONDS_MAX = 30;

    private static final Set<KafkaApi> BEFORE_LOGIN =
            EnumSet.of(KafkaApi.API_VERSIONS, KafkaApi.SASL_HANDSHAKE, KafkaApi.SASL_AUTHENTICATE);

    private static final Set<KafkaApi> WHILE_LOADING =
            Set.of(KafkaApi.METADATA, KafkaApi.PRODUCE, KafkaApi.FETCH, KafkaApi.LIST_OFFSETS);

    private final Channel channel;
    private final ClusterState state;
    private final KafkaCalls calls;
    private final UserAuthenticator authenticator;
    private final AccessControl access;
    private final UserConnections.Connection counted;
    private final KafkaFrames frames;
    private final UserRates rates;
    private final Executor inOrder;
    private final KafkaProduce produce;

    private final KafkaSasl sasl;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final RequestOrder order;
    private final Deque<Answer> answers = new ArrayDeque<>();
    private long unansweredBytes;
    /** Completes when the last request may begin. */
    private volatile CompletableFuture<Void> admitted = CompletableFuture.completedFuture(null);

    private volatile @Nullable Caller caller;

    /** Null until the client is a share consumer. */
    private @Nullable KafkaShares shares;

    /** @param response null for a request that gets none */
    private record Answer(
            int requestBytes, CompletableFuture<@Nullable ByteBuf> response, CompletableFuture<Void> sent) {}

    KafkaConnection(
            Channel channel,
            NodeContext node,
            KafkaCalls calls,
            GatewayOperations operations,
            UserAuthenticator authenticator,
            UserConnections.Connection counted,
            ArrivalMemory memory) {
        this.channel = channel;
        this.state = node.state();
        this.calls = calls;
        this.authenticator = authenticator;
        this.access = node.access();
        this.counted = counted;
        this.frames = new KafkaFrames(channel, memory, this);
        this.rates = operations.guard().rates();
        this.inOrder = MoreExecutors.newSequentialExecutor(node.executor());
        this.order = new RequestOrder(inOrder, closed);
        this.sasl = new KafkaSasl(node.state(), authenticator, this);
        this.produce = new KafkaProduce(node, operations, this::context);
    }

    /** The handler that comes before this one in the pipeline. */
    KafkaFrames frames() {
        return frames;
    }

    /** Who sends requests over this connection, and from where. */
    RequestContext context() {
        Caller known = caller;
        if (known == null) {
            known = authenticate(null);
        }
        return new RequestContext(
                known, address(), System.nanoTime() + RequestContext.DEADLINE_DEFAULT.toNanos(), false, true, closed);
    }

    /**
     * Ends the search for who the client is.
     *
     * @throws Refusal if the user has too many connections, or another user has logged in before: its requests may still be under way
     */
    void become(Caller found) {
        Caller before = caller;
        if (before != null
                && before.principal().kind() != Principal.Kind.ANONYMOUS
                && !before.principal().equals(found.principal())) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    "open a new connection: another user has logged in on this one");
        }
        counted.usedBy(found.principal());
        caller = found;
    }

    KafkaSasl sasl() {
        return sasl;
    }

    /** The address of the client. */
    String address() {
        return channel.remoteAddress() instanceof InetSocketAddress from
                ? InetAddresses.toUriString(from.getAddress())
                : "";
    }

    /**
     * Learns who the client is.
     *
     * @param authorization as in HTTP; null to know the client by its certificate
     * @throws Refusal if the password is wrong, or the user has too many connections
     */
    Caller authenticate(@Nullable String authorization) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        SSLSession session = tls == null ? null : tls.engine().getSession();
        Caller found = authenticator.authenticate(address(), authorization, session);
        become(found);
        return found;
    }

    @Override
    public boolean isKnown() {
        try {
            access.checkKnown(context().caller());
            return true;
        } catch (Refusal e) {
            return false;
        }
    }

    KafkaProduce produce() {
        return produce;
    }

    synchronized KafkaShares shares() {
        if (shares == null) {
            shares = calls.newShares();
        }
        return shares;
    }

    private synchronized void closeShares() {
        if (shares != null) {
            shares.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel.eventLoop()
                .schedule(
                        () -> {
                            if (!isKnown()) {
                                channel.close();
                            }
                        },
                        LOGIN_SECONDS_MAX,
                        TimeUnit.SECONDS);
    }

    @Override
    public Principal sender() {
        return counted.lastUser();
    }

    @Override
    public void receive(ByteBuf bytes, RequestMemory.Request held) {
        Answer answer = new Answer(bytes.readableBytes(), new CompletableFuture<>(), new CompletableFuture<>());
        answers.add(answer);
        unansweredBytes += answer.requestBytes;
        inOrder.execute(() -> run(bytes, answer));
        answer.response.whenComplete((response, failure) -> {
            held.end();
            channel.eventLoop().execute(this::send);
        });
    }

    /** While a request waits for the limits of its user, others must not use up the memory for all gateways. */
    @Override
    public boolean wantsMore() {
        return admitted.isDone() && answers.size() < UNANSWERED_MAX && unansweredBytes < UNANSWERED_BYTES_MAX;
    }

    private void readIfPossible() {
        channel.eventLoop().execute(frames::resume);
    }

    private static KafkaRequest read(ByteBuf bytes) {
        try {
            return KafkaRequest.read(bytes.nioBuffer());
        } finally {
            bytes.release();
        }
    }

    private void run(ByteBuf bytes, Answer answer) {
        try {
            if (sasl.expectsBareMessage()) {
                byte[] message = ByteBufUtil.getBytes(bytes);
                bytes.release();
                answer.response.complete(sasl.authenticateBare(message));
                return;
            }
            KafkaRequest request = read(bytes);
            checkLoaded(request.api());
            if (BEFORE_LOGIN.contains(request.api())) {
                run(request, answer);
                return;
            }
            RequestContext context = context();
            access.checkKnown(context.caller());
            int published = request.api() == KafkaApi.PRODUCE ? answer.requestBytes : 0;
            // With acks=0, records wait for the limits of their user also after the connection has closed. Other
            // producers repeat them.
            boolean outlivesConnection = request.body() instanceof ProduceRequestData records && records.acks() == 0;
            RequestContext waiting = outlivesConnection ? context.until(new CompletableFuture<>()) : context;
            admitted = admitted.thenCompose(
                            ok -> rates.admit(waiting, published, request.api().consumes()))
                    .handle((ok, failure) -> {
                        if (failure == null) {
                            inOrder.execute(() -> order.begin(
                                    request.api(), answer.response, answer.sent, () -> run(request, answer)));
                        } else {
                            answer.response.completeExceptionally(failure);
                        }
                        return null;
                    });
            if (!admitted.isDone()) {
                readIfPossible();
                admitted.whenComplete((ok, failure) -> readIfPossible());
            }
        } catch (RuntimeException | Error e) { // whatever it is, the client must not wait
            answer.response.completeExceptionally(e);
        }
    }

    /**
     * Clients take an unknown user, a missing permission or a missing offset for final, but they repeat a request whose connection closes.
     * So a node that still loads its metadata serves only records, and only if it checks no users.
     */
    private void checkLoaded(KafkaApi api) {
        if (api != KafkaApi.API_VERSIONS && (access.isEnforced() || !WHILE_LOADING.contains(api))) {
            state.checkLoaded();
        }
    }

    private void run(KafkaRequest request, Answer answer) {
        try {
            calls.answer(this, request)
                    .thenCompose(body -> counted(request, body))
                    .whenComplete((response, failure) -> {
                        if (failure != null) {
                            answer.response.completeExceptionally(failure);
                        } else {
                            answer.response.complete(response);
                        }
                    });
        } catch (RuntimeException | Error e) { // whatever it is, the client must not wait
            answer.response.completeExceptionally(e);
        }
    }

    /** Completes with the response when the limits of the user permit it. */
    private CompletableFuture<@Nullable ByteBuf> counted(KafkaRequest request, @Nullable ApiMessage body) {
        if (body == null) {
            return CompletableFuture.completedFuture(null);
        }
        ByteBuf response = request.response(body);
        return request.api().consumes()
                ? rates.deliver(context(), KafkaTraffic.recordBytes(body), request.api() == KafkaApi.SHARE_FETCH)
                        .thenApply(ok -> response)
                : CompletableFuture.completedFuture(response);
    }

    /** Sends what is ready, as far as the client reads it. On the event loop. */
    private void send() {
        while (!answers.isEmpty() && answers.peek().response.isDone() && channel.isWritable()) {
            Answer answer = answers.remove();
            unansweredBytes -= answer.requestBytes;
            try {
                ByteBuf response = answer.response.join();
                if (response != null) {
                    channel.write(response).addListener(written -> {
                        if (written.isSuccess()) {
                            answer.sent.complete(null);
                        }
                    });
                }
            } catch (RuntimeException e) {
                LOG.info("closing the connection of {}: {}", channel.remoteAddress(), e.toString());
                LOG.debug("the cause", e);
                channel.close();
                return;
            }
        }
        channel.flush();
        frames.resume();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        send();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed.complete(null);
        counted.closed();
        // Requests that have arrived still begin: with acks=0, a producer closes the connection without waiting for
        // them.
        inOrder.execute(() -> admitted.whenCompleteAsync(
                (ok, failure) -> {
                    produce.close();
                    closeShares();
                },
                inOrder));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.info("closing the connection of {}: {}", channel.remoteAddress(), cause.toString());
        context.close();
    }
}
