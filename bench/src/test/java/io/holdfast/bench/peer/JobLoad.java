package io.holdfast.bench.peer;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import org.HdrHistogram.Histogram;

/** The load of bench/jobs.sh. Arguments are KEY=VALUE: clusters, and those of {@link Rounds}. */
final class JobLoad {
    static final String FIGURE = "job";
    private static final int MESSAGE_BYTES = 1000;
    private static final int PREFETCH = 100;
    private static final int REST_SECONDS = 1;

    /** Each node leads one, so the leader is once with the publisher, once with the worker, and once apart. */
    private final List<JobQueue> queues = new ArrayList<>();

    private record Round(Histogram micros, double compilerPercent) {}

    JobLoad(String addresses) throws Exception {
        String[] nodes = addresses.split(",", -1);
        for (int i = 0; i < nodes.length; i++) {
            queues.add(new JobQueue("jobs-" + i, nodes[i], nodes[0], nodes[1 % nodes.length]));
        }
    }

    /** A quorum queue with a publisher and a worker. */
    private static final class JobQueue {
        private final String name;
        private final Channel publisher;
        private final BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();

        JobQueue(String name, String declarerAddress, String publisherAddress, String workerAddress) throws Exception {
            this.name = name;
            Channel declarer = connect(declarerAddress);
            declarer.queueDeclare(name, true, false, false, Map.of("x-queue-type", "quorum"));
            declarer.getConnection().close();
            publisher = connect(publisherAddress);
            publisher.confirmSelect();
            Channel worker = connect(workerAddress);
            worker.basicQos(PREFETCH);
            worker.basicConsume(
                    name,
                    false,
                    (tag, job) -> {
                        arrivals.add(System.nanoTime());
                        worker.basicAck(job.getEnvelope().getDeliveryTag(), false);
                    },
                    tag -> {});
        }

        /** Returns when the job is confirmed and has arrived. The result is its time until the worker had it. */
        long sendNanos() throws Exception {
            long began = System.nanoTime();
            publisher.basicPublish("", name, MessageProperties.PERSISTENT_BASIC, new byte[MESSAGE_BYTES]);
            publisher.waitForConfirmsOrDie(Deliveries.PATIENCE.toMillis());
            Long arrived = arrivals.poll(Deliveries.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            if (arrived == null) {
                throw new IllegalStateException("a job of " + name + " has not arrived");
            }
            return arrived - began;
        }
    }

    private static Channel connect(String address) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://" + address);
        return factory.newConnection().createChannel();
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        Rounds.exitOnFailure();
        Rounds rounds = new Rounds(given);
        Map<String, JobLoad> systems =
                rounds.connect(given.get("clusters"), (addresses, same) -> new JobLoad(addresses));
        var turns = rounds.inTurns(List.copyOf(systems.keySet()), (system, time) -> {
            rounds.awaitIdle(REST_SECONDS);
            DoubleSupplier compilerPercent = new ServerTime(given.get("pids")).compilerPercent();
            return new Round(systems.get(system).run(time), compilerPercent.getAsDouble());
        });
        System.out.println("| one job at a time | p50, ms | p99, ms |\n|---|---|---|");
        for (var system : turns.entrySet()) {
            for (Round round : system.getValue().measured()) {
                Figures.add(FIGURE + Figures.COMPILERS, system.getKey(), round.compilerPercent);
            }
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.2f | %.2f |%n",
                    system.getKey(),
                    median(system.getKey(), system.getValue().measured(), 50),
                    median(system.getKey(), system.getValue().measured(), 99));
        }
        System.exit(0);
    }

    private static double median(String system, List<Round> rounds, int percentile) throws Exception {
        double[] ms = rounds.stream()
                .mapToDouble(round -> round.micros.getValueAtPercentile(percentile) / 1e3)
                .toArray();
        for (double value : ms) {
            Figures.add(FIGURE + " p" + percentile, system, value);
        }
        return Results.median(Arrays.stream(ms));
    }

    /** Each queue gets an equal part of the time. */
    Histogram run(Duration time) throws Exception {
        Histogram micros = new Histogram(3);
        for (JobQueue queue : queues) {
            long end = System.nanoTime() + time.toNanos() / queues.size();
            while (System.nanoTime() < end) {
                micros.recordValue(TimeUnit.NANOSECONDS.toMicros(queue.sendNanos()));
            }
        }
        return micros;
    }
}
