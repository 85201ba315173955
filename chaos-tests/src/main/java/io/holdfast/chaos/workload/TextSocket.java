package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** A connection for a protocol whose frames are ASCII text with a character at the end. One thread uses it. */
final class TextSocket implements AutoCloseable {
    private final ClientConnection connection;
    private final char frameEnd;

    private TextSocket(String address, char frameEnd) throws IOException {
        this.frameEnd = frameEnd;
        connection = new ClientConnection(address, TIMEOUT);
    }

    /** @param commands CONNECT, and what follows it */
    static TextSocket nats(Environment environment, int node, String commands) throws IOException {
        TextSocket socket = new TextSocket(environment.natsAddress(node), '\n');
        socket.connection.begin(() -> {
            socket.await("INFO");
            socket.encryptIfSecured(environment);
            socket.send(commands + "\r");
        });
        return socket;
    }

    static TextSocket stomp(Environment environment, int node) throws IOException {
        TextSocket socket = new TextSocket(environment.stompAddress(node), '\0');
        socket.connection.begin(() -> {
            socket.encryptIfSecured(environment);
            socket.send("CONNECT\naccept-version:1.2\nhost:/\n\n");
            socket.await("CONNECTED");
        });
        return socket;
    }

    private void encryptIfSecured(Environment environment) throws IOException {
        SSLContext tls = WorkloadTls.context(environment);
        if (tls != null) {
            connection.startTls(tls.getSocketFactory());
        }
    }

    void send(String frame) throws IOException {
        connection.write((frame + frameEnd).getBytes(US_ASCII));
    }

    /** Whether a frame has begun to arrive. Skips line breaks between frames. */
    boolean hasFrame() throws IOException {
        int next = connection.peek();
        while (next == '\n') {
            connection.in().skipNBytes(1);
            next = connection.peek();
        }
        return next >= 0;
    }

    /** Returns the next frame with this beginning. Fails at any other frame, unless it has one of the skipped beginnings. */
    String await(String beginning, String... skipped) throws IOException {
        while (true) {
            String frame = read();
            if (frame.startsWith(beginning)) {
                return frame;
            }
            if (Stream.of(skipped).noneMatch(frame::startsWith)) {
                throw new IOException("expected " + beginning + ", but got " + frame);
            }
        }
    }

    String read() throws IOException {
        InputStream in = connection.in();
        StringBuilder frame = new StringBuilder();
        for (int next = in.read(); next != frameEnd; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the node has closed the connection");
            }
            frame.append((char) next);
        }
        return frame.toString().strip();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
