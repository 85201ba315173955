package io.holdfast.protocols.jms.openwire;

import com.google.common.base.Strings;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.Takeovers;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.jms.JmsContext;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.protocols.jms.OpenWireValues;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBuf;
import jakarta.jms.InvalidClientIDException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.activemq.command.BrokerId;
import org.apache.activemq.command.BrokerInfo;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionControl;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.KeepAliveInfo;
import org.apache.activemq.command.ShutdownInfo;
import org.apache.activemq.command.WireFormatInfo;
import org.apache.activemq.util.ByteSequence;
import org.jspecify.annotations.Nullable;

/** Reads the frames of one client of OpenWire, logs it in, and gives the further commands to its session. On the event loop. */
final class OpenWireConnection implements CommandConnection.Protocol {
    private static final long SILENCE_MS = 30_000;
    private static final long SILENCE_MS_MIN = 300;
    private static final int BEATS_PER_SILENCE = 3;
    /** A silent node delays a reconnection so long. So does a refusal, because the client repeats its attempt at once. */
    private static final Duration TAKEOVER_WAIT = Duration.ofSeconds(1);

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final CommandConnection connection;
    private final JmsContext shared;
    private final Takeovers takeovers;
    private final BooleanSupplier isDraining;
    private final OpenWireOutput output;
    private @Nullable OpenWireSession session;
    private boolean isNegotiated;
    private int silentBeats;

    OpenWireConnection(
            CommandConnection connection, JmsContext shared, Takeovers takeovers, BooleanSupplier isDraining) {
        this.connection = connection;
        this.shared = shared;
        this.takeovers = takeovers;
        this.isDraining = isDraining;
        output = new OpenWireOutput(connection, shared.metrics().errors(), this::closed);
    }

    @Override
    public void opened() {
        connection.after(JmsContext.HANDSHAKE_TIMEOUT, () -> {
            if (!isNegotiated) {
                loginTimedOut();
            }
        });
    }

    @Override
    public int read(ByteBuf arrived) {
        silentBeats = 0;
        if (arrived.readableBytes() < Integer.BYTES) {
            return 0;
        }
        long size = Integer.BYTES + arrived.getUnsignedInt(arrived.readerIndex());
        int bytesMax = session == null ? Logins.BYTES_MAX : shared.messageBytesMax();
        try {
            if (size - Integer.BYTES > bytesMax) {
                throw Refusal.invalid("send frames of at most " + bytesMax + " bytes, not " + size);
            }
            if (arrived.readableBytes() < size) {
                return (int) size;
            }
            handle(output.codec.read(arrived.readSlice((int) size)));
        } catch (Refusal e) {
            output.fail(e);
        }
        return 0;
    }

    private void handle(Command command) {
        if (!isNegotiated) {
            negotiate(command);
        } else if (command instanceof KeepAliveInfo) {
            if (command.isResponseRequired()) {
                output.send(new KeepAliveInfo());
            }
        } else if (command instanceof ShutdownInfo) {
            output.close();
        } else if (session != null) {
            session.handle(command);
        } else if (command instanceof ConnectionInfo info) {
            logIn(info);
        } else if (!(command instanceof ConnectionControl)) {
            throw Refusal.invalid("send ConnectionInfo first");
        }
    }

    private void negotiate(Command first) {
        if (!(first instanceof WireFormatInfo theirs)
                || !theirs.isValid()
                || theirs.getVersion() < OpenWireCodec.VERSION_MIN) {
            throw Refusal.invalid(
                    "begin with the WireFormatInfo of OpenWire " + OpenWireCodec.VERSION_MIN + " or later");
        }
        Map<String, Object> wishes = OpenWireValues.readMap(OpenWireCodec.bytes(theirs.getMarshalledProperties()));
        isNegotiated = true;
        WireFormatInfo own = new WireFormatInfo();
        own.setVersion(OpenWireCodec.VERSION_MAX);
        // A client checks the size of its frames only in the tight encoding.
        own.setMarshalledProperties(new ByteSequence(OpenWireValues.writeMap(Map.of(
                        "TcpNoDelayEnabled",
                        true,
                        "TightEncodingEnabled",
                        true,
                        "MaxFrameSizeEnabled",
                        true,
                        "MaxInactivityDuration",
                        SILENCE_MS,
                        "MaxInactivityDurationInitalDelay",
                        SILENCE_MS / BEATS_PER_SILENCE,
                        "MaxFrameSize",
                        (long) shared.messageBytesMax(),
                        "ProviderName",
                        "Holdfast"))
                .toByteArray()));
        output.send(own);
        output.codec = new OpenWireCodec(
                Math.min(theirs.getVersion(), OpenWireCodec.VERSION_MAX),
                Boolean.TRUE.equals(wishes.get("TightEncodingEnabled")));
        BrokerInfo broker = new BrokerInfo();
        broker.setBrokerName("holdfast-" + shared.gateway().catalog().nodeId());
        broker.setBrokerId(new BrokerId(broker.getBrokerName()));
        output.send(broker);
        connection
                .socket()
                .identify(
                        "",
                        wishes.getOrDefault("ProviderName", "OpenWire") + " "
                                + wishes.getOrDefault("ProviderVersion", ""));
        if (wishes.get("MaxInactivityDuration") instanceof Long ms && ms > 0) {
            connection.every(
                    Duration.ofMillis(Longs.constrainToRange(ms, SILENCE_MS_MIN, SILENCE_MS) / BEATS_PER_SILENCE),
                    this::beat);
        }
    }

