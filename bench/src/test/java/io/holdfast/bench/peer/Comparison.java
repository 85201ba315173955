package io.holdfast.bench.peer;

import io.holdfast.bench.ConsumeLoad;
import io.holdfast.bench.HoldfastTarget;
import io.holdfast.bench.LoadResult;
import io.holdfast.bench.LoadShape;
import io.holdfast.bench.ProcessCosts;
import io.holdfast.bench.ProduceLoad;
import io.holdfast.bench.Target;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the loads of bench/compare.sh on clusters that run side by side. The systems take turns in each round, so a machine whose speed drifts
 * affects all alike, and all have the same warm client. Arguments are KEY=VALUE: systems, clients, workloads, rounds, seconds, warm, first,
 * ages, results, and for each cluster NAME.pids, NAME.kafka and NAME.holdfast.
 */
final class Comparison {
    private static final String READ_TOPIC = "read";
    private static final String AGING_TOPIC = "aging";
    private static final int STEP_SECONDS = 10;
    private static final double READ_MEGABYTES = 500;
    private static final Duration FILL_STEP = Duration.ofSeconds(2);
    private static final long IDLE_STEP_MS = 500;
    private static final long IDLE_CPU_MS = 150;
    private static final int IDLE_STEPS_MAX = 40;

    private final Map<String, String> given;
    private final ServerTime allServers;
    private final Set<String> filled = new HashSet<>();
    private int topics;

    private record Measurement(LoadResult load, double activationSeconds, double compilerPercent) {
        String toJson() throws IOException {
            return ((ObjectNode) new ObjectMapper().readTree(load.toJson()))
                    .put("activationSeconds", activationSeconds)
                    .put("compilerPercent", compilerPercent)
                    .toPrettyString();
        }

        void addFigures(String name, String system, boolean isWarmUp) throws IOException {
            Figures.add(isWarmUp ? name + Figures.COLD : name, system, load.megabytesPerSecond());
            if (!isWarmUp) {
                Figures.add(name + Figures.COMPILERS, system, compilerPercent);
                Figures.add(name + " activation", system, activationSeconds);
                if (load.acknowledgement() != null) {
                    Figures.add(name + " p50", system, load.acknowledgement().p50Ms());
                }
            }
        }
    }

    /**
     * One load from one client on one system.
     *
     * @param age seconds of load that the cluster has had before; 0 for the loads that follow all ages
     */
    private record Cell(Workload workload, String client, String system, int age) {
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
            return (age > 0 ? "age" + age : workload.id()) + "_" + client + "-" + system;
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
        int loaded = Integer.parseInt(given.get("first"));
        for (int age : words("ages").stream().map(Integer::valueOf).toList()) {
            List<Cell> cells = words("systems").stream()
                    .map(system -> new Cell(Workload.RATE16, "kafka", system, age))
                    .filter(cell -> !cell.isFlushing())
                    .toList();
            for (Cell cell : cells) {
                for (int second = loaded; second < age; second += STEP_SECONDS) {
                    Duration time = Duration.ofSeconds(STEP_SECONDS)
                            .minus(cell.workload().warmUp());
                    print(cell.system() + " from second " + second, measure(cell, time));
                }
            }
            loaded = Math.max(loaded, age);
            runRounds(new ArrayList<>(cells), 1);
        }
        runRounds(cells(), 0);
    }

    /** Round 0 warms the servers. A system that a load overwhelms is measured once, since it needs long to recover. */
    private void runRounds(List<Cell> cells, int firstRound) throws Exception {
        for (int round = firstRound; round <= Integer.parseInt(given.get("rounds")); round++) {
            Duration time = Duration.ofSeconds(Long.parseLong(given.get(round == 0 ? "warm" : "seconds")));
            for (Cell cell : List.copyOf(cells)) {
                awaitIdle();
                Measurement result = measure(cell, time);
                print(round + " " + cell.name(), result);
                if (cell.isKafkaClient() && cell.age() == 0) {
                    result.addFigures(cell.workload().id(), cell.system(), round == 0);
                }
                if (round > 0) {
                    Files.writeString(
                            Path.of(given.get("results"), cell.name() + "-" + round + ".json"), result.toJson());
                    if (result.load().recordsPerSecond() < 0.7 * cell.workload().rate()) {
                        cells.remove(cell);
                    }
                }
            }
        }
    }

    private static void print(String title, Measurement result) {
        System.out.printf(
                Locale.ROOT,
                "%s: %s; compilers %.0f %%; first acknowledgements after %.1f s%n",
                title,
                String.join("; ", result.load().summary()),
                result.compilerPercent(),
                result.activationSeconds());
    }

    private List<String> words(String key) {
        return Arrays.stream(given.get(key).split(" ", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (String workload : words("workloads")) {
            String[] nameAndPeer = workload.split(":", 2);
            for (String client : words("clients")) {
                for (String system : words("systems")) {
                    Cell cell = new Cell(Workload.of(nameAndPeer[0]), client, system, 0);
                    if (nameAndPeer.length == 1 || !cell.cluster().equals("kafka") || system.equals(nameAndPeer[1])) {
                        cells.add(cell);
                    }
                }
            }
        }
        cells.removeIf(cell -> !cell.exists());
        return cells;
    }

    private Measurement measure(Cell cell, Duration time) throws Exception {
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

    private Measurement measure(Cell cell, Duration time, Target target) throws Exception {
        String pids = given.get(cell.cluster() + ".pids");
        ProcessCosts costs = new ProcessCosts(
                Arrays.stream(pids.split(",", -1)).map(Long::valueOf).toList());
        boolean reads = cell.workload() == Workload.READ;
        String topic = reads ? READ_TOPIC : cell.age() > 0 ? AGING_TOPIC : "load" + topics++;
        LoadShape shape = cell.workload().shape(topic, cell.isKafkaClient(), time);
        double activationSeconds = activate(target, shape);
        if (reads && filled.add(cell.cluster())) {
            fill(cell, target, costs);
            awaitIdle();
        }
        DoubleSupplier compilerPercent = new ServerTime(pids).compilerPercent();
        LoadResult load = reads
                ? new ConsumeLoad(shape, true).run(target, costs, interval -> {})
                : new ProduceLoad(shape).run(target, costs, interval -> {});
        Measurement result = new Measurement(load, activationSeconds, compilerPercent.getAsDouble());
        if (!reads && cell.age() == 0) {
            target.deleteTopic(topic);
        }
        return result;
    }

    /** Creates the topic, and returns the seconds until each partition has acknowledged a record. NaN if one has failed. */
    private static double activate(Target target, LoadShape shape) throws Exception {
        long began = System.nanoTime();
        target.createTopic(shape.topic(), shape.partitions(), 3);
        try (Target.Sink sink = target.produce(shape)) {
            BlockingQueue<Boolean> stored = new LinkedBlockingQueue<>();
            for (int partition = 0; partition < shape.partitions(); partition++) {
                sink.send(partition, new byte[shape.recordBytes()], failure -> stored.add(failure == null));
            }
            for (int i = 0; i < shape.partitions(); i++) {
                if (!stored.take()) {
                    return Double.NaN;
                }
            }
            return (System.nanoTime() - began) / 1e9;
        }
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
