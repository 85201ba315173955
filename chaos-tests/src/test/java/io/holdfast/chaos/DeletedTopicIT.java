package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes remove the active partitions of a deleted topic. Other topics do not wait for that. */
@OnlyOnRatis
class DeletedTopicIT extends HealthyCluster {
    private static final int NODES = 3;
    private static final int PARTITIONS = 96;

    @BeforeAll
    static void start() throws IOException {
        share(NODES, List.of());
    }

    @Test
    void shouldServeANewTopicAndRemoveTheReplicasOfTheOldOne() {
        replaceTopic("small", 6);
    }

    @Test
    @Tag("slow")
    void shouldServeANewTopicWhileTheOldOneIsDeleted() {
        assertThat(replaceTopic("large", PARTITIONS)).isLessThan(Duration.ofSeconds(5));
    }

    /** Returns the time from the deletion until the first write to the new topic. */
    private static Duration replaceTopic(String topic, int partitions) {
        client.topics().create(topic, partitions, NODES);
        write(topic, partitions);
        List<Path> old = raftFolders()
                .filter(folder -> cluster.isOfTopic(client, folder, topic))
                .toList();
        assertThat(old).hasSize(partitions);

        Stopwatch time = Stopwatch.createStarted();
        client.topics().delete(topic);
        RunningCluster.await(
                "the deletion to begin",
                RunningCluster.PATIENCE,
                () -> !old.stream().allMatch(Files::exists));
        client.topics().create(topic + "-new", 1, NODES);
        write(topic + "-new", 1);

        Duration untilWritten = time.elapsed();
        RunningCluster.await(
                "the deletion to end",
                RunningCluster.PATIENCE,
                () -> old.stream().noneMatch(Files::exists));
        return untilWritten;
    }

    private static void write(String topic, int partitions) {
        try (Producer producer = client.newProducer()) {
            IntStream.range(0, partitions)
                    .mapToObj(partition -> producer.send(ProducerRecord.of(topic, partition, null, new byte[1])))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static Stream<Path> raftFolders() {
        return Stream.of(cluster.dataDirectory(1).resolve("raft").toFile().listFiles())
                .map(File::toPath);
    }
}
