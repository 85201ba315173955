package io.holdfast.node.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.protocols.kafka.KafkaContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that have not logged in. */
class KafkaConnectionTest {
    private static final short VERSION = 8;
    private static final short HEADER_VERSION = 1;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private KafkaConnection connection;

    private EmbeddedGateways connect(boolean isSecured) {
        EmbeddedGateways node = new EmbeddedGateways(isSecured);
        node.connect(channel, opened -> {
            connection = new KafkaConnection(opened, new KafkaContext(node.context, node.node, null, null), null);
            return connection;
        });
        return node;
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
        connect(true);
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
        EmbeddedGateways node = connect(false);
        ByteBuf fetch = request(KafkaApi.FETCH, new FetchRequestData());
        ByteBuf both = Unpooled.buffer();
        for (int i = 0; i < 2; i++) {
            both.writeInt(fetch.readableBytes()).writeBytes(fetch.duplicate());
        }
        channel.writeInbound(both); // the first fails here, which closes the connection
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(node.inbound.used()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, KafkaFrames.BYTES_MAX + 1})
    void shouldCloseAtOnceIfALengthIsOutsideTheLimits(int length) {
        connect(false);
        channel.writeInbound(Unpooled.buffer().writeInt(length));
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldNameTheLimitOfARequest() {
        assertThatThrownBy(() -> KafkaFrames.readLength(Unpooled.buffer().writeInt(KafkaFrames.BYTES_MAX + 1)))
                .hasMessageContaining("the limit is 104857600");
    }

    /**
     * As for passwords that are sent to the other ports. The refusal closes the connection, so the client tries again. After an answer that
     * says why, Kafka's clients would give up.
     */
    @Test
    void shouldRefuseAnAddressThatGuessesPasswordsByScram() {
        connect(true);
        for (int i = 0; i < 10; i++) {
            assertThat(guess()).contains("check the user and the password");
        }
        assertThatThrownBy(this::guess)
                .cause()
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("too many wrong passwords");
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
        return connection
                .sasl()
                .authenticate(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)))
                .join();
    }
}
