package io.holdfast.bench.peer;

import io.holdfast.bench.ProcessCosts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;

/** The processor time that the servers of a benchmark have used. */
final class ServerTime {
    private final List<Long> pids;

    /** @param pids process ids, with commas between them */
    ServerTime(String pids) {
        this.pids = Arrays.stream(pids.split(",")).map(Long::valueOf).toList();
    }

    long cpuMs() {
        return pids.stream()
                .mapToLong(pid -> ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(
                                () -> new IllegalStateException("the server with process id " + pid + " has ended"))
                        .toMillis())
                .sum();
    }

    /**
     * Starts to measure which percentage of the servers' processor time goes to Java's compilers. Misses a compiler thread that ends
     * meanwhile. Reads a file for each thread, so a load that measures latency must not call it.
     */
    DoubleSupplier compilerPercent() {
        Map<String, Double> before = compilerSeconds();
        long beforeMs = cpuMs();
        return () -> {
            double seconds = compilerSeconds().entrySet().stream()
                    .mapToDouble(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0.0))
                    .sum();
            return 100 * seconds * 1e3 / Math.max(1, cpuMs() - beforeMs);
        };
    }

    private Map<String, Double> compilerSeconds() {
        Map<String, Double> seconds = new HashMap<>();
        for (long pid : pids) {
            for (String id : Objects.requireNonNullElse(new File("/proc/" + pid + "/task").list(), new String[0])) {
                String thread = pid + "/task/" + id;
                try {
                    if (Files.readString(Path.of("/proc", thread, "comm")).contains(" CompilerThre")) {
                        seconds.put(thread, ProcessCosts.cpuSeconds(thread));
                    }
                } catch (IOException e) {
                    // The thread has ended.
                }
            }
        }
        return seconds;
    }
}
