package io.holdfast.chaos.scenario;

import com.google.common.base.Joiner;
import io.holdfast.chaos.environment.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The resources of one node over time, as a CSV file. It tells which of them do not level off. One thread. */
final class UsageLog {
    private static final List<String> RESOURCES = List.of("heap_bytes", "threads", "open_files", "disk_bytes");

    /** In a shorter run, caches and pools still fill. */
    private static final Duration JUDGED_FROM = Duration.ofMinutes(30);

    /** Of the last quarter of a run, as a multiple of the second quarter. */
    private static final double GROWTH_MAX = 1.25;

    private final Path file;
    private final List<List<Long>> rows = new ArrayList<>();
    private Duration length = Duration.ZERO;

    UsageLog(Path file) throws IOException {
        this.file = file;
        Files.writeString(file, "seconds," + String.join(",", RESOURCES) + "\n");
    }

    /** @param at time since the first row */
    void add(Duration at, ProcessUsage process, long diskBytes) throws IOException {
        List<Long> row = List.of(process.heapBytes(), process.threads(), process.openFiles(), diskBytes);
        rows.add(row);
        length = at;
        Files.writeString(file, at.toSeconds() + "," + Joiner.on(',').join(row) + "\n", StandardOpenOption.APPEND);
    }

    /** A sentence for each resource that keeps growing. */
    List<String> growing() {
        if (length.compareTo(JUDGED_FROM) < 0) {
            return List.of();
        }
        List<String> growing = new ArrayList<>();
        for (int resource = 0; resource < RESOURCES.size(); resource++) {
            long early = median(resource, 2);
            long late = median(resource, 4);
            if (late > GROWTH_MAX * early) {
                growing.add(RESOURCES.get(resource) + " grew from " + early + " to " + late);
            }
        }
        return growing;
    }

    private long median(int resource, int quarter) {
        long[] sorted = rows.subList((quarter - 1) * rows.size() / 4, quarter * rows.size() / 4).stream()
                .mapToLong(row -> row.get(resource))
                .sorted()
                .toArray();
        return sorted[sorted.length / 2];
    }
}
