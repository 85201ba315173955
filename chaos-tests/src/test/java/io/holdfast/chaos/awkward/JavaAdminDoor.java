package io.holdfast.chaos.awkward;

import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.testing.EmbeddedNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The Java client, and with it gRPC. */
final class JavaAdminDoor implements AdminDoor {
    private final HoldfastClient client;

    JavaAdminDoor(EmbeddedNode node) {
        client = node.connect();
    }

    @Override
    public void createTopic(String topic, Settings settings) {
        TopicConfig.Builder config = TopicConfig.builder()
                .retainFor(settings.retainFor())
                .retainBytes(Objects.requireNonNullElse(settings.retainBytes(), 0L))
                .maxMessageBytes(settings.maxMessageBytes())
                .stampAppendTime(settings.stampAppendTime())
                .timestampAfterMax(settings.timestampAfterMax());
        if (settings.keepTombstones() != null) {
            config.compaction(Compaction.builder()
                    .keepTombstones(settings.keepTombstones())
                    .build());
        }
        if (settings.segmentMs() != null) {
            config.kafkaSettings(Map.of(Settings.SEGMENT_MS, settings.segmentMs()));
        }
        client.topics().create(topic, config.build());
    }

    @Override
    public Settings settings(String topic) {
        TopicConfig config = client.topics().get(topic).config();
        return new Settings(
                config.retainFor(),
                config.retainBytes() == 0 ? null : config.retainBytes(),
                config.compaction() == null ? null : config.compaction().keepTombstones(),
                config.maxMessageBytes(),
                config.stampAppendTime(),
                config.timestampAfterMax(),
                config.kafkaSettings().get(Settings.SEGMENT_MS));
    }

    @Override
    public void commit(String group, String topic, Committed committed) {
        client.consumerGroups().create(group, ConsumerGroupConfig.builder().build());
        SeekTarget target = new SeekTarget(topic, 0, Position.offset(committed.offset()), committed.metadata());
        client.consumerGroups().seek(group, List.of(target));
    }

    @Override
    public Committed committed(String group, String topic) {
        ConsumerGroupDescription.Partition partition =
                client.consumerGroups().describe(group).partitions().get(0);
        return new Committed(partition.committed(), partition.metadata());
    }

    @Override
    public Set<String> groups() {
        return client.consumerGroups().list().stream().map(ConsumerGroup::name).collect(Collectors.toSet());
    }

    @Override
    public void deleteGroup(String group) {
        client.consumerGroups().delete(group);
    }

    @Override
    public void close() {
        client.close();
    }
}