    private void beat() {
        silentBeats = connection.excusesSilence() ? 0 : silentBeats + 1;
        if (silentBeats > BEATS_PER_SILENCE + 1) {
            output.fail(Refusal.invalid("the client has sent nothing for its maxInactivityDuration"));
        } else {
            output.send(new KeepAliveInfo());
        }
    }

    /** OpenWire has no virtual hosts, so a namespace and a backslash can precede the name of the user. */
    private void logIn(ConnectionInfo info) {
        output.reconnects = info.isFaultTolerant();
        String name = Strings.nullToEmpty(info.getUserName());
        int backslash = name.lastIndexOf('\\');
        connection.logIn(
                info.getPassword() == null
                        ? null
                        : Logins.authorization(name.substring(backslash + 1), info.getPassword()),
                refusal -> connect(info, backslash < 0 ? DeclaredNames.ROOT : name.substring(0, backslash), refusal));
    }

    private void connect(ConnectionInfo info, String namespace, @Nullable Refusal refusal) {
        String clientId = Objects.toString(info.getClientId(), String.valueOf(info.getConnectionId()));
        connection.socket().identify(clientId, "");
        CompletableFuture<Void> opened = refusal != null || isDraining.getAsBoolean()
                ? CompletableFuture.failedFuture(refusal == null ? Refusal.stopping() : refusal)
                : JmsSession.open(connection, shared, namespace, clientId, output::fail)
                        .thenCompose(jms -> takeOver(info, namespace, jms)
                                .thenRunAsync(
                                        () -> session = new OpenWireSession(jms, output, shared.bodyBytesMax()),
                                        connection.loop()));
        connection.pauseUntil(output.answer(info, opened).thenRun(() -> {
            if (session == null) {
                output.close();
            }
        }));
    }

    /** As in ActiveMQ, the last connection with an id wins. The earlier one has the client id, the temporary destinations and messages. */
    private CompletableFuture<Void> takeOver(ConnectionInfo info, String namespace, JmsSession jms) {
        String id = OpenWireSession.checked(info.getConnectionId()).toString();
        CompletableFuture<Void> ended =
                info.isFailoverReconnect() ? takeovers.endEarlier(connection, namespace, id) : DONE;
        takeovers.register(
                connection,
                namespace,
                id,
                () -> DONE.thenRunAsync(output::close, connection.loop())
                        .thenComposeAsync(ok -> jms.close(), connection.loop()));
        if (!info.isFailoverReconnect()) {
            return claim(jms);
        }
        CompletableFuture<Void> waited = new CompletableFuture<>();
        connection.schedule(TAKEOVER_WAIT, () -> waited.complete(null));
        return CompletableFuture.anyOf(ended, waited)
                .thenCompose(ok -> claim(jms))
                .exceptionallyCompose(
                        tooEarly -> CompletableFuture.allOf(ended, waited).thenCompose(ok -> claim(jms)));
    }

    private static CompletableFuture<Void> claim(JmsSession jms) {
        return jms.declarations()
                .claimClientId(jms.clientId())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_QUEUE_LOCKED
                                ? new InvalidClientIDException(
                                        "choose another client id: '" + jms.clientId() + "' is already connected")
                                : failure));
    }

    @Override
    public void loginTimedOut() {
        output.fail(Refusal.of(
                ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                "log in within " + JmsContext.HANDSHAKE_TIMEOUT.toSeconds() + " s"));
    }

    @Override
    public void closedByOperator(String reason) {
        output.fail(Refusal.invalid(reason));
    }

    /** Answers the commands so far, so that the client need not repeat them, and closes. Any thread. */
    void drain() {
        connection.execute(() -> connection.pauseUntil(
                (session == null ? DONE : session.close()).thenRunAsync(output::close, connection.loop())));
    }

    @Override
    public void closed() {
        if (session != null) {
            session.close();
        }
    }
}
