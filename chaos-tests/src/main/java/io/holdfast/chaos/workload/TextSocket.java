package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.net.HostAndPort;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.stream.Stream;

/** A connection for a protocol whose frames are ASCII text with a character at the end. One thread uses it. */
final class TextSocket implements AutoCloseable {
    private final Socket socket = new Socket();
    private final InputStream in;
    private final char frameEnd;

    TextSocket(String address, char frameEnd) throws IOException {
        this.frameEnd = frameEnd;
        HostAndPort node = HostAndPort.fromString(address);
        try {
            socket.connect(new InetSocketAddress(node.getHost(), node.getPort()), (int) TIMEOUT.toMillis());
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            in = new BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    void send(String frame) throws IOException {
        socket.getOutputStream().write((frame + frameEnd).getBytes(US_ASCII));
    }

    /** Whether a frame has begun to arrive. Skips line breaks between frames. */
    boolean hasFrame() throws IOException {
        while (in.available() > 0) {
            in.mark(1);
            if (in.read() != '\n') {
                in.reset();
                return true;
            }
        }
        return false;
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
        socket.close();
    }
}
