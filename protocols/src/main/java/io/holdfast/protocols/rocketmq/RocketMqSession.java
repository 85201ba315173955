package io.holdfast.protocols.rocketmq;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.PushedFrames;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.PartitionPublisher;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One connection: its login, and its requests, which are answered in any order. On the event loop, unless a method says otherwise. */
final class RocketMqSession implements CommandConnection.Protocol {
    /** Clients send heartbeats and refresh their routes every 30 seconds. */
    static final Duration IDLE_MAX = Duration.ofSeconds(120);

    /** A reset discards what the kernel has not sent yet. */
    private static final Duration RECEIPTS_TIME = Duration.ofMillis(100);

    private static final String ACCESS_KEY = "AccessKey";
    private static final int EARLY_LOGIN_BYTES_MAX = 32 << 10;

    private final CommandConnection connection;
    private final RocketMqGateway gateway;
    private final byte[] storeHost;
    private final PartitionPublisher publisher;
    private final HalfMessages halfMessages;
    private final PushedFrames pushed;
    private String replyAddress = "";
    private String accessKey = "";
    private long heardNanos = System.nanoTime();

    RocketMqSession(CommandConnection connection, RocketMqGateway gateway) {
        this.connection = connection;
        this.gateway = gateway;
        publisher = new PartitionPublisher(gateway.core.subjects(), connection::context);
        pushed = new PushedFrames(connection);
        halfMessages = new HalfMessages(gateway.core, this);
        String host = gateway.address.getHost();
        byte[] address = new byte[Integer.BYTES];
        if (InetAddresses.isInetAddress(host)) {
            address = InetAddresses.forString(host).getAddress();
        } else if (connection.socket().channel().localAddress() instanceof InetSocketAddress local) {
            address = local.getAddress().getAddress();
        }
        storeHost = ByteBuffer.allocate(address.length + Integer.BYTES)
                .put(address)
                .putInt(gateway.address.getPort())
                .array();
    }

    /** Any thread. */
    CommandConnection connection() {
        return connection;
    }

    /** Any thread. */
    RequestContext context() {
        return connection.context();
    }

    /** This node's IP address and port, as messages and their ids have them. Any thread. */
    byte[] storeHost() {
        return storeHost;
    }

    /** Any thread. */
    PartitionPublisher publisher() {
        return publisher;
    }

    HalfMessages halfMessages() {
        return halfMessages;
    }

    boolean isDraining() {
        return gateway.connections.isDraining();
    }

    /** Takes what a heartbeat says about the client's producers. */
    void heard(String clientId, List<String> producerGroups) {
        expectReplies(clientId);
        producerGroups.forEach(halfMessages::watch);
    }

    /** Returns the address by which replies reach this connection. Any thread. */
    String expectReplies(String clientId) {
        if (clientId.length() > ReplyRouter.CLIENT_CHARACTERS_MAX) {
            throw Refusal.invalid("use a client id of at most " + ReplyRouter.CLIENT_CHARACTERS_MAX + " characters");
        }
        String address = ReplyRouter.address(context().principal(), clientId);
        connection.execute(() -> {
            gateway.replies.add(address, this);
            if (!address.equals(replyAddress)) {
                gateway.replies.remove(replyAddress, this);
            }
            replyAddress = address;
        });
        return address;
    }

    @Override
    public void opened() {
        // If the process dies, the kernel then resets the connection. After a plain close, clients of version 4 wait
        // for their timeout.
        connection.socket().channel().config().setOption(ChannelOption.SO_LINGER, 0);
        connection.every(IDLE_MAX.dividedBy(12), () -> {
            if (connection.excusesSilence()) {
                heardNanos = System.nanoTime();
            } else if (System.nanoTime() - heardNanos > IDLE_MAX.toNanos()) {
                connection.close();
            }
        });
    }

