package io.holdfast.protocols.jms.amqp10;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.protocols.jms.AmqpNesting;
import io.holdfast.protocols.jms.AmqpValues;
import io.holdfast.protocols.jms.JmsContext;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.protocols.jms.LibraryField;
import io.holdfast.record.DeclaredNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.ConnectionState;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.impl.ProtonEngineConfiguration;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

/** Gives the frames of one client to the engine of protonj2, one at a time, and opens and closes the connection. On the event loop. */
final class Amqp10Connection implements CommandConnection.Protocol {
    private static final int FRAME_BYTES_MAX = 128 << 10;
    private static final int MAGIC = 0x414d5150;
    private static final int SESSIONS_MAX = 2_048;
    private static final int ENGINE_BYTES = 16 << 10;
    private static final long SILENCE_MS = 60_000;
    private static final long BEAT_MS_MIN = 100;
    private static final byte[] EMPTY_FRAME = {0, 0, 0, 8, 2, 0, 0, 0};
    private static final String VIRTUAL_HOST = "vhost:";
    private static final String SOLE_CONNECTION = "sole-connection-for-container";
    /** The first one with the addresses that a node takes. RabbitMQ's clients refuse an older one, and expect more of a newer one. */
    private static final String RABBITMQ_VERSION = "4.0.0";

    private static final LibraryField INBOUND_BYTES_MAX =
            new LibraryField(ProtonEngineConfiguration.class, "effectiveMaxInboundFrameSize");

    private final CommandConnection connection;
    private final JmsContext shared;
    private final BooleanSupplier isDraining;
    private final Engine engine;
    private final Connection amqp;
    private @Nullable Amqp10Links links;
    private long heardNanos;

    Amqp10Connection(CommandConnection connection, JmsContext shared, boolean usesSasl, BooleanSupplier isDraining) {
        this.connection = connection;
        this.shared = shared;
        this.isDraining = isDraining;
        engine = usesSasl ? EngineFactory.PROTON.createEngine() : EngineFactory.PROTON.createNonSaslEngine();
        if (usesSasl) {
            engine.saslDriver().setMaxFrameSize(Logins.BYTES_MAX);
            // protonj2 applies that setting only after the login, and takes 512 bytes until then.
            INBOUND_BYTES_MAX.set(engine.configuration(), (long) Logins.BYTES_MAX);
            engine.saslDriver().server().setListener(new Amqp10Sasl(connection));
        }
        String name = "holdfast-" + shared.gateway().catalog().nodeId();
        amqp = engine.outputConsumer(this::write)
                .start()
                .setContainerId(name)
                .setMaxFrameSize(FRAME_BYTES_MAX)
                .setChannelMax(SESSIONS_MAX - 1)
                .setIdleTimeout(SILENCE_MS / 2)
                .setOfferedCapabilities(
                        Amqp10Addresses.symbols("ANONYMOUS-RELAY", "DELAYED_DELIVERY", "SHARED-SUBS", SOLE_CONNECTION))
                .setProperties(Map.of(
                        Symbol.valueOf("product"),
                        "Holdfast",
                        Symbol.valueOf("version"),
                        RABBITMQ_VERSION,
                        Symbol.valueOf("node"),
                        name))
                .openHandler(opened -> open())
                .closeHandler(closed -> closeAsAsked());
    }

    /** Fails unless this version of protonj2 has the field. */
    static void checkLibrary() {
        // The first call of a method initializes the class.
    }

    private void write(ProtonBuffer frame) {
        if (engine.isFailed()) {
            return;
        }
        byte[] bytes = AmqpValues.bytes(frame);
        if (links != null && links.isDelivering) {
            connection.output().delivery(bytes, bytes.length);
        } else {
            connection.output().answer(bytes);
        }
    }

    @Override
    public void opened() {
        connection.socket().setProtocol(Amqp10Gateway.NAME);
        connection.socket().takeMemory(ENGINE_BYTES);
        connection.after(JmsContext.HANDSHAKE_TIMEOUT, () -> {
            if (links == null) {
                loginTimedOut();
            }
        });
    }

    @Override
    public int read(ByteBuf arrived) {
        heardNanos = System.nanoTime();
        if (arrived.readableBytes() < EMPTY_FRAME.length) {
            return 0;
        }
        int start = arrived.getInt(arrived.readerIndex());
        int size = start == MAGIC && links == null ? Long.BYTES : start;
        int bytesMax = links == null ? Logins.BYTES_MAX : FRAME_BYTES_MAX;
        if (size < EMPTY_FRAME.length || size > bytesMax) {
            fail(Amqp10Errors.of(
                    ConnectionError.FRAMING_ERROR,
                    "send frames of " + EMPTY_FRAME.length + " to " + bytesMax + " bytes"));
            return 0;
        }
        if (arrived.readableBytes() < size) {
            return size;
        }
        ingest(ByteBufUtil.getBytes(arrived.readSlice(size)));
        return 0;
    }

