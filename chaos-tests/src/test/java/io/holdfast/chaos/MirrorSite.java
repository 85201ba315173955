package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.holdfast.cli.Main;
import io.holdfast.cli.RecordText;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A cluster in the tests of mirrors. */
record MirrorSite(RunningCluster cluster, HoldfastClient client) implements AutoCloseable {
    MirrorSite(RunningCluster cluster) {
        this(cluster, cluster.connect());
    }

    String address() {
        return String.join(",", cluster.addresses());
    }

    /** @param line after the word holdfast */
    String run(int exitCode, String line) {
        return CommandLineRun.run(exitCode, (line + " -a " + address()).split(" "));
    }

    /** Runs a mirror in this process until it is closed. */
    AutoCloseable mirror(String arguments) {
        Thread thread = new Thread(() -> Main.execute(("mirror run " + arguments + " -a " + address()).split(" ")));
        thread.start();
        return () -> await("the end of the mirror", PATIENCE, () -> {
            thread.interrupt();
            return !thread.isAlive();
        });
    }

    AutoCloseable mirror(MirrorSite source, String topics) {
        return mirror("--from " + source.address() + " " + topics);
    }

    String promote(MirrorSite source, String topics) {
        return run(0, "mirror promote --quiet-time 1ms --from " + source.address() + " " + topics);
    }

    /** Each value is also the key of its record. */
    void send(String topic, String... values) {
        try (Producer producer = client.newProducer()) {
            Stream.of(values)
                    .map(value -> producer.send(ProducerRecord.of(topic, value.getBytes(UTF_8), value.getBytes(UTF_8))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    List<ReceivedRecord> records(String topic) {
        if (client.topics().list(topic).stream().noneMatch(one -> one.name().equals(topic))) {
            return List.of();
        }
        try (Reader reader = client.newReader(
                ReaderSettings.builder(topic).from(Position.earliest()).build())) {
            return Streams.stream(reader)
                    .sorted(Comparator.comparingInt(ReceivedRecord::partition))
                    .toList();
        }
    }

    List<String> values(String topic) {
        return records(topic).stream()
                .map(one -> new String(one.value(), UTF_8))
                .toList();
    }

    /** Each record with its place, timestamp, key and headers. */
    List<String> log(String topic) {
        return records(topic).stream()
                .map(one -> RecordText.json(one).without("append_time").toString())
                .toList();
    }

    void awaitEqual(MirrorSite source, String topic) {
        await("the copy of " + topic, PATIENCE, () -> bounds(topic).equals(source.bounds(topic)));
        assertThat(log(topic)).isEqualTo(source.log(topic));
    }

    private List<List<Long>> bounds(String topic) {
        return client.mirrors().list().stream()
                .filter(one -> one.topic().name().equals(topic))
                .flatMap(one -> client.mirrors().describe(topic).partitions().stream())
                .map(one -> List.of(one.start(), one.end()))
                .toList();
    }

    MirrorStatus.Progress awaitProgress(String topic, Predicate<MirrorStatus.Progress> isWanted) {
        AtomicReference<MirrorStatus.Progress> last = new AtomicReference<>();
        try {
            await(
                    "a report on " + topic,
                    PATIENCE,
                    () -> client.mirrors().known().stream()
                            .filter(one -> one.topic().name().equals(topic) && one.progress() != null)
                            .map(MirrorStatus::progress)
                            .peek(last::set)
                            .anyMatch(isWanted));
        } catch (AssertionError e) {
            throw new AssertionError("the last report: " + last, e);
        }
        return last.get();
    }

    @Override
    public void close() {
        client.close();
        cluster.passed();
        cluster.close();
    }
}
