package io.holdfast.bench.peer;

import io.holdfast.bench.LoadResult;
import io.holdfast.bench.LoadShape;
import io.holdfast.bench.ProcessCosts;
import io.holdfast.bench.ProduceLoad;
import io.holdfast.bench.Target;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * Sends a steady load to all systems of bench/compare.sh at the same time, so that a pause of the machine reaches all of them. Prints the time
 * of each pause. Arguments are KEY=VALUE: systems, warm, seconds, and for each system NAME.pids and NAME.kafka.
 */
final class SteadyLoad {
    static final String FIGURE = "steady";
    private static final double PAUSE_MS = 50;

    private SteadyLoad() {}

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        Rounds.exitOnFailure();
        List<String> systems = List.of(given.get("systems").split(" ", -1));
        Rounds.sumOfThreads(systems.size(), i -> () -> run(systems.get(i), given));
        System.exit(0);
    }

    /** Returns the number of measured records. */
    private static long run(String system, Map<String, String> given) throws Exception {
        Target target = new KafkaTarget(given.get(system + ".kafka"), Map.of(), Map.of());
        ProcessCosts costs = new ProcessCosts(List.of());
        LoadShape warm = shape(given.get("warm"));
        target.createTopic(warm.topic(), warm.partitions(), 3);
        new ProduceLoad(warm).run(target, costs, second -> {});
        DoubleSupplier compilerPercent = new ServerTime(given.get(system + ".pids")).compilerPercent();
        LoadResult result = new ProduceLoad(shape(given.get("seconds"))).run(target, costs, second -> {
            if (second.maxMs() >= PAUSE_MS) {
                System.out.printf(
                        Locale.ROOT,
                        "%tT %s: a pause of %.0f ms%n",
                        LocalTime.now(ZoneId.systemDefault()),
                        system,
                        second.maxMs());
            }
        });
        System.out.println(system + ": " + String.join("; ", result.summary()));
        if (result.failed() > 0) {
            throw new IllegalStateException(system + " has not acknowledged all records");
        }
        Figures.add(FIGURE + " p50", system, result.acknowledgement().p50Ms());
        Figures.add(FIGURE + " p99.9", system, result.acknowledgement().p999Ms());
        Figures.add(FIGURE + Figures.COMPILERS, system, compilerPercent.getAsDouble());
        return result.records();
    }

    private static LoadShape shape(String seconds) {
        return Workload.RATE16.shape(FIGURE, true, Duration.ofSeconds(Long.parseLong(seconds)));
    }
}
