package io.holdfast.suites;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster of Holdfast in a process of its own, because its version of Kafka's classes differs from that of the tests. The process ends
 * with this one. Not thread-safe.
 */
final class HoldfastCluster implements AutoCloseable {
    private static final String MAIN = "io.holdfast.chaos.ClusterProcess";
    /** The jars of Holdfast. */
    private static final String CLASS_PATH = System.getProperty("holdfast.jars");

    /** Further options of the cluster's JVM, one in each line. */
    private static final List<String> JVM_OPTIONS =
            System.getProperty("holdfast.cluster-jvm", "").lines().toList();

    private static final Path LOGS = Path.of(System.getProperty("holdfast.logs"));

    private final Process process;
    private final PrintStream commands;
    private final BufferedReader answers;
    private final List<String> addresses;

    private HoldfastCluster(Process process) throws IOException {
        this.process = process;
        commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        addresses = List.of(answer().split(","));
    }

    /** @param settings each {@code key=value}, with the keys of holdfast.yaml */
    static HoldfastCluster start(int nodes, List<String> settings) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=holdfast-logback.xml"));
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", CLASS_PATH, MAIN, Integer.toString(nodes)));
        command.addAll(settings);
        File log = LOGS.resolve("cluster-" + nodes + String.join("-", settings) + ".log")
                .toFile();
        try {
            return new HoldfastCluster(new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.appendTo(log))
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException("the cluster does not start, see " + log, e);
        }
    }

    private String answer() throws IOException {
        String line = answers.readLine();
        if (line == null) {
            throw new IOException("the cluster has died");
        }
        return line;
    }

    /** host:port of each node, in the order of their ids, which start with 1. */
    List<String> addresses() {
        return addresses;
    }

    void stopNode(int id) {
        command("stop " + id);
    }

    void startNode(int id) {
        command("start " + id);
    }

    /** Sets the duration of leases, which is a setting of Kafka's brokers, for a share group in the topics that exist now. */
    void setLease(String group, String ms) {
        command("lease " + group + " " + ms);
    }

    private void command(String command) {
        commands.println(command);
        try {
            answer();
        } catch (IOException e) {
            throw new UncheckedIOException("failed: " + command, e);
        }
    }

    /** Stops all nodes and deletes their data. */
    @Override
    public void close() {
        commands.close();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
