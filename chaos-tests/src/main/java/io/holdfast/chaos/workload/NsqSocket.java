package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Ints;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** A client of NSQ that hides nothing but heartbeats. Its text has a character for each byte. One thread. */
public final class NsqSocket implements Closeable {
    private static final int MESSAGE = 2;
    private static final int ID_BYTES = 16;

    /** @param id empty for a response or an error */
    public record Frame(String id, int attempts, long nanos, String text) {}

    private final ClientConnection connection;

    public NsqSocket(String address, Duration timeout) throws IOException {
        connection = new ClientConnection(address, timeout);
        connection.begin(() -> write("  V2"));
    }

    /** A body with its size in front. */
    public static String sized(String body) {
        return new String(Ints.toByteArray(body.length()), ISO_8859_1) + body;
    }

    public void write(String bytes) throws IOException {
        connection.write(bytes.getBytes(ISO_8859_1));
    }

    public String ask(String bytes) throws IOException {
        write(bytes);
        return next().text;
    }

    /** Fails unless the answer is OK. */
    public void confirm(String bytes) throws IOException {
        String answer = ask(bytes);
        if (!answer.equals("OK")) {
            throw new IOException(answer);
        }
    }

    public void publish(String topic, String body) throws IOException {
        confirm("PUB " + topic + "\n" + sized(body));
    }

    public void subscribe(String topic, String channel, int ready) throws IOException {
        confirm("SUB " + topic + " " + channel + "\nRDY " + ready + "\n");
    }

    /** Returns the text of the message. */
    public String finish(Frame message) throws IOException {
        write("FIN " + message.id + "\n");
        return message.text;
    }

    public void startTls(SSLSocketFactory tls) throws IOException {
        connection.startTls(tls);
    }

    /** Negotiates TLS, and logs in with the certificate. */
    void logIn(SSLContext tls) throws IOException {
        connection.begin(() -> {
            ask("IDENTIFY\n" + sized("{\"feature_negotiation\":true,\"tls_v1\":true}"));
            startTls(tls.getSocketFactory());
            confirm("");
        });
    }

    boolean hasFrame() throws IOException {
        return connection.peek() >= 0;
    }

    public Frame next() throws IOException {
        DataInputStream in = new DataInputStream(connection.in());
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        boolean isMessage = frame.getInt() == MESSAGE;
        long nanos = isMessage ? frame.getLong() : 0;
        int attempts = isMessage ? frame.getShort() : 0;
        String rest = ISO_8859_1.decode(frame).toString();
        if (rest.equals("_heartbeat_")) {
            write("NOP\n");
            return next();
        }
        return isMessage
                ? new Frame(rest.substring(0, ID_BYTES), attempts, nanos, rest.substring(ID_BYTES))
                : new Frame("", 0, 0, rest);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