    private void ingest(byte[] frame) {
        try {
            if (links != null) {
                links.frameBytes = frame.length;
            }
            checkPerformative(ByteBuffer.wrap(frame));
            engine.ingest(AmqpValues.buffer(frame));
        } catch (RuntimeException e) {
            engine.engineFailed(e);
        }
        if (engine.isFailed()) {
            Throwable cause = Throwables.getRootCause(engine.failureCause());
            fail(
                    cause instanceof Refusal
                            ? Amqp10Errors.of(cause)
                            : Amqp10Errors.of(
                                    AmqpError.DECODE_ERROR, "send valid frames of AMQP 1.0: " + cause.getMessage()));
        } else if (amqp.isLocallyClosed()) {
            connection.close();
        }
    }

    /** The byte after the size of a frame tells where its body begins, in words. The engine refuses a wrong one. */
    private static void checkPerformative(ByteBuffer frame) {
        int body = Integer.BYTES * Byte.toUnsignedInt(frame.get(Integer.BYTES));
        if (body >= EMPTY_FRAME.length && body < frame.limit()) {
            AmqpNesting.checkFirst(frame.position(body));
        }
    }

    private void open() {
        String clientId = Strings.nullToEmpty(amqp.getRemoteContainerId());
        String host = Strings.nullToEmpty(amqp.getRemoteHostname());
        Map<Symbol, Object> properties = Objects.requireNonNullElse(amqp.getRemoteProperties(), Map.of());
        connection
                .socket()
                .identify(
                        clientId,
                        properties.getOrDefault(Symbol.valueOf("product"), "") + " "
                                + properties.getOrDefault(Symbol.valueOf("version"), ""));
        boolean isSole = Amqp10Addresses.has(amqp.getRemoteDesiredCapabilities(), SOLE_CONNECTION);
        connection.pauseUntil(FutureFailures.caught(() -> {
                    if (isDraining.getAsBoolean()) {
                        throw Refusal.stopping();
                    }
                    return JmsSession.open(
                            connection,
                            shared,
                            host.startsWith(VIRTUAL_HOST) ? host.substring(VIRTUAL_HOST.length()) : DeclaredNames.ROOT,
                            clientId,
                            why -> fail(Amqp10Errors.of(why)));
                })
                .thenCompose(jms -> jms.declarations()
                        .claimClientId(isSole ? clientId : "")
                        .thenRunAsync(() -> start(jms), connection.loop()))
                .exceptionallyAsync(
                        failure -> {
                            fail(Amqp10Errors.ofOpen(failure));
                            return null;
                        },
                        connection.loop()));
    }

    private void start(JmsSession jms) {
        if (connection.output().hasEnded()) {
            return;
        }
        links = new Amqp10Links(connection, jms, amqp, shared.messageBytesMax(), this::fail);
        amqp.open();
        long wanted = amqp.getRemoteIdleTimeout() == 0 ? SILENCE_MS : amqp.getRemoteIdleTimeout();
        connection.every(
                Duration.ofMillis(Longs.constrainToRange(wanted / 2, BEAT_MS_MIN, SILENCE_MS / 4)), this::beat);
    }

    private void beat() {
        heardNanos = connection.excusesSilence() ? System.nanoTime() : heardNanos;
        if (System.nanoTime() - heardNanos > TimeUnit.MILLISECONDS.toNanos(SILENCE_MS)) {
            fail(Amqp10Errors.of(
                    AmqpError.RESOURCE_LIMIT_EXCEEDED, "the client has sent nothing for twice the idle timeout"));
        } else {
            connection.output().answer(EMPTY_FRAME);
        }
    }

    /** When the client has the answer, its settlements have taken effect. */
    private void closeAsAsked() {
        connection.pauseUntil(endLinks(Verdict.UNSEEN).thenRunAsync(() -> close(null), connection.loop()));
    }

    private CompletableFuture<?> endLinks(Verdict unsettled) {
        return links == null ? CompletableFuture.completedFuture(null) : links.endAll(unsettled);
    }

    private void fail(ErrorCondition error) {
        shared.metrics().errors().inc();
        close(error);
        closed();
    }

    /** It writes the last frame itself, because that of an engine that has failed does not tell the client what to do. */
    private void close(@Nullable ErrorCondition error) {
        if (amqp.isRemotelyOpen() && amqp.getState() == ConnectionState.IDLE && engine.isRunning()) {
            amqp.setProperties(Map.of(Symbol.valueOf("amqp:connection-establishment-failed"), true))
                    .open();
        }
        if (amqp.isLocallyOpen()) {
            byte[] close = AmqpValues.write(new Close().setError(error)).toByteArray();
            connection
                    .output()
                    .answer(ByteBuffer.wrap(Bytes.concat(EMPTY_FRAME, close))
                            .putInt(EMPTY_FRAME.length + close.length)
                            .array());
        }
        connection.close();
    }

    @Override
    public void loginTimedOut() {
        closedByOperator("open the connection within " + JmsContext.HANDSHAKE_TIMEOUT.toSeconds() + " s");
    }

    @Override
    public void closedByOperator(String reason) {
        fail(Amqp10Errors.of(ConnectionError.CONNECTION_FORCED, reason));
    }

    /** Answers the messages so far, and tells the client to use another node. Any thread. */
    void drain() {
        connection.execute(() -> connection.pauseUntil(
                (links == null ? CompletableFuture.<Void>completedFuture(null) : links.jms.close())
                        .thenRunAsync(
                                () -> closedByOperator("connect to another node: this one stops"), connection.loop())));
    }

    @Override
    public void closed() {
        endLinks(Verdict.RELEASE);
    }
}
