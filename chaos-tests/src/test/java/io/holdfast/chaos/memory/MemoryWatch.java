package io.holdfast.chaos.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.TestCluster;
import io.holdfast.consensus.memory.MemoryUse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the health of the node, and keeps the values of its memory gauges. One thread. */
final class MemoryWatch {
    private static final Pattern GAUGE =
            Pattern.compile("(?m)^holdfast_memory_used_bytes\\{.*share=\"(\\w+)\".*} (\\S+)$");

    private static final Pattern FILES = Pattern.compile("(?m)^holdfast_(upload_files)_bytes (\\S+)$");
    /** These shares stay in use without clients. */
    private static final Pattern KEPT = Pattern.compile(".*_cache|.*_buffers|raft_index|state|schemas");

    private final TestCluster cluster;
    private final Map<String, Long> idle;
    private final Map<String, Long> highest = new TreeMap<>();
    private Map<String, Long> latest;
    private long highestClientBytes;

    /** The node must be idle. */
    MemoryWatch(TestCluster cluster) {
        this.cluster = cluster;
        this.idle = read();
        this.latest = idle;
    }

    void check() {
        assertThat(cluster.processes().nodes()).as("the nodes run").allMatch(node -> node.isRunning());
        get("/health/live");
        get("/health/ready");
        latest = read();
        latest.forEach((share, bytes) -> highest.merge(share, bytes, Math::max));
        highestClientBytes = Math.max(highestClientBytes, clientBytes());
    }

    /** What the shares used at the last check, above their idle values. */
    long clientBytes() {
        return latest.keySet().stream()
                .filter(share -> !KEPT.matcher(share).matches())
                .mapToLong(share -> Math.max(0, latest.get(share) - idle.get(share)))
                .sum();
    }

    long highestClientBytes() {
        return highestClientBytes;
    }

    private Map<String, Long> read() {
        Map<String, Long> used = new TreeMap<>();
        String metrics = get("/metrics");
        Stream.of(GAUGE, FILES)
                .flatMap(gauges -> gauges.matcher(metrics).results())
                .forEach(gauge -> used.put(gauge.group(1), (long) Double.parseDouble(gauge.group(2))));
        assertThat(used).as("gauges").hasSize(MemoryUse.values().length + 1);
        return used;
    }

    /** Fails if the status is an error. */
    private String get(String path) {
        try (InputStream body = SlowHttp.open(cluster, path).getInputStream()) {
            return new String(body.readAllBytes(), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        }
    }

    @Override
    public String toString() {
        return highest.keySet().stream()
                .filter(share -> highest.get(share) > 0)
                .map(share -> String.format(
                        Locale.ROOT,
                        "%-18s idle %,12d  highest %,12d  latest %,12d",
                        share,
                        idle.get(share),
                        highest.get(share),
                        latest.get(share)))
                .collect(Collectors.joining("\n"));
    }
}
