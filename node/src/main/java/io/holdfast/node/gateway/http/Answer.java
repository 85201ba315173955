package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.node.gateway.ClientSocket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request.
 *
 * @param stream sends the body, which goes on until the client or the node ends it; null if {@code body} is all of it
 * @param upgrade takes over the connection after the answer; null if the connection goes on with HTTP
 */
record Answer(
        int status,
        String type,
        ByteString body,
        Map<String, String> headers,
        @Nullable Consumer<EventStream> stream,
        @Nullable Consumer<ClientSocket> upgrade) {

    static final String JSON = "application/json";
    static final String EVENTS = "text/event-stream";

    /** @param body must not change afterwards */
    static Answer of(int status, String type, byte[] body) {
        return new Answer(status, type, UnsafeByteOperations.unsafeWrap(body), Map.of(), null, null);
    }

    static Answer text(int status, String text) {
        return of(status, "text/plain; charset=utf-8", (text + "\n").getBytes(UTF_8));
    }

    /** @param json in one line; it gets a line break, for terminals */
    static Answer json(byte[] json) {
        return json(UnsafeByteOperations.unsafeWrap(json));
    }

    static Answer json(ByteString json) {
        return new Answer(200, JSON, json.concat(ByteString.copyFromUtf8("\n")), Map.of(), null, null);
    }

    /** Without a copy. */
    static ByteBuf buffer(ByteString bytes) {
        return Unpooled.wrappedBuffer(bytes.asReadOnlyByteBufferList().toArray(ByteBuffer[]::new));
    }

    static Answer events(Consumer<EventStream> stream) {
        // Proxies such as nginx would hold the events back otherwise.
        return new Answer(200, EVENTS, ByteString.EMPTY, Map.of("X-Accel-Buffering", "no"), stream, null);
    }

    static Answer upgrade(Consumer<ClientSocket> protocol) {
        return new Answer(101, "", ByteString.EMPTY, Map.of(), null, protocol);
    }

    /** The same answer with another header, or another value for it. */
    Answer with(String header, String value) {
        return new Answer(
                status,
                type,
                body,
                ImmutableMap.<String, String>builder()
                        .putAll(headers)
                        .put(header, value)
                        .buildKeepingLast(),
                stream,
                upgrade);
    }
}
