package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** A connection to Kafka's port, for tests that decide themselves which requests are sent when. It decodes only responses without tagged fields. */
public record KafkaSocket(SocketChannel channel) implements AutoCloseable {

    public static KafkaSocket to(RunningCluster cluster, int nodeId) throws IOException {
        HostAndPort address = HostAndPort.fromString(cluster.kafkaAddress(nodeId));
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(address.getHost(), address.getPort()));
        channel.socket().setSoTimeout((int) RunningCluster.PATIENCE.toMillis());
        return new KafkaSocket(channel);
    }

    /** By OAUTHBEARER. */
    KafkaSocket logIn(String token) throws IOException {
        short version = 1;
        send(version, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"));
        assertThat(receive(version, new SaslHandshakeResponseData()).errorCode())
                .isZero();
        send(
                version,
                new SaslAuthenticateRequestData().setAuthBytes(("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8)));
        assertThat(receive(version, new SaslAuthenticateResponseData()).sessionLifetimeMs())
                .isPositive();
        return this;
    }

    /** A request with its length. */
    public static ByteBuffer request(ApiMessage body, short version, int correlationId, String clientId) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion(version)
                .setCorrelationId(correlationId)
                .setClientId(clientId);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        short headerVersion = ApiKeys.forId(body.apiKey()).requestHeaderVersion(version);
        int size = header.size(cache, headerVersion) + body.size(cache, version);
        ByteBufferAccessor out = new ByteBufferAccessor(ByteBuffer.allocate(Integer.BYTES + size));
        out.writeInt(size);
        header.write(out, cache, headerVersion);
        body.write(out, cache, version);
        out.flip();
        return out.buffer();
    }

    /** Sends all requests with one write, and does not wait for responses. */
    public void send(short version, ApiMessage... requests) throws IOException {
        ByteBuffer[] frames = new ByteBuffer[requests.length];
        for (int i = 0; i < requests.length; i++) {
            frames[i] = request(requests[i], version, i, "client");
        }
        while (frames[frames.length - 1].hasRemaining()) {
            channel.write(frames);
        }
    }

    /** The next response, beginning with its correlation id. */
    ByteBuffer receiveFrame() throws IOException {
        DataInputStream in = new DataInputStream(channel.socket().getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return ByteBuffer.wrap(response);
    }

    /** Reads the next response into an empty message, and returns that message. */
    public <T extends ApiMessage> T receive(short version, T response) throws IOException {
        response.read(new ByteBufferAccessor(receiveFrame().position(Integer.BYTES)), version);
        return response;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
