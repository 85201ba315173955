package io.holdfast.bench.peer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Warms loads up, runs them in turns, and prints a table of their medians. Arguments: pids, warm, rounds, seconds. */
final class Rounds {
    private final ServerTime servers;
    private final ServerTime client =
            new ServerTime(Long.toString(ProcessHandle.current().pid()));
    private final Duration warm;
    private final Duration each;
    private final int rounds;

    /** The processor times are per message. */
    record Sample(double perSecond, double serverMicros, double clientMicros, double compilerPercent) {}

    interface Connector<T> {
        T connect(String addresses, Rounds rounds) throws Exception;
    }

    interface Load<T> {
        T run(String variant, Duration time) throws Exception;
    }

    /** The results of one variant: that of its warm-up, and one for each round. */
    record Turns<T>(T cold, List<T> measured) {}

    Rounds(Map<String, String> given) {
        servers = new ServerTime(given.get("pids"));
        warm = Duration.ofSeconds(Long.parseLong(given.get("warm")));
        each = Duration.ofSeconds(Long.parseLong(given.get("seconds")));
        rounds = Integer.parseInt(given.get("rounds"));
    }

    /** @param work returns the number of its messages */
    Sample measure(Callable<Long> work) throws Exception {
        DoubleSupplier compilerPercent = servers.compilerPercent();
        long serverMs = servers.cpuMs();
        long clientMs = client.cpuMs();
        long began = System.nanoTime();
        long messages = work.call();
        return new Sample(
                messages * 1e9 / (System.nanoTime() - began),
                (servers.cpuMs() - serverMs) * 1e3 / messages,
                (client.cpuMs() - clientMs) * 1e3 / messages,
                compilerPercent.getAsDouble());
    }

    /** The threads of clients would keep the process alive. */
    static void exitOnFailure() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
    }

    static long sumOfThreads(int threads, IntFunction<Callable<Long>> work) throws Exception {
        List<FutureTask<Long>> tasks =
                IntStream.range(0, threads).mapToObj(work).map(FutureTask::new).toList();
        tasks.forEach(task -> new Thread(task).start());
        long sum = 0;
        for (Future<Long> task : tasks) {
            sum += task.get();
        }
        return sum;
    }

    /** Waits for up to half a minute, so that the compilers and the cleaning of one system do not slow the next one. */
    void awaitIdle() throws InterruptedException {
        awaitIdle(30);
    }

    void awaitIdle(int secondsMax) throws InterruptedException {
        long usedMs = Long.MAX_VALUE;
        for (int i = 0; i < 2 * secondsMax && usedMs > 100; i++) {
            long before = servers.cpuMs();
            Thread.sleep(500);
            usedMs = servers.cpuMs() - before;
        }
    }

    /** Warms each variant up. The variants then take turns, and each round begins with another one. */
    <T> Map<String, Turns<T>> inTurns(List<String> variants, Load<T> load) throws Exception {
        Map<String, Turns<T>> results = new LinkedHashMap<>();
        for (String variant : variants) {
            results.put(variant, new Turns<>(load.run(variant, warm), new ArrayList<>()));
        }
        List<String> order = new ArrayList<>(variants);
        for (int round = 0; round < rounds; round++) {
            for (String variant : order) {
                results.get(variant).measured().add(load.run(variant, each));
            }
            Collections.rotate(order, 1);
        }
        return results;
    }

    /** The ratios refer to the first variant. The cold figures are those of the warm-up. */
    void compare(String title, List<String> variants, Load<Sample> load) throws Exception {
        Map<String, Turns<Sample>> samples = inTurns(variants, load);
        System.out.println("| " + title
                + " | messages/s | range | ratio | servers' CPU us per message | client's CPU us per message |"
                + " compilers, % | cold: messages/s | compilers, % |");
        System.out.println("|" + "---|".repeat(9));
        double base = median(samples.get(variants.get(0)).measured(), Sample::perSecond);
        for (var variant : samples.entrySet()) {
            row(
                    variant.getKey(),
                    variant.getValue().measured(),
                    variant.getValue().cold(),
                    base);
            Figures.add(
                    title + Figures.COLD,
                    variant.getKey(),
                    variant.getValue().cold().perSecond());
            for (Sample sample : variant.getValue().measured()) {
                Figures.add(title, variant.getKey(), sample.perSecond());
                Figures.add(title + Figures.COMPILERS, variant.getKey(), sample.compilerPercent());
            }
        }
        System.out.println();
    }

    private static void row(String variant, List<Sample> runs, Sample cold, double basePerSecond) {
        DoubleSummaryStatistics range =
                runs.stream().mapToDouble(Sample::perSecond).summaryStatistics();
        double perSecond = median(runs, Sample::perSecond);
        System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f | %,.0f to %,.0f | %.2f | %.1f | %.1f | %.0f | %,.0f | %.0f |%n",
                variant,
                perSecond,
                range.getMin(),
                range.getMax(),
                perSecond / basePerSecond,
                median(runs, Sample::serverMicros),
                median(runs, Sample::clientMicros),
                median(runs, Sample::compilerPercent),
                cold.perSecond(),
                cold.compilerPercent());
    }

    private static double median(List<Sample> runs, ToDoubleFunction<Sample> figure) {
        return Results.median(runs.stream().mapToDouble(figure));
    }

    /** Connects to each of the clusters, which are NAME@ADDRESSES with spaces between them. */
    <T> Map<String, T> connect(String clusters, Connector<T> connector) throws Exception {
        Map<String, T> systems = new LinkedHashMap<>();
        for (String cluster : clusters.split(" ")) {
            systems.put(cluster.split("@")[0], connector.connect(cluster.split("@")[1], this));
        }
        return systems;
    }
}
