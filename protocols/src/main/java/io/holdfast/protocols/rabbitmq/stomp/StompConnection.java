package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.base.Strings;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.PartialBody;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.ContentMemory;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the frames of one STOMP client, logs it in, and gives the further frames to its session. On the event loop. */
final class StompConnection implements CommandConnection.Protocol {
    static final Duration CONNECT_TIME_MAX = Duration.ofSeconds(30);

    /** Smaller headers take no {@link ContentMemory}. */
    private static final int FREE_HEAD_BYTES = 4 << 10;

    private static final String BAD_CONNECT = "Bad CONNECT";

    private final CommandConnection connection;
    private final StompGateway.Shared shared;
    private final BooleanSupplier isDraining;
    private final ContentMemory.Share memory;
    private final StompParser parser;
    private final StompReplyQueue replyQueue;

    /** Null until the client has connected. */
    private @Nullable StompSession session;

    private @Nullable BrokerSession broker;
    /** Null unless a long body without a length is arriving. */
    private @Nullable PartialBody body;
    /** Memory for the headers of the frame that is arriving. */
    private int reservedBytes;

    private boolean isHeard;

    StompConnection(CommandConnection connection, StompGateway.Shared shared, BooleanSupplier isDraining) {
        this.connection = connection;
        this.shared = shared;
        this.isDraining = isDraining;
        this.memory = shared.memory().newShare(connection.socket()::owner);
        this.parser = new StompParser(this::keepPiece);
        this.replyQueue =
                new StompReplyQueue(connection, shared.metrics().errors(), this::stopDeliveries, this::closeBroker);
    }

    private void keepPiece(ByteBuf piece) {
        if (body == null) {
            body = connection.newBody(shared.bodyBytesMax());
        }
        body.add(piece);
    }

    @Override
    public void opened() {
        connection.after(CONNECT_TIME_MAX, this::loginTimedOut);
    }

    @Override
    public void loginTimedOut() {
        if (session == null) {
            fail(BAD_CONNECT, "Send CONNECT within " + CONNECT_TIME_MAX.toSeconds() + " s");
        }
    }

    private void fail(StompError error) {
        fail(error.title, error.detail);
    }

    private void fail(String title, String detail) {
        if (!replyQueue.isEnding()) {
            replyQueue.fail(StompError.fatal(title, detail));
        }
    }

    @Override
    public void closedByOperator(String reason) {
        fail("connection_forced", "CONNECTION_FORCED - " + reason);
    }

    @Override
    public int read(ByteBuf arrived) {
        isHeard = true;
        if (replyQueue.isEnding()) {
            return 0;
        }
        try {
            StompFrame frame = parser.read(arrived);
            countHead();
            if (frame == null) {
                return parser.awaitedBytes();
            }
            PartialBody pieces = body;
            body = null;
            if (pieces == null) {
                handle(frame);
            } else {
                pieces.finish(whole -> handle(
                        new StompFrame(frame.command(), frame.headers(), UnsafeByteOperations.unsafeWrap(whole))));
            }
        } catch (StompError | Refusal e) {
            fail(StompError.of(e));
        }
        return 0;
    }

    private void countHead() {
        int bytes = Math.max(0, parser.headMemoryBytes() - FREE_HEAD_BYTES);
        if (bytes > reservedBytes) {
            memory.take(bytes - reservedBytes);
        } else if (bytes < reservedBytes) {
            memory.release(reservedBytes - bytes);
        }
        reservedBytes = bytes;
    }

    private void handle(StompFrame frame) {
        if (replyQueue.isEnding()) {
            return;
        }
        try {
            if (session == null) {
                connect(frame);
            } else {
                session.handle(replyQueue.version() == StompVersion.V1_0 ? frame.trimmed() : frame);
            }
        } catch (StompError | Refusal e) {
            fail(StompError.of(e));
        }
    }

