package io.holdfast.chaos.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The resources that the JVM of a node holds.
 *
 * @param heapBytes after a full collection
 * @param openFiles with sockets
 */
public record ProcessUsage(long heapBytes, long threads, long openFiles) {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final int CLASSES_KEPT = 200;
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    static boolean isMeasurable() {
        return Files.isExecutable(JCMD) && Files.isDirectory(Path.of("/proc/self/fd"));
    }

    /** @param histograms a file that gets the largest classes of the heap at its end */
    static ProcessUsage of(long pid, Path histograms, Predicate<Path> isCounted) throws IOException {
        String histogram = Commands.run(JCMD.toString(), Long.toString(pid), "GC.class_histogram");
        Matcher total = TOTAL.matcher(histogram);
        if (!total.find()) {
            throw new IOException("jcmd printed no total: " + histogram);
        }
        Files.write(
                histograms,
                histogram.lines().limit(CLASSES_KEPT).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return new ProcessUsage(
                Long.parseLong(total.group(1)),
                count(pid, "task", thread -> true),
                count(pid, "fd", link -> pointsTo(link, isCounted)));
    }

    private static long count(long pid, String folder, Predicate<Path> which) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), folder))) {
            return entries.filter(which).count();
        }
    }

    private static boolean pointsTo(Path link, Predicate<Path> target) {
        try {
            return target.test(Files.readSymbolicLink(link));
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }
}
