package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Measures the resources of one node. It leaves out the files that grow by design: the logs of topics that keep all records, the index
 * of their subjects, and RocksDB's write-ahead log, which fills up to its limit and begins again.
 */
final class UsageMeter {
    private final Environment environment;
    private final ClusterView cluster;
    private final int node;
    private final UsageLog log;
    private final long beganNanos = System.nanoTime();

    UsageMeter(Environment environment, ClusterView cluster, int node, Path folder) throws IOException {
        this.environment = environment;
        this.cluster = cluster;
        this.node = node;
        log = new UsageLog(folder.resolve("usage.csv"));
    }

    void measure() throws IOException {
        Path data = environment.dataDirectory(node).toRealPath();
        // The size of the native library would hide growth.
        Set<Path> leftOut = new HashSet<>(Set.of(data.resolve("native"), data.resolve("subjects")));
        for (Topic topic : cluster.topics()) {
            for (int partition = 0;
                    keepsAll(topic.config()) && partition < topic.config().partitions();
                    partition++) {
                leftOut.add(data.resolve("partitions").resolve(topic.id() + "-" + partition));
            }
        }
        Predicate<Path> isCounted = file ->
                leftOut.stream().noneMatch(file::startsWith) && !file.toString().endsWith(".log");
        log.add(
                Duration.ofNanos(System.nanoTime() - beganNanos),
                environment.usage(node, isCounted),
                bytes(data.toFile(), isCounted));
    }

    private static boolean keepsAll(TopicConfig config) {
        return config.retainFor() == null
                && config.retainBytes() == 0
                && config.compaction() == null
                && config.settled() == SettledRetention.KEEP;
    }

    /** A file that the node deletes meanwhile counts as empty. */
    private static long bytes(File file, Predicate<Path> isCounted) {
        File[] children = file.listFiles(child -> isCounted.test(child.toPath()));
        return children == null
                ? file.length()
                : Stream.of(children)
                        .mapToLong(child -> bytes(child, isCounted))
                        .sum();
    }

    void checkLevelledOff() {
        List<String> growing = log.growing();
        if (!growing.isEmpty()) {
            throw new IllegalStateException("the resources of node " + node + " do not level off: " + growing);
        }
    }
}