    private void connect(StompFrame frame) {
        if (!frame.command().equals("CONNECT") && !frame.command().equals("STOMP")) {
            throw StompError.fatal("Illegal command", "You must log in using CONNECT first");
        }
        if (isDraining.getAsBoolean()) {
            throw stopping();
        }
        ConnectFrame login = ConnectFrame.of(frame);
        connection.socket().identify(Strings.nullToEmpty(login.clientId()), "STOMP " + login.version().text);
        connection.logIn(login.authorization(), refusal -> {
            if (refusal != null) {
                fail(BAD_CONNECT, "Access refused: " + refusal.message());
            } else if (!replyQueue.isEnding()) {
                connection.pauseUntil(open(login)
                        .handleAsync(
                                (opened, failure) -> {
                                    if (failure == null) {
                                        start(login, opened);
                                    } else {
                                        refuseHost(login, Errors.refusal(failure));
                                    }
                                    return null;
                                },
                                connection::execute));
            }
        });
    }

    private void refuseHost(ConnectFrame login, Refusal why) {
        String advice = why.reason() == ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND
                ? ". If that is the name of a server, send the header host:/"
                : "";
        fail(BAD_CONNECT, "Virtual host '" + login.host() + "' access denied: " + why.message() + advice);
    }

    private CompletableFuture<BrokerSession> open(ConnectFrame login) {
        CompletableFuture<BrokerSession> opened = open(login.host())
                .exceptionallyCompose(
                        failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND
                                        && shared.hosts().contains(login.host())
                                ? open(ConnectFrame.DEFAULT_NAMESPACE)
                                : CompletableFuture.failedFuture(failure));
        opened.thenAccept(known -> connection.socket().closed().thenRun(known::close));
        return opened;
    }

    private CompletableFuture<BrokerSession> open(String namespace) {
        return shared.broker()
                .open(
                        connection::context,
                        namespace,
                        why -> connection.execute(() -> replyQueue.fail(StompError.of(why))));
    }

    private void start(ConnectFrame login, BrokerSession opened) {
        if (replyQueue.isEnding()) {
            return;
        }
        String id = "session-" + UUID.randomUUID();
        StompContext context = new StompContext(
                connection,
                replyQueue,
                opened.declarations(),
                opened.view(),
                opened.newChannel(connection.consumers()),
                new UnackedMessages(id),
                shared.metrics(),
                shared.servesJms());
        broker = opened;
        session = new StompSession(context, opened, memory, login.clientId());
        parser.connected(login.version(), shared.bodyBytesMax());
        replyQueue.use(login.version());
        connection
                .output()
                .answer(new StompFrameWriter("CONNECTED", StompVersion.V1_0) // never escaped
                        .header("server", "Holdfast")
                        .header("session", id)
                        .header("heart-beat", login.heartBeats().header())
                        .header("version", login.version().text)
                        .end());
        login.heartBeats().start(connection, this::takeHeard, this::silent);
    }

    private boolean takeHeard() {
        boolean isAlive = isHeard || connection.excusesSilence();
        isHeard = false;
        return isAlive;
    }

    private void silent() {
        fail("Heart-beat timeout", "The client has sent nothing for two intervals of its heart-beat");
    }

    private static StompError stopping() {
        return StompError.fatal("connection_forced", "CONNECTION_FORCED - the node stops: connect to another one");
    }

    /** Answers what the client has sent so far, and tells it to use another node. Any thread. */
    void drain() {
        connection.execute(() -> {
            replyQueue.fail(stopping());
            connection.output().send(); // the loop's next task can be the one that closes the connection
        });
    }

    private void stopDeliveries() {
        if (session != null) {
            session.stop();
        }
    }

    /** The socket can linger for seconds. Exclusive queues and unsettled messages do not wait for that. */
    private void closeBroker() {
        if (broker != null) {
            broker.close();
        }
    }

    @Override
    public void closed() {
        stopDeliveries();
        memory.releaseAll();
    }
}
