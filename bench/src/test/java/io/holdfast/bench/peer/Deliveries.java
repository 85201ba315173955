package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import tools.jackson.databind.ObjectMapper;

/** Measures messages that each of some subscribers gets: at full speed, and at a steady rate. One thread publishes, any receives. */
final class Deliveries {
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final int MESSAGE_BYTES = 128;
    /** At full speed, the publisher waits while so many deliveries are on their way. So no server has to drop one. */
    private static final int UNDELIVERED_MAX = 100_000;

    private static final int RATE_FOR_ONE = 1000;
    private static final int RATE_FOR_MANY = 100;
    private static final Duration LEAD = Duration.ofSeconds(2);

    private final Map<String, String> given;
    private final int subscribers;
    private final ServerTime servers;
    private final LongAdder delivered = new LongAdder();
    private final Recorder micros = new Recorder(3);
    private long expected;

    /** @param rate messages per second; 0 at full speed */
    record Result(
            Map<String, Integer> shape,
            int rate,
            double deliveriesPerSecond,
            double p50Micros,
            double p99Micros,
            double serverCpuMicrosPerDelivery) {}

    /** @param given pids, warm (seconds for all loads together), seconds, out (a file name, with {} for the load) */
    Deliveries(Map<String, String> given, int subscribers) {
        this.given = given;
        this.subscribers = subscribers;
        servers = new ServerTime(given.get("pids"));
    }

    /** The publishers use the first server. Subscribers use the others in turn, if there are any. */
    static String serverOfSubscriber(List<String> servers, int subscriber) {
        return servers.size() == 1 ? servers.get(0) : servers.get(1 + subscriber % (servers.size() - 1));
    }

    /** @param shapes so many share the time */
    void warmUp(int shapes, Consumer<byte[]> publisher) {
        Duration time = Duration.ofSeconds(Long.parseLong(given.get("warm"))).dividedBy(2L * shapes);
        rates().forEach(rate -> publish(Map.of(), rate, time, publisher));
    }

    /** @param shape the first columns of the table, in their order */
    void measure(Map<String, Integer> shape, Consumer<byte[]> publisher) throws IOException {
        for (int rate : rates()) {
            publish(shape, rate, LEAD, publisher);
            Result result = publish(shape, rate, Duration.ofSeconds(Long.parseLong(given.get("seconds"))), publisher);
            System.out.println(result);
            String name = shape.values().stream().map(value -> value + "x").collect(Collectors.joining()) + rate;
            new ObjectMapper()
                    .writeValue(Path.of(given.get("out").replace("{}", name)).toFile(), result);
        }
    }

    private List<Integer> rates() {
        return List.of(0, subscribers == 1 ? RATE_FOR_ONE : RATE_FOR_MANY);
    }

    /** Fails unless each subscriber gets each message. */
    private Result publish(Map<String, Integer> shape, int rate, Duration time, Consumer<byte[]> publisher) {
        micros.reset();
        long before = expected;
        long cpuBefore = servers.cpuMs();
        long start = System.nanoTime();
        for (long sent = 0; System.nanoTime() - start < time.toNanos(); sent++) {
            byte[] message = new byte[MESSAGE_BYTES];
            if (rate > 0) {
                LockSupport.parkNanos(start + sent * 1_000_000_000L / rate - System.nanoTime());
                ByteBuffer.wrap(message).putLong(System.nanoTime());
            } else if (sent % 64 == 0) {
                awaitDelivered(expected - UNDELIVERED_MAX);
            }
            publisher.accept(message);
            expected += subscribers;
        }
        awaitDelivered(expected);
        long deliveries = expected - before;
        Histogram times = micros.getIntervalHistogram();
        return new Result(
                shape,
                rate,
                deliveries * 1e9 / (System.nanoTime() - start),
                times.getValueAtPercentile(50),
                times.getValueAtPercentile(99),
                (servers.cpuMs() - cpuBefore) * 1e3 / deliveries);
    }

    /** @param sentNanos the first 8 bytes of the message */
    void receive(long sentNanos) {
        if (sentNanos != 0) {
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNanos));
        }
        delivered.increment();
    }

    private void awaitDelivered(long count) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (delivered.sum() < count) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("only " + delivered.sum() + " of " + count + " deliveries arrived");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }
}
