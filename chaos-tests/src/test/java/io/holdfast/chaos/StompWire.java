package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.SocketFactory;

/** A client of STOMP 1.2 that hides nothing. Its text has a character for each byte, and headers stay escaped. One thread. */
public final class StompWire implements Closeable {
    private final Socket socket;
    private final InputStream in;
    /** Messages that have arrived before an awaited answer. */
    private final Deque<Frame> messages = new ArrayDeque<>();

    /** A frame of the server. */
    public record Frame(String command, Map<String, String> headers, String body) {
        public String header(String name) {
            return headers.get(name);
        }

        /** The command, or the title of an error. */
        public String outcome() {
            return command.equals("ERROR") ? header("message") : command;
        }
    }

    public StompWire(String address, SocketFactory sockets) throws IOException {
        HostAndPort node = HostAndPort.fromString(address);
        socket = sockets.createSocket(node.getHost(), node.getPort());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** @param headers each {@code name:value} */
    public static StompWire connected(String address, String... headers) throws IOException {
        StompWire wire = new StompWire(address, SocketFactory.getDefault());
        assertThat(wire.connect(headers)).returns("CONNECTED", Frame::command);
        return wire;
    }

    public Frame connect(String... headers) {
        write("CONNECT\naccept-version:1.2", "", headers);
        return read();
    }

    /** Sends a frame, and waits for its receipt. */
    public void confirmed(String command, String body, String... headers) {
        Frame answer = ask(command, body, headers);
        assertThat(answer.command()).as("%s", answer).isEqualTo("RECEIPT");
    }

    /** Sends a frame that asks for a receipt, and returns that or an error. */
    public Frame ask(String command, String body, String... headers) {
        write(command + "\nreceipt:r", body, headers);
        Frame frame = read();
        for (; frame.command.equals("MESSAGE"); frame = read()) {
            messages.add(frame);
        }
        return frame;
    }

    /** The body has no length unless a header gives it. */
    public void write(String command, String body, String... headers) {
        String head = headers.length == 0 ? command : command + "\n" + String.join("\n", headers);
        try {
            socket.getOutputStream().write((head + "\n\n" + body + "\0").getBytes(ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Frame next() {
        return messages.isEmpty() ? read() : messages.remove();
    }

    private Frame read() {
        try {
            String command = until('\n');
            while (command.isEmpty()) {
                command = until('\n');
            }
            Map<String, String> headers = new LinkedHashMap<>();
            for (String line = until('\n'); !line.isEmpty(); line = until('\n')) {
                headers.putIfAbsent(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
            }
            byte[] body = in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
            assertThat(until('\0')).as("what follows the body").isEmpty();
            return new Frame(command, headers, new String(body, ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String until(char end) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int one = in.read(); one != end; one = in.read()) {
            if (one < 0) {
                throw new EOFException("the server has closed the connection");
            }
            text.append((char) one);
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
