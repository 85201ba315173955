package io.holdfast.chaos.upgrade;

import io.holdfast.chaos.NodeArchive;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A released version, built from git once into the user's cache, which all checkouts share.
 * The property {@code holdfast.released.LEVEL} can name a folder that has its jars already.
 *
 * @param level the highest feature level that the version supports
 */
public record Release(int level, Path jars) {
    /** The commit of each released feature level, from level 1 on. */
    private static final List<String> COMMITS = List.of("5b603a84", "8a373cfd", "7f572315", "8896dc70", "98b8f48e");

    static int latestLevel() {
        return COMMITS.size();
    }

    public static String latestCommit() {
        return COMMITS.getLast();
    }

    static Release build(int level) throws IOException, InterruptedException {
        String commit = COMMITS.get(level - 1);
        String given = System.getProperty("holdfast.released." + level, "");
        if (!given.isEmpty()) {
            return new Release(level, Path.of(given));
        }
        Path cache =
                Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"));
        Path jars = Files.createDirectories(
                cache.resolve("holdfast/released-" + commit).toAbsolutePath());
        try (FileChannel lock =
                        FileChannel.open(jars.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = lock.lock()) {
            if (!Files.exists(jars.resolve("built"))) {
                compile(commit, jars);
            }
        }
        return new Release(level, jars);
    }

    /** The releases turn off the optimizing compiler of Maven, which makes their builds slower. */
    private static void compile(String commit, Path jars) throws IOException, InterruptedException {
        Path source =
                Files.createDirectories(Path.of("target", "released-" + commit).toAbsolutePath());
        Path log = source.resolve("build.log");
        Process build = new ProcessBuilder(
                        "sh",
                        "-c",
                        "git archive \"$1\" | tar -x -C \"$2\" && cd \"$2\""
                                + " && MAVEN_OPTS=-XX:TieredStopAtLevel=4"
                                + " ./mvnw -q \"-Dlauncher=$3\" -pl cli -am process-classes && touch \"$3/built\"",
                        "sh",
                        commit,
                        source.toString(),
                        jars.toString())
                .directory(new File(".."))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (build.waitFor() != 0) {
            throw new IOException("cannot build commit " + commit + ": " + Files.readString(log));
        }
    }

    String classPath() {
        return jars + "/*";
    }

    /** Runs the released command, which must succeed. */
    void run(Path output, String... arguments) throws IOException, InterruptedException {
        if (start(output, arguments).waitFor() != 0) {
            throw new IOException(List.of(arguments) + " has failed: " + Files.readString(Path.of(output + ".errors")));
        }
    }

    /** Starts the released command, which uses the released Java client. Its errors go to a file beside its output. */
    Process start(Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dlogback.configurationFile=holdfast-logback.xml",
                "-Dholdfast.log=ERROR",
                "-cp",
                classPath(),
                "io.holdfast.cli.Main"));
        command.addAll(1, NodeArchive.SHORT_RUN);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(new File(output + ".errors"))
                .start();
    }
}
