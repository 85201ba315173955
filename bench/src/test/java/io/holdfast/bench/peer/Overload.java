package io.holdfast.bench.peer;

import io.holdfast.bench.LoadShape;
import io.holdfast.bench.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Doubles the rate of Kafka's producers until it is twice what the cluster has stored at best. Arguments are KEY=VALUE: servers, partitions,
 * rate (the first one), warm, seconds (of each step), and extra: the partitions of a second topic, which gets records in a last step.
 */
final class Overload {
    /** Each buffers 32 MiB, so together they hold more than a node accepts at a time. */
    private static final int PRODUCERS = 4;

    private static final int RECORD_BYTES = 1024;
    /** As many as fill a batch of Kafka's producer. */
    private static final int RECORDS_PER_PARTITION = 15;

    /** The first step is repeated while partitions are still being activated, or the producers catch up. */
    private static final int UNSTEADY_STEPS_MAX = 10;

    private final AtomicLong stored = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final List<Thread> senders = new ArrayList<>();
    private volatile long rate;
    private volatile boolean isEnding;

    private Overload(long rate) {
        this.rate = rate;
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        Rounds.exitOnFailure();
        Target target = new KafkaTarget(given.get("servers"), Map.of(), Map.of());
        int seconds = Integer.parseInt(given.get("seconds"));
        int extra = Integer.parseInt(given.get("extra"));
        Overload load = new Overload(Long.parseLong(given.get("rate")));
        load.start(target, "busy", Integer.parseInt(given.get("partitions")), PRODUCERS);
        load.measure("warm-up", Integer.parseInt(given.get("warm")));
        long best = load.measure("step", seconds);
        for (int i = 0; i < UNSTEADY_STEPS_MAX && Math.abs(best - load.rate) > load.rate / 10; i++) {
            best = load.measure("step", seconds);
        }
        if (best == 0) {
            throw new IllegalStateException("the cluster stores nothing");
        }
        while (load.rate < 2 * best) {
            load.rate *= 2;
            best = Math.max(best, load.measure("step", seconds));
        }
        printShare(load.measure("overload", 2 * seconds), best);
        if (extra > 0) {
            Overload refused = new Overload(extra * RECORDS_PER_PARTITION);
            refused.start(target, "extra", extra, 1);
            printShare(load.measure("beside " + extra + " more partitions", 2 * seconds), best);
            System.out.printf(
                    Locale.ROOT, "    these have stored %,d, %,d failed%n", refused.stored.get(), refused.failed.get());
        }
        load.end();
        System.exit(0); // without a flush to the extra partitions
    }

    /** A record that is stuck fails only after the producer's timeout. */
    private void end() throws InterruptedException {
        isEnding = true;
        for (Thread sender : senders) {
            sender.join();
        }
        System.out.printf(Locale.ROOT, "flush: %,d failed%n", failed.get());
    }

    private static void printShare(long rate, long best) {
        System.out.printf(Locale.ROOT, "    %.0f %% of the best step%n", 100.0 * rate / best);
    }

    private void start(Target target, String topic, int partitions, int producers) throws Exception {
        target.createTopic(topic, partitions, 3);
        LoadShape shape = new LoadShape(
                topic,
                partitions,
                RECORD_BYTES,
                rate,
                1 << 20,
                1 << 14,
                Duration.ZERO,
                "none",
                Duration.ZERO,
                Duration.ofDays(1));
        for (int i = 0; i < producers; i++) {
            Target.Sink sink = target.produce(shape);
            int first = i * partitions / producers;
            senders.add(new Thread(() -> {
                try {
                    send(sink, first, partitions, producers);
                    sink.flush();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }));
        }
        senders.forEach(Thread::start);
    }

    private void send(Target.Sink sink, int firstPartition, int partitions, int producers) throws Exception {
        byte[] value = new byte[RECORD_BYTES];
        new Random(firstPartition).nextBytes(value);
        long second = TimeUnit.SECONDS.toNanos(1);
        long dueNanos = System.nanoTime();
        for (int partition = firstPartition; !isEnding; partition = (partition + 1) % partitions) {
            for (int i = 0; i < RECORDS_PER_PARTITION; i++) {
                sink.send(partition, value, failure -> (failure == null ? stored : failed).incrementAndGet());
            }
            dueNanos =
                    Math.max(dueNanos + second * RECORDS_PER_PARTITION * producers / rate, System.nanoTime() - second);
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }

    /** Returns the records per second that were acknowledged in this time. */
    private long measure(String label, int seconds) throws InterruptedException {
        stored.set(0);
        TimeUnit.SECONDS.sleep(seconds);
        long perSecond = stored.get() / seconds;
        System.out.printf(
                Locale.ROOT,
                "%s: target %,d/s, stored %,d/s, %,d failed%n",
                label,
                rate,
                perSecond,
                failed.getAndSet(0));
        return perSecond;
    }
}
