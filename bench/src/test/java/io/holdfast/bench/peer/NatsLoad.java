package io.holdfast.bench.peer;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * One publisher and some subscribers of jnats, with its default settings: see bench/nats.sh. Arguments are KEY=VALUE: servers, pids, warm
 * (seconds for all loads together), seconds, out (a file name, with {} for the load).
 */
final class NatsLoad {
    private static final String SUBJECT = "bench.prices.eur";
    private static final int MESSAGE_BYTES = 128;
    private static final int[] SUBSCRIBERS = {1, 100};
    /** At full speed, the publisher waits while so many deliveries are on their way. So no server has to drop one. */
    private static final int UNDELIVERED_MAX = 100_000;

    private static final int RATE_FOR_ONE = 1000;
    private static final int RATE_FOR_MANY = 100;
    private static final Duration LEAD = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Connection publisher;
    private final List<Connection> subscribers = new ArrayList<>();
    private final ServerTime servers;
    private final LongAdder delivered = new LongAdder();
    private final Recorder micros = new Recorder(3);
    private long expected;

    /** @param rate messages per second; 0 at full speed */
    record Result(
            int nodes,
            int subscribers,
            int rate,
            double deliveriesPerSecond,
            double p50Micros,
            double p99Micros,
            double serverCpuMicrosPerDelivery) {}

    /** The publisher uses the first server. Subscribers use the others in turn, if there are any. */
    private NatsLoad(List<String> addresses, int subscriberCount, ServerTime servers)
            throws IOException, InterruptedException, TimeoutException {
        this.servers = servers;
        publisher = Nats.connect(addresses.get(0));
        List<String> others = addresses.size() == 1 ? addresses : addresses.subList(1, addresses.size());
        for (int i = 0; i < subscriberCount; i++) {
            Connection subscriber = Nats.connect(others.get(i % others.size()));
            subscriber.createDispatcher(message -> receive(message.getData())).subscribe(SUBJECT);
            subscriber.flush(PATIENCE);
            subscribers.add(subscriber);
        }
        Thread.sleep(1000); // nats-server confirms a subscription before its other nodes know it
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        List<String> addresses = List.of(given.get("servers").split(","));
        Duration warm = Duration.ofSeconds(Long.parseLong(given.get("warm"))).dividedBy(2L * SUBSCRIBERS.length);
        Duration measured = Duration.ofSeconds(Long.parseLong(given.get("seconds")));
        for (boolean isMeasured : new boolean[] {false, true}) {
            for (int count : SUBSCRIBERS) {
                NatsLoad load = new NatsLoad(addresses, count, new ServerTime(given.get("pids")));
                for (int rate : new int[] {0, count == 1 ? RATE_FOR_ONE : RATE_FOR_MANY}) {
                    load.publish(addresses.size(), rate, isMeasured ? LEAD : warm);
                    if (isMeasured) {
                        write(load.publish(addresses.size(), rate, measured), given.get("out"));
                    }
                }
                load.close();
            }
        }
    }

    private static void write(Result result, String out) throws IOException {
        System.out.println(result);
        String name = result.nodes + "x" + result.subscribers + "x" + result.rate;
        new ObjectMapper().writeValue(Path.of(out.replace("{}", name)).toFile(), result);
    }

    /** Fails unless each subscriber gets each message. */
    private Result publish(int nodes, int rate, Duration time) {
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
            publisher.publish(SUBJECT, message);
            expected += subscribers.size();
        }
        awaitDelivered(expected);
        long deliveries = expected - before;
        Histogram times = micros.getIntervalHistogram();
        return new Result(
                nodes,
                subscribers.size(),
                rate,
                deliveries * 1e9 / (System.nanoTime() - start),
                times.getValueAtPercentile(50),
                times.getValueAtPercentile(99),
                (servers.cpuMs() - cpuBefore) * 1e3 / deliveries);
    }

    private void receive(byte[] message) {
        long sentNanos = ByteBuffer.wrap(message).getLong();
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

    private void close() throws InterruptedException {
        publisher.close();
        for (Connection subscriber : subscribers) {
            subscriber.close();
        }
    }
}
