package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.net.HostAndPort;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a slow client sends. Clients share the arrays.
 *
 * @param method null: the client uses the connection itself, and no call of gRPC
 * @param opening precedes the request, always at full speed
 */
record Script(String address, @Nullable MethodDescriptor<?, ?> method, List<Step> opening, byte[] request) {
    /** @param awaited part of the answer, with a character for each byte */
    record Step(byte[] sent, String awaited) {
        Step(String sent, String awaited) {
            this(sent.getBytes(ISO_8859_1), awaited);
        }
    }

    static Script of(String address, byte[] request, Step... opening) {
        return new Script(address, null, List.of(opening), request);
    }

    static Script of(String address, String request, Step... opening) {
        return of(address, request.getBytes(ISO_8859_1), opening);
    }

    /** Makes the request a part of the opening, with this answer. */
    Script awaiting(String answer) {
        return new Script(
                address,
                method,
                Stream.concat(opening.stream(), Stream.of(new Step(request, answer)))
                        .toList(),
                new byte[0]);
    }

    /** Sends a request of HTTP at full speed, and fails unless it succeeds. */
    Script acceptedOnce() throws IOException {
        HostAndPort node = HostAndPort.fromString(address);
        try (Socket socket = new Socket(node.getHost(), node.getPort())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write(request);
            assertThat(new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1)).readLine())
                    .startsWith("HTTP/1.1 20");
        }
        return this;
    }

    static Script call(String address, MethodDescriptor<?, ?> method, MessageLite... requests) {
        ByteArrayDataOutput frames = ByteStreams.newDataOutput();
        for (MessageLite request : requests) {
            frames.writeBoolean(false); // not compressed
            frames.writeInt(request.getSerializedSize());
            frames.write(request.toByteArray());
        }
        return new Script(address, method, List.of(), frames.toByteArray());
    }

    static Script post(String address, String path, String type, String body) {
        return of(
                address,
                "POST %s HTTP/1.1\r\nHost: %s\r\nContent-Type: %s\r\nContent-Length: %s\r\n\r\n"
                                .formatted(path, address, type, body.length())
                        + body);
    }
}