    @Override
    public int read(ByteBuf arrived) {
        heardNanos = System.nanoTime();
        if (arrived.readableBytes() < FrameCodec.PREFIX_BYTES) {
            return 0;
        }
        try {
            int size = FrameCodec.frameBytes(arrived);
            if (arrived.readableBytes() < size) {
                return logsInBeforeBody(arrived) ? 0 : size;
            }
            RocketMqFrame frame = FrameCodec.decode(arrived.readSlice(size));
            if (hasNewKey(frame)) {
                logIn(frame, () -> handle(frame, size));
            } else {
                handle(frame, size);
            }
        } catch (Refusal e) {
            fail(RocketMqFrame.oneWay(0, Map.of(), ByteString.EMPTY), e);
        }
        return 0;
    }

    /** The first request can be large, and only a known client gets the memory for that. */
    private boolean logsInBeforeBody(ByteBuf arrived) {
        int size = FrameCodec.headBytes(arrived);
        if (!connection.login().isRequired() || !accessKey.isEmpty() || size > EARLY_LOGIN_BYTES_MAX) {
            return false;
        }
        if (arrived.readableBytes() >= size) {
            RocketMqFrame head = FrameCodec.decode(arrived.slice(arrived.readerIndex(), size));
            if (!hasNewKey(head)) {
                return false;
            }
            logIn(head, () -> {});
        }
        return true;
    }

    private boolean hasNewKey(RocketMqFrame request) {
        return connection.login().isRequired()
                && !request.text(ACCESS_KEY, accessKey).equals(accessKey);
    }

    /** The signature cannot be checked, because the cluster stores only hashes. So the access key is the secret. */
    private void logIn(RocketMqFrame request, Runnable then) {
        accessKey = request.text(ACCESS_KEY);
        connection.logIn(Logins.authorization(null, accessKey), refusal -> {
            if (refusal == null) {
                then.run();
            } else {
                fail(request, refusal);
            }
        });
    }

    private void handle(RocketMqFrame request, int bytes) {
        if (request.isResponse()) { // some clients answer one-way requests
            return;
        }
        CompletableFuture<Response> response = FutureFailures.caught(() -> {
            connection.login().check();
            return gateway.requests.handle(this, request);
        });
        connection.holdUntil(
                response.exceptionally(RocketMqError::response).thenAccept(result -> answer(request, result)), bytes);
    }

    private void answer(RocketMqFrame request, Response response) {
        if (!request.isOneWay() && response.code() != Response.SENT.code()) {
            connection
                    .output()
                    .answer(FrameCodec.encode(request.answer(response)).toByteArray());
        }
    }

    /** Answers with messages, within the memory for responses: see {@link CommandConnection#deliverResult}. A handler returns the result. */
    CompletableFuture<Response> deliver(
            RocketMqFrame request, Function<RequestContext, CompletableFuture<Response>> calls) {
        return connection
                .deliverResult(
                        calls,
                        response -> response.body().size(),
                        response -> connection.output().delivery(FrameCodec.encode(request.answer(response))))
                .thenApply(ok -> Response.SENT);
    }

    /** Sends a one-way request without a body, unless the client has stopped reading. Any thread. */
    void tell(int code, Map<String, String> fields) {
        if (!connection.output().hasManyAnswers()) {
            connection
                    .output()
                    .answer(FrameCodec.encode(RocketMqFrame.oneWay(code, fields, ByteString.EMPTY))
                            .toByteArray());
        }
    }

    /** Sends a one-way request with a message, when the client has read the earlier ones. Any thread. */
    CompletableFuture<Void> push(int code, Map<String, String> fields, ByteString body) {
        return pushed.push(FrameCodec.encode(RocketMqFrame.oneWay(code, fields, body)));
    }

    /** Any thread. */
    boolean hasRoomToPush() {
        return pushed.hasRoom();
    }

    /** The client then repeats its unanswered sends at another broker. */
    void resetAfterReceipts() {
        publisher
                .stored()
                .thenRun(() ->
                        connection.after(RECEIPTS_TIME, connection.socket().channel()::close));
    }

    private void fail(RocketMqFrame request, Refusal why) {
        gateway.metrics.errors().inc();
        connection
                .output()
                .answer(FrameCodec.encode(request.answer(RocketMqError.response(why)))
                        .toByteArray());
        connection.close();
    }

    @Override
    public void loginTimedOut() {
        gateway.metrics.errors().inc();
        connection.close();
    }

    @Override
    public void closed() {
        halfMessages.close();
        gateway.replies.remove(replyAddress, this);
    }
}
