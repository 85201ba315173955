package io.holdfast.chaos;

import io.holdfast.cli.local.JvmOptions;
import io.holdfast.cli.local.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An archive of loaded classes that the nodes and commands of the tests share (class data sharing of the JVM). With it, a node needs two
 * thirds of the processor time to start. Tests also work without it.
 */
public final class NodeArchive {
    /**
     * JVM options of a process that runs only for seconds. The optimizing compiler and a concurrent collector would take more time than they
     * save. The simple compiler begins early, because it costs less than the interpreter. It optimizes little, because it takes a third of
     * the processor time of such a process. Classes that no archive has load faster without verification.
     */
    public static final List<String> SHORT_RUN = withAccess(
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThresholdScaling=0.4",
            "-XX:C1MaxInlineLevel=1",
            "-XX:C1MaxInlineSize=10",
            "-XX:-RangeCheckElimination",
            "-XX:-UseLoopInvariantCodeMotion",
            "-XX:ReservedCodeCacheSize=128m",
            "-XX:MetaspaceSize=256m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:-UseG1GC",
            "-XX:+UseSerialGC",
            "-Dio.netty.jfr.enabled=false");

    private static final Duration PATIENCE = Duration.ofMinutes(4);
    /** Folder in which test processes share archives. Empty: each process creates its own. */
    private static final String SHARED = System.getProperty("holdfast.class-archives", "");

    private static @Nullable List<String> options;

    private NodeArchive() {}

    private static List<String> withAccess(String... options) {
        return Stream.concat(JvmOptions.ACCESS.stream(), Arrays.stream(options)).toList();
    }

    /** The jars of the class path. The JVM cannot archive classes from folders. */
    public static String jars() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The whole class path with the jars first. A JVM uses the archive only if its class path begins with them. */
    public static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .sorted(Comparator.comparing(entry -> !entry.endsWith(".jar")))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The jars, or the whole class path if the modules are folders, as in an IDE. */
    public static String nodeClassPath() {
        return jars().contains("holdfast-cli") ? jars() : classPath();
    }

    /** The command line of {@code holdfast} in a new JVM, without arguments. */
    public static List<String> holdfast() {
        List<String> command = new ArrayList<>(JvmOptions.ACCESS);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dlogback.configurationFile=holdfast-logback.xml",
                "-Dholdfast.log=ERROR",
                "-cp",
                nodeClassPath(),
                "io.holdfast.cli.Main"));
        return command;
    }

    /** JVM options that use the archive. The first call creates it, which takes some seconds. */
    public static synchronized List<String> options() throws IOException {
        List<String> known = options;
        if (known == null) {
            Path archive = SHARED.isEmpty() ? ofThisProcess() : shared(Path.of(SHARED));
            known = Files.exists(archive) ? List.copyOf(JvmOptions.forArchive(archive.toString())) : List.of();
            options = known;
        }
        return known;
    }

    private static Path ofThisProcess() throws IOException {
        Path archive = Files.createTempFile("holdfast-test-classes-", ".jsa");
        Files.delete(archive);
        archive.toFile().deleteOnExit();
        make(archive);
        return archive;
    }

    /** The first process creates the archive, and the others wait for it. Other jars have another archive. */
    private static Path shared(Path folder) throws IOException {
        Files.createDirectories(folder);
        Path archive = folder.resolve("classes-" + Long.toHexString(fingerprint()) + ".jsa");
        try (FileChannel lock =
                        FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = lock.lock()) {
            if (held.isValid() && !Files.exists(archive)) {
                Path unfinished = folder.resolve("unfinished.jsa");
                Files.deleteIfExists(unfinished);
                make(unfinished);
                if (Files.exists(unfinished)) {
                    Files.move(unfinished, archive);
                }
            }
        }
        return archive;
    }

    private static long fingerprint() throws IOException {
        long sum = 0;
        for (String jar : jars().split(File.pathSeparator)) {
            Path file = Path.of(jar);
            sum = 31 * sum + jar.hashCode();
            sum = 31 * sum + Files.size(file);
            sum = 31 * sum + Files.getLastModifiedTime(file).toMillis();
        }
        return sum;
    }

    /** Leaves no file if the training does not end in time. */
    private static void make(Path archive) throws IOException {
        Path folder = Files.createTempDirectory("holdfast-test-");
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(SHORT_RUN);
        command.addAll(List.of(
                "-Xmx512m",
                "-XX:+BytecodeVerificationRemote", // else a JVM that verifies would refuse the archive
                "-XX:ArchiveClassesAtExit=" + archive,
                "-Dlogback.configurationFile=holdfast-logback.xml",
                "-cp",
                jars(),
                ArchiveTraining.class.getName(),
                folder.toString()));
        Process training = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        training.onExit()
                .completeOnTimeout(training, PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (training.destroyForcibly().onExit().join().exitValue() != 0) {
            Files.deleteIfExists(archive);
        }
        LocalCluster.deleteTree(folder);
    }
}
