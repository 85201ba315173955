package io.holdfast.chaos.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import io.holdfast.chaos.RunningCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import javax.net.SocketFactory;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** A connection to Kafka's port. Kafka's clients would ask for metadata first, and repeat requests. */
final class KafkaWire implements AutoCloseable {
    private final Socket socket;
    private final Login login;

    KafkaWire(Login login) {
        this.login = login;
        HostAndPort node = HostAndPort.fromString(login.cluster().kafkaAddress(Login.NODE));
        SocketFactory sockets = login.isEncrypted() ? login.tls().getSocketFactory() : SocketFactory.getDefault();
        try {
            socket = sockets.createSocket(node.getHost(), node.getPort());
            socket.setSoTimeout((int) RunningCluster.PATIENCE.toMillis());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void logIn() {
        check(call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1, new SaslHandshakeResponseData())
                .errorCode());
        byte[] said = ("\0" + login.user() + "\0" + Login.PASSWORD).getBytes(UTF_8);
        check(call(new SaslAuthenticateRequestData().setAuthBytes(said), 1, new SaslAuthenticateResponseData())
                .errorCode());
    }

    /** Sends a request, and fills an empty response. */
    <T extends ApiMessage> T call(ApiMessage request, int inVersion, T response) {
        short version = (short) inVersion;
        ApiMessageType api = ApiMessageType.fromApiKey(request.apiKey());
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setClientId("client");
        short headerVersion = api.requestHeaderVersion(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer bytes = ByteBuffer.allocate(header.size(cache, headerVersion) + request.size(cache, version));
        header.write(new ByteBufferAccessor(bytes), cache, headerVersion);
        request.write(new ByteBufferAccessor(bytes), cache, version);
        ByteBufferAccessor answer = new ByteBufferAccessor(ByteBuffer.wrap(exchange(bytes.array())));
        new ResponseHeaderData().read(answer, api.responseHeaderVersion(version));
        response.read(answer, version);
        return response;
    }

    /** Sends a frame, and returns the next one. Clients connect again after the node has closed a connection. */
    byte[] exchange(byte[] frame) {
        try {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                            .putInt(frame.length)
                            .put(frame)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return in.readNBytes(in.readInt());
        } catch (SocketTimeoutException e) {
            throw new UncheckedIOException(e);
        } catch (IOException e) {
            throw new Refused(Refused.Kind.TEMPORARY, e.toString());
        }
    }

    /** Throws what Kafka's clients conclude from a code. */
    static void check(short code) {
        Errors error = Errors.forCode(code);
        if (error != Errors.NONE) {
            throw new Refused(
                    error.exception() instanceof AuthorizationException
                            ? Refused.Kind.DENIED
                            : error.exception() instanceof RetriableException
                                    ? Refused.Kind.TEMPORARY
                                    : Refused.Kind.PERMANENT,
                    error.name());
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
