package io.holdfast.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** A producer of rising numbers, a member of a queue group and a member of a consumer group: all of the released version. */
final class ReleasedClients implements AutoCloseable {
    private static final List<String> GROUPS = List.of("queue", "group");

    private final Path folder;
    private final Process producer;
    private final List<Process> consumers;
    private final Writer lines;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sent = new AtomicInteger();

    ReleasedClients(Release release, Path folder, String addresses, String topic) throws IOException {
        this.folder = folder;
        producer = release.start(folder.resolve("producer"), "produce", topic, "-a", addresses);
        consumers = List.of(
                release.start(folder.resolve("queue"), "consume", topic, "--queue", "q", "--follow", "-a", addresses),
                release.start(folder.resolve("group"), "consume", topic, "--group", "g", "--follow", "-a", addresses));
        lines = producer.outputWriter(UTF_8);
        // The command commits after each batch. On a busy machine, it would fall behind a faster producer of single
        // records. A restart still lasts for many of them.
        timer.scheduleWithFixedDelay(this::send, 0, 400, TimeUnit.MILLISECONDS);
    }

    private void send() {
        try {
            lines.write(sent.get() + "\n");
            lines.flush();
            sent.incrementAndGet();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the producer has ended, which the next wait reports
        }
    }

    /** Waits until both groups have received every record that was sent before. */
    void awaitAllReceived() {
        List<String> expected = numbers();
        for (String group : GROUPS) {
            RunningCluster.await(expected.size() + " records in the " + group, RunningCluster.PATIENCE, () -> {
                assertThat(producer.isAlive() || timer.isShutdown())
                        .as("producer runs")
                        .isTrue();
                assertThat(consumers).allMatch(Process::isAlive);
                return new HashSet<>(read(group)).containsAll(expected);
            });
        }
    }

    /** Ends the producer, and returns what it has sent. All of it was acknowledged. */
    List<String> finish() throws IOException, InterruptedException {
        timer.shutdown();
        assertThat(timer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        lines.close();
        assertThat(producer.waitFor())
                .as("exit code: %s", read("producer.errors"))
                .isZero();
        awaitAllReceived();
        return numbers();
    }

    private List<String> numbers() {
        return IntStream.range(0, sent.get()).mapToObj(Integer::toString).toList();
    }

    private List<String> read(String file) {
        try {
            return Files.readAllLines(folder.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        producer.destroyForcibly();
        consumers.forEach(Process::destroyForcibly);
    }
}
