package io.holdfast.protocols.mqtt.wire;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.protocols.mqtt.session.ClientSession;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that the handlers of one MQTT connection share: its session, its pending replies, and how it ends. On the event loop. */
final class MqttContext {
    private static final Logger LOG = LoggerFactory.getLogger(MqttContext.class);
    /** How long a connection that ends waits for the answers before its last packet. */
    private static final Duration LAST_ANSWERS_TIME_MAX = Duration.ofSeconds(3);

    final CommandConnection connection;
    final ClientSession session;
    final ReplyPackets replies;
    final MqttReplyQueue replyQueue;
    final GatewayMetrics metrics;

    private final String clientId;
    private final long expirySeconds;
    private boolean isEnding;
    private int countedSubscriptions;

    MqttContext(
            CommandConnection connection,
            ClientSession session,
            SessionRequest request,
            ReplyPackets replies,
            GatewayMetrics metrics) {
        this.connection = connection;
        this.session = session;
        this.replies = replies;
        this.replyQueue = new MqttReplyQueue(connection);
        this.metrics = metrics;
        this.clientId = request.clientId();
        this.expirySeconds = request.expirySeconds();
    }

    void send(byte[] packet) {
        if (packet.length <= replies.packetBytesMax()) {
            connection.output().answer(packet);
        }
    }

    /** Brings the metric up to date. */
    void countSubscriptions() {
        int count = isEnding ? 0 : session.subscriptions();
        metrics.consumers().inc(count - countedSubscriptions);
        countedSubscriptions = count;
    }

    /** Whether the session is closed. Further packets have no effect. */
    boolean isEnding() {
        return isEnding;
    }

    /** The client has sent DISCONNECT. Its socket closes when the cluster knows, so a new connection finds the session as it was left. */
    void leave(boolean publishWill, SentProperties properties) {
        long newExpiry = properties.number(MqttProperties.SESSION_EXPIRY_INTERVAL, expirySeconds);
        if (expirySeconds == 0 && newExpiry > 0) {
            throw MqttError.violation("set a session expiry in CONNECT: DISCONNECT can only change it");
        }
        replyQueue.after(closeSession(publishWill, newExpiry), none -> connection.close());
    }

    /** Ends the connection for an error. */
    void fail(ReasonCode code, String detail) {
        if (!isEnding) {
            metrics.errors().inc();
            LOG.info(
                    "closing the connection of the MQTT client '{}' at {}: {}",
                    ReplyPackets.printable(clientId),
                    connection.socket().address(),
                    ReplyPackets.printable(detail));
            end(code, detail);
        }
    }

    /** For a packet that gets no answer. The client sends it again on its next connection, and all later ones too. */
    void failInsteadOfAnswer(Refusal why) {
        replyQueue.discard();
        fail(ReasonCode.ofDisconnect(why), why.message());
        replyQueue.next(connection::close); // if the connection was ending already, its last packet is gone too
    }

    /** Sends the answers that wait, and then closes the connection. The will is published. */
    void end(ReasonCode code, String detail) {
        if (isEnding) {
            return;
        }
        closeSession(true, expirySeconds);
        Runnable last = () -> {
            if (replies.isV5()) {
                send(replies.disconnect(code, detail));
            }
            connection.close();
        };
        replyQueue.next(last);
        connection.after(LAST_ANSWERS_TIME_MAX, last);
    }

    /** The socket has closed. */
    void closed() {
        replyQueue.discard();
        if (!isEnding) {
            closeSession(true, expirySeconds);
        }
    }

    private CompletableFuture<Void> closeSession(boolean publishWill, long newExpirySeconds) {
        isEnding = true;
        countSubscriptions();
        return session.close(publishWill, newExpirySeconds);
    }
}
