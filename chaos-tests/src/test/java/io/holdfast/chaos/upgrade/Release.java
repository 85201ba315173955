package io.holdfast.chaos.upgrade;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A released version, built from git once. The property {@code holdfast.released.LEVEL} can name a folder that has its jars already.
 *
 * @param level the highest feature level that the version supports
 */
record Release(int level, Path jars) {
    /** The commit of each released feature level, from level 1 on. */
    private static final List<String> COMMITS = List.of("5b603a84", "8a373cfd");

    static int latestLevel() {
        return COMMITS.size();
    }

    static Release build(int level) throws IOException, InterruptedException {
        String commit = COMMITS.get(level - 1);
        String given = System.getProperty("holdfast.released." + level, "");
        if (!given.isEmpty()) {
            return new Release(level, Path.of(given));
        }
        Path source =
                Files.createDirectories(Path.of("target", "released-" + commit).toAbsolutePath());
        Path jars = source.resolve("target/launcher/cli");
        if (!Files.exists(jars.resolve("built"))) {
            Path log = source.resolve("build.log");
            Process build = new ProcessBuilder(
                            "sh",
                            "-c",
                            "git archive \"$1\" | tar -x -C \"$2\" && cd \"$2\""
                                    + " && ./mvnw -q \"-Dlauncher=$3\" -pl cli -am process-classes && touch \"$3/built\"",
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
        return new Release(level, jars);
    }

    String classPath() {
        return jars + "/*";
    }

    /** Starts the released command, which uses the released Java client. Its errors go to a file beside its output. */
    Process start(Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dlogback.configurationFile=holdfast-logback.xml",
                "-Dholdfast.log=ERROR",
                "-cp",
                classPath(),
                "io.holdfast.cli.Main"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(new File(output + ".errors"))
                .start();
    }
}
