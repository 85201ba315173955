package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Registers: the keys of a JetStream bucket, through any node. The history has {@code read}, {@code write} and {@code cas}. No value is
 * written twice, so to expect the sequence of a value is to expect that value.
 */
public final class KeyValueWorkload extends Workload {
    private static final String STREAM = "KV_chaos";
    private static final String PREFIX = "$KV.chaos.";
    private static final int CLIENTS = 3;
    private static final int PAUSE_MS_MAX = 100;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final RegisterKeys keys = new RegisterKeys();

    public KeyValueWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super(STREAM, environment, folder, beganNanos, seed);
    }

    @Override
    public void prepare() {
        createTopic(
                STREAM,
                TopicConfig.builder().partitions(1).subjects(List.of(PREFIX + ">")).stream(
                        StreamConfig.builder().subjectRecordsMax(1).build()));
    }

    @Override
    public void start() {
        for (int c = 0; c < CLIENTS; c++) {
            startClient("client-" + c, random -> use(keys.next(), random, true));
        }
    }

    /** Reads a key at one node, and then writes it at any node. Returns false after a fault. */
    private boolean use(long key, Random random, boolean writes) {
        try (JetStreamSocket socket = connect(random)) {
            JetStreamSocket.Last last = read(socket, key);
            if (writes) {
                pause(random.nextInt(PAUSE_MS_MAX));
                try (JetStreamSocket other = connect(random)) {
                    write(other, key, random.nextInt(4) == 0 ? null : last);
                }
            }
            return true;
        } catch (IOException e) {
            pause(PAUSE_MS_MAX);
            return false;
        }
    }

    private JetStreamSocket connect(Random random) throws IOException {
        return new JetStreamSocket(environment(), environment().anyNode(random));
    }

    private JetStreamSocket.Last read(JetStreamSocket socket, long key) throws IOException {
        long process = history().newProcess();
        history().invoke(process, "read", pair(key, null));
        try {
            JetStreamSocket.Last last = socket.last(STREAM, PREFIX + key);
            history().complete(process, Type.OK, "read", pair(key, last.value()));
            return last;
        } catch (IOException e) {
            history().complete(process, Type.FAIL, "read", pair(key, null), error(e));
            throw e;
        }
    }

    private void write(JetStreamSocket socket, long key, JetStreamSocket.@Nullable Last expected) throws IOException {
        long process = history().newProcess();
        long value = nextValue();
        String f = expected == null ? "write" : "cas";
        Object asked = pair(key, expected == null ? value : pair(expected.value(), value));
        history().invoke(process, f, asked);
        long began = System.nanoTime();
        try {
            if (expected == null) {
                socket.request(PREFIX + key, Long.toString(value));
            } else if (!socket.publishAfter(expected.sequence(), PREFIX + key, value)) {
                history().complete(process, Type.FAIL, f, asked);
                return;
            }
            history().complete(process, Type.OK, f, asked);
            succeeded(began);
        } catch (IOException e) {
            history().complete(process, Type.INFO, f, asked, error(e));
            keys.unknown(key);
            throw e;
        }
    }

    private static Object pair(@Nullable Object first, @Nullable Object second) {
        return Arrays.asList(first, second);
    }

    @Override
    public void readAll() {
        Random random = new Random(0);
        for (long key : LongStream.rangeClosed(0, keys.current()).toArray()) {
            repeatUntilDone("read key " + key, PATIENCE, () -> use(key, random, false));
        }
    }
}
