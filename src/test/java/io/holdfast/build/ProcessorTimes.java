package io.holdfast.build;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the processor time of each test class, with that of the processes that it started. Also writes the line to {@code
 * target/processor-time}, from where the build lists the most costly classes. All modules compile this class with their tests. Only for
 * Linux, and for classes that run one after the other in their JVM.
 */
public final class ProcessorTimes implements TestExecutionListener {
    private static final Path FOLDER = Path.of("target", "processor-time");
    private static final boolean IS_LINUX = Files.exists(Path.of("/proc/self/stat"));
    private static final double TICKS_PER_SECOND = 100;
    /** Among the fields after a process's name: its user and system time, and those of its children that have ended. */
    private static final int FIRST_TIME = 11;

    private static final int TIMES = 4;

    private long ticksAtStart;

    @Override
    public void executionStarted(TestIdentifier test) {
        outerClass(test).ifPresent(type -> ticksAtStart = ticks());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        outerClass(test).ifPresent(type -> report(type, Math.max(0, ticks() - ticksAtStart) / TICKS_PER_SECOND));
    }

    private static Optional<Class<?>> outerClass(TestIdentifier test) {
        return test.getSource()
                .filter(source -> IS_LINUX && source instanceof ClassSource)
                .<Class<?>>map(source -> ((ClassSource) source).getJavaClass())
                .filter(type -> type.getEnclosingClass() == null);
    }

    /** The number has a fixed width, so that the lines sort as text. */
    private static void report(Class<?> type, double seconds) {
        String engine = System.getenv("HOLDFAST_PARTITIONS_ENGINE");
        String run = type.getName() + (engine == null ? "" : "-" + engine);
        String line = String.format(Locale.ROOT, "%7.1f s of processor time in %s%n", seconds, run);
        System.out.print(line);
        try {
            Files.writeString(Files.createDirectories(FOLDER).resolve(run), line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long ticks() {
        ProcessHandle self = ProcessHandle.current();
        return ticks(self) + self.descendants().mapToLong(ProcessorTimes::ticks).sum();
    }

    private static long ticks(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"), ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Arrays.stream(fields, FIRST_TIME, FIRST_TIME + TIMES)
                    .mapToLong(Long::parseLong)
                    .sum();
        } catch (IOException e) {
            return 0; // it has just ended
        }
    }
}
