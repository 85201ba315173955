package io.holdfast.node.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.security.AccessGuard;
import io.holdfast.node.security.AuditLog;
import io.holdfast.node.security.UserAuthenticator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that have not logged in to a secured cluster. */
class KafkaConnectionTest {
    private static final short VERSION = 8;
    private static final short HEADER_VERSION = 1;
    private static final int MEMORY = 1 << 20;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ClusterState state = new ClusterState("cluster", 1);
    private final UserAuthenticator authenticator = new UserAuthenticator(state, null, null, System::currentTimeMillis);
    private final UserConnections users = new UserConnections();
    private final RequestMemory memory = new RequestMemory(MEMORY);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final KafkaConnection connection = connection(channel);

    private KafkaConnection connection(EmbeddedChannel over) {
        NodeContext node = new NodeContext(
                null,
                state,
                null,
                new AccessControl(state, true, new AuditLog(null)),
                null,
                null,
                null,
                null,
                Runnable::run,
                null);
        AccessGuard guard = new AccessGuard(node.access(), state, Runnable::run, timer);
        return new KafkaConnection(
                over,
                node,
                null,
                new GatewayOperations(guard),
                authenticator,
                users.opened(),
                new ArrivalMemory(memory, Timer.of(timer)));
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private static ByteBuf request(KafkaApi api, ApiMessage body) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.key)
                .setRequestApiVersion(VERSION)
                .setClientId("client");
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer bytes = ByteBuffer.allocate(header.size(cache, HEADER_VERSION) + body.size(cache, VERSION));
        header.write(new ByteBufferAccessor(bytes), cache, HEADER_VERSION);
        body.write(new ByteBufferAccessor(bytes), cache, VERSION);
        return Unpooled.wrappedBuffer(bytes.flip());
    }

    @Test
    void shouldAnswerNothingBeforeTheLogin() {
        channel.pipeline().addLast(connection.frames(), connection);
        ByteBuf metadata = request(KafkaApi.METADATA, new MetadataRequestData().setTopics(null));
        channel.writeInbound(
                Unpooled.buffer().writeInt(metadata.readableBytes()).writeBytes(metadata));
        channel.runPendingTasks();
        assertThat(channel.<ByteBuf>readOutbound()).isNull();
        assertThat(channel.isOpen()).isFalse();
    }

    /** A fetch waits until the response to the one before has been sent. */
    @Test
    void shouldForgetAFetchThatWaitsWhenTheClientGoes() {
        channel.pipeline().addLast(connection.frames(), connection);
        connection.become(Caller.proven(Principal.ofNode(1)));
        ByteBuf fetch = request(KafkaApi.FETCH, new FetchRequestData());
        ByteBuf both = Unpooled.buffer();
        for (int i = 0; i < 2; i++) {
            both.writeInt(fetch.readableBytes()).writeBytes(fetch.duplicate());
        }
        channel.writeInbound(both); // the first fails here, which closes the connection
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldNotKeepAConnectionThatNeverLogsIn() {
        channel.freezeTime();
        channel.pipeline().addLast(connection);
        channel.pipeline().fireChannelActive();
        channel.advanceTimeBy(29, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldCountForTheLimitOfItsUser() {
        users.limitBy(user -> 1);
        Caller anna = Caller.proven(Principal.ofUser("anna"));
        channel.pipeline().addLast(connection);
        connection.become(anna);
        KafkaConnection second = connection(new EmbeddedChannel());
        assertThatThrownBy(() -> second.become(anna))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("connections");
        channel.close();
        second.become(anna);
    }

    /** The stream that writes its records belongs to the first user. */
    @Test
    void shouldNotChangeItsUser() {
        connection.become(Caller.ANONYMOUS);
        connection.become(Caller.proven(Principal.ofUser("anna")));
        connection.become(Caller.proven(Principal.ofUser("anna")));
        assertThatThrownBy(() -> connection.become(Caller.proven(Principal.ofUser("bert"))))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("another user");
    }

    /**
     * As for passwords that are sent to the other ports. The refusal closes the connection, so the client tries again. After an answer that
     * says why, Kafka's clients would give up.
     */
    @Test
    void shouldRefuseAnAddressThatGuessesPasswordsByScram() {
        for (int i = 0; i < 10; i++) {
            assertThat(guess()).contains("check the user and the password");
        }
        assertThatThrownBy(this::guess).isInstanceOf(Refusal.class).hasMessageContaining("too many wrong passwords");
    }

    /** The first answer looks the same for users that do not exist. */
    private String guess() {
        connection.sasl().handshake(new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256"), (short) 1);
        SaslAuthenticateResponseData first = authenticate("n,,n=anna,r=nonce");
        assertThat(first.errorCode()).isEqualTo(KafkaErrors.NONE);
        String challenge = new String(first.authBytes(), UTF_8);
        assertThat(challenge).startsWith("r=nonce").endsWith(",i=4096");
        String proof = Base64.getEncoder().encodeToString(new byte[32]);
        return authenticate("c=biws," + challenge.substring(0, challenge.indexOf(',')) + ",p=" + proof)
                .errorMessage();
    }

    private SaslAuthenticateResponseData authenticate(String message) {
        return connection.sasl().authenticate(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)));
    }
}
