package io.holdfast.chaos.workload;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.jspecify.annotations.Nullable;

/**
 * A client of Pulsar's binary protocol that stays at one node, and has no timers and no retries. It takes the next frame as the answer,
 * so ask before a consumer has permits. One thread.
 */
public final class PulsarSocket implements Closeable {
    private static final int FRAME_BYTES_MAX = 32 << 20;

    /** Leaves the lower ids to the caller's own frames. */
    private static final long FIRST_ID = 1000;

    private final ClientConnection connection;
    private final Duration timeout;
    private final Map<String, Long> producers = new HashMap<>();
    private long nextId = FIRST_ID;

    public PulsarSocket(String address, Duration timeout) throws IOException {
        this(address, timeout, null, "");
    }

    /** @param token an API key. If it is empty, the certificate logs in */
    public PulsarSocket(String address, Duration timeout, @Nullable SSLContext tls, String token) throws IOException {
        this.timeout = timeout;
        connection = new ClientConnection(address, timeout);
        connection.begin(() -> {
            if (tls != null) {
                connection.startTls(tls.getSocketFactory());
            }
            ask(PulsarCommand.connect(token)).expect(Type.CONNECTED);
        });
    }

    /** The id of its producer for this topic, which the first call creates. */
    public long producer(String topic) throws IOException {
        Long id = producers.get(topic);
        if (id == null) {
            id = nextId++;
            ask(PulsarCommand.producer(id, topic)).expect(Type.PRODUCER_SUCCESS);
            producers.put(topic, id);
        }
        return id;
    }

    public void publish(String topic, String body) throws IOException {
        ask(PulsarCommand.send(producer(topic), nextId++, body)).expect(Type.SEND_RECEIPT);
    }

    /** Returns the id of the consumer, which has no permits yet. */
    public long subscribe(String topic, String subscription) throws IOException {
        ask(PulsarCommand.subscribe(nextId, topic, subscription)).expect(Type.SUCCESS);
        return nextId++;
    }

    /** Acknowledges the message, permits another, and returns its body. */
    public String finish(PulsarCommand message) throws IOException {
        write(message.expect(Type.MESSAGE).acknowledgement());
        write(PulsarCommand.flow(message.command().getMessage().getConsumerId(), 1));
        return message.body();
    }

    public PulsarCommand ask(PulsarCommand request) throws IOException {
        write(request);
        return next();
    }

    public void write(PulsarCommand frame) throws IOException {
        connection.write(frame.bytes());
    }

    /** The next frame that is no ping. */
    public PulsarCommand next() throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            PulsarCommand frame = read();
            if (frame != null) {
                return frame;
            }
        }
        throw new IOException("only pings for " + timeout);
    }

    /** Null if no frame has arrived, or a ping. */
    @Nullable
    PulsarCommand poll() throws IOException {
        return connection.peek() < 0 ? null : read();
    }

    private @Nullable PulsarCommand read() throws IOException {
        DataInputStream in = new DataInputStream(connection.in());
        int length = in.readInt();
        if (length < 0 || length > FRAME_BYTES_MAX) {
            throw new IOException("a frame of " + length + " bytes: does the node demand TLS?");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        PulsarCommand frame = PulsarCommand.parse(bytes);
        if (frame.command().getType() != Type.PING) {
            return frame;
        }
        PulsarCommand pong = PulsarCommand.of(Type.PONG);
        pong.command().setPong();
        write(pong);
        return null;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
