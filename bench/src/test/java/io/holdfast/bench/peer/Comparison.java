package io.holdfast.bench.peer;

import io.holdfast.bench.ConsumeLoad;
import io.holdfast.bench.HoldfastTarget;
import io.holdfast.bench.LoadResult;
import io.holdfast.bench.ProcessCosts;
import io.holdfast.bench.ProduceLoad;
import io.holdfast.bench.Target;
import io.holdfast.client.HoldfastClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the loads of bench/compare.sh on clusters that run side by side. The systems take turns in each round, so a machine whose speed drifts
 * affects all alike, and all have the same warm client. Arguments are KEY=VALUE: systems, clients, workloads, rounds, seconds, warm, results,
 * and for each cluster NAME.pids, NAME.kafka and NAME.holdfast.
 */
final class Comparison {
    private static final String READ_TOPIC = "read";
    private static final double READ_MEGABYTES = 500;
    private static final Duration FILL_STEP = Duration.ofSeconds(2);
    private static final long IDLE_STEP_MS = 500;
    private static final long IDLE_CPU_MS = 150;
    private static final int IDLE_STEPS_MAX = 40;

    private final Map<String, String> given;
    private final ServerTime allServers;
    private final Set<String> filled = new HashSet<>();
    private int topics;

    /** One load from one client on one system. */
    private record Cell(Workload workload, String client, String system) {
        String cluster() {
            return isFlushing() ? "kafka" : system;
        }

        boolean isFlushing() {
            return system.equals("flushing");
        }

        boolean isKafkaClient() {
            return client.equals("kafka");
        }

        /** Kafka does not serve our client, and its flushes do not affect reads. */
        boolean exists() {
            return (isKafkaClient() || !cluster().equals("kafka")) && !(isFlushing() && workload == Workload.READ);
        }

        String name() {
            return workload.id() + "_" + client + "-" + system;
        }
    }

    private Comparison(Map<String, String> given) {
        this.given = given;
        allServers = new ServerTime(given.keySet().stream()
                .filter(key -> key.endsWith(".pids"))
                .map(given::get)
                .collect(Collectors.joining(",")));
    }

    public static void main(String[] arguments) throws Exception {
        new Comparison(PeerLoad.byKey(arguments)).run();
        System.exit(0); // even if threads of a client still run
    }

    private void run() throws Exception {
        List<Cell> cells = cells();
        // Round 0 warms the servers. A system that a load overwhelms is measured once, since it needs long to recover.
        for (int round = 0; round <= Integer.parseInt(given.get("rounds")); round++) {
            Duration time = Duration.ofSeconds(Long.parseLong(given.get(round == 0 ? "warm" : "seconds")));
            for (Cell cell : List.copyOf(cells)) {
                LoadResult result = measure(cell, time);
                System.out.println(round + " " + cell.name() + ": " + String.join("; ", result.summary()));
                if (round > 0) {
                    Files.writeString(
                            Path.of(given.get("results"), cell.name() + "-" + round + ".json"), result.toJson());
                    if (result.recordsPerSecond() < 0.7 * cell.workload().rate()) {
                        cells.remove(cell);
                    }
                }
            }
        }
    }

    private List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (String workload : given.get("workloads").split(" ", -1)) {
            String[] nameAndPeer = workload.split(":", 2);
            for (String client : given.get("clients").split(" ", -1)) {
                for (String system : given.get("systems").split(" ", -1)) {
                    Cell cell = new Cell(Workload.of(nameAndPeer[0]), client, system);
                    if (nameAndPeer.length == 1 || !cell.cluster().equals("kafka") || system.equals(nameAndPeer[1])) {
                        cells.add(cell);
                    }
                }
            }
        }
        cells.removeIf(cell -> !cell.exists());
        return cells;
    }

    private LoadResult measure(Cell cell, Duration time) throws Exception {
        String servers = given.get(cell.cluster() + "." + cell.client());
        if (cell.isKafkaClient()) {
            Map<String, String> topic = cell.isFlushing() ? Map.of("flush.messages", "1") : Map.of();
            return measure(
                    cell, time, new KafkaTarget(servers, topic, cell.workload().kafkaProducerSettings()));
        }
        try (HoldfastClient client = HoldfastClient.connect(servers)) {
            return measure(cell, time, new HoldfastTarget(client, null));
        }
    }

    private LoadResult measure(Cell cell, Duration time, Target target) throws Exception {
        ProcessCosts costs = new ProcessCosts(
                Arrays.stream(given.get(cell.cluster() + ".pids").split(",", -1))
                        .map(Long::valueOf)
                        .toList());
        boolean reads = cell.workload() == Workload.READ;
        String topic = reads ? READ_TOPIC : "load" + topics++;
        target.createTopic(topic, cell.workload().partitions(), 3);
        if (reads && filled.add(cell.cluster())) {
            fill(cell, target, costs);
        }
        awaitIdle();
        var shape = cell.workload().shape(topic, cell.isKafkaClient(), time);
        if (reads) {
            return new ConsumeLoad(shape, true).run(target, costs, interval -> {});
        }
        LoadResult result = new ProduceLoad(shape).run(target, costs, interval -> {});
        target.deleteTopic(topic);
        return result;
    }

    /** Gives each system about the same amount to read, since the consumer starts again at the end. */
    private static void fill(Cell cell, Target target, ProcessCosts costs) throws Exception {
        var shape = Workload.WRITE1.shape(READ_TOPIC, cell.isKafkaClient(), FILL_STEP);
        double megabytes = 0;
        while (megabytes < READ_MEGABYTES) {
            LoadResult step = new ProduceLoad(shape).run(target, costs, interval -> {});
            if (step.records() == 0) {
                throw new IllegalStateException(cell.system() + " takes no records: " + step.failures());
            }
            megabytes +=
                    step.megabytesPerSecond() * shape.warmUp().plus(FILL_STEP).toSeconds()
                            + 32; // what the client's memory holds is written after the measured time
        }
    }

    /** Waits until all servers have finished their work on earlier topics. */
    private void awaitIdle() throws InterruptedException {
        for (int step = 0; step < IDLE_STEPS_MAX; step++) {
            long before = allServers.cpuMs();
            Thread.sleep(IDLE_STEP_MS);
            if (allServers.cpuMs() - before < IDLE_CPU_MS) {
                return;
            }
        }
    }
}
