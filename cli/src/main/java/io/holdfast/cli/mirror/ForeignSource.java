package io.holdfast.cli.mirror;

import com.google.protobuf.util.Durations;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.gateway.ForeignCluster;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Presents Kafka's topics and groups as those of Holdfast. */
final class ForeignSource implements MirrorSource {
    private final ForeignCluster cluster;

    /** Numbers that stand for the names of topics. */
    private final Map<String, Long> ids = new HashMap<>();

    private @Nullable List<String> blindSpots;

    ForeignSource(ForeignCluster cluster) {
        this.cluster = cluster;
    }

    private synchronized long id(String topic) {
        return ids.computeIfAbsent(topic, name -> ids.size() + 1L);
    }

    @Override
    public String clusterId() throws IOException {
        return cluster.clusterId();
    }

    @Override
    public DescribedTopics describe(TopicChoice choice, Notes notes) throws IOException {
        DescribedTopics topics = new DescribedTopics();
        for (ForeignCluster.Log log : cluster.describe(name -> isChosen(choice, name, notes))) {
            log.notes().forEach(note -> notes.once("topic " + log.name() + ": " + note));
            if (log.problem().isEmpty()) {
                topics.found().put(log.name(), topic(log));
            } else {
                topics.failures().put(log.name(), log.problem());
            }
        }
        if (blindSpots == null) {
            blindSpots = cluster.blindSpots();
        }
        blindSpots.forEach(notes::once);
        return topics;
    }

    private static boolean isChosen(TopicChoice choice, String topic, Notes notes) {
        if (choice.passesOver(topic)) {
            notes.once("topic " + topic + " is left out. To copy it, give its whole name");
        }
        return choice.includes(topic);
    }

    private MirroredTopic topic(ForeignCluster.Log log) {
        var config = log.definition().getConfig();
        Topic topic = new Topic(
                log.name(),
                id(log.name()),
                TopicConfig.builder()
                        .partitions(config.getPartitions())
                        .kafkaSettings(config.getKafkaSettingsMap())
                        .build(),
                false,
                0);
        return new MirroredTopic(
                new MirrorStatus(topic, MirrorStatus.Role.NONE, 0, "", 0, List.of(), null),
                log.identity(),
                log.definition().toByteArray(),
                config.hasCompaction()
                        ? Duration.ofMillis(
                                Durations.toMillis(config.getCompaction().getKeepTombstones()))
                        : null,
                Map.of(),
                log.partitions().stream()
                        .map(one -> new MirroredTopic.Partition(
                                one.problem(),
                                one.start(),
                                one.stable(),
                                one.highWatermark(),
                                one.stable(),
                                List.of(),
                                List.of(),
                                0,
                                0,
                                "",
                                0,
                                new byte[0],
                                one.stable(),
                                one.stable())) // Kafka has no queue groups
                        .toList(),
                List.of(),
                Map.of());
    }

    @Override
    public List<BackupCut.Offsets> offsets(Notes notes) throws IOException {
        List<BackupCut.Offsets> all = new ArrayList<>();
        for (ForeignCluster.Group group : cluster.groups()) {
            if (!group.isCopied()) {
                notes.once("the positions of share group " + group.name() + " are not copied");
            }
            all.add(new BackupCut.Offsets(
                    new ConsumerGroup(
                            group.name(), ConsumerGroupConfig.builder().build(), Instant.EPOCH, List.of(), 0),
                    group.offsets().stream()
                            .map(one -> new BackupCut.Offset(
                                    id(one.place().topic()), one.place().partition(), one.offset(), one.metadata()))
                            .toList(),
                    List.of(),
                    false));
        }
        return all;
    }

    @Override
    public Set<String> activeGroups() throws IOException {
        return cluster.activeGroups();
    }

    @Override
    public List<Chunk> poll(Map<TopicPartition, Long> offsets) {
        Map<ForeignCluster.Place, Long> places = new HashMap<>();
        offsets.forEach((partition, offset) ->
                places.put(new ForeignCluster.Place(partition.topic(), partition.partition()), offset));
        List<Chunk> chunks = new ArrayList<>();
        for (ForeignCluster.Fetched one : cluster.poll(places)) {
            String topic = one.place().topic();
            List<RestoredBatch> batches = new ArrayList<>();
            one.batches().forEach((offset, bytes) -> batches.add(new RestoredBatch(offset, appendMs(bytes), bytes)));
            chunks.add(new Chunk(
                    new TopicPartition(topic, one.place().partition(), id(topic)),
                    places.getOrDefault(one.place(), -1L),
                    batches,
                    one.next(),
                    one.problem()));
        }
        return chunks;
    }

    /** Kafka's retention counts from the timestamps. A record without one must not look older than it is. */
    private static long appendMs(ByteBuffer batch) {
        long timestampMs = new RecordBatch(batch).largestTimestampMs();
        return timestampMs < 0 ? WallClock.millis() : Math.min(timestampMs, WallClock.millis());
    }

    @Override
    public @Nullable HoldfastClient client() {
        return null;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
