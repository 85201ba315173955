package io.holdfast.chaos.awkward;

import io.holdfast.testing.EmbeddedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Kafka's admin client. */
final class KafkaAdminDoor implements AdminDoor {
    private static final String APPEND_TIME = "LogAppendTime";

    private final Admin admin;

    KafkaAdminDoor(EmbeddedNode node) {
        admin = Admin.create(Map.of("bootstrap.servers", node.kafkaAddress()));
    }

    @Override
    public void createTopic(String topic, Settings settings) throws ExecutionException, InterruptedException {
        Map<String, String> configs = new HashMap<>();
        configs.put("retention.ms", millis(settings.retainFor()));
        configs.put("retention.bytes", Objects.toString(settings.retainBytes(), null));
        configs.put("cleanup.policy", settings.keepTombstones() == null ? null : "compact,delete");
        configs.put("delete.retention.ms", millis(settings.keepTombstones()));
        configs.put("max.message.bytes", Objects.toString(settings.maxMessageBytes(), null));
        configs.put("message.timestamp.type", settings.stampAppendTime() ? APPEND_TIME : null);
        configs.put("message.timestamp.after.max.ms", millis(settings.timestampAfterMax()));
        configs.put(Settings.SEGMENT_MS, settings.segmentMs());
        configs.values().removeIf(Objects::isNull);
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private static String millis(Duration duration) {
        return duration == null ? null : Long.toString(duration.toMillis());
    }

    @Override
    public Settings settings(String topic) throws ExecutionException, InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
        Function<String, Duration> duration = text -> Duration.ofMillis(Long.parseLong(text));
        return new Settings(
                ifSet(config, "retention.ms", duration),
                ifSet(config, "retention.bytes", Long::valueOf),
                config.get("cleanup.policy").value().contains("compact")
                        ? ifSet(config, "delete.retention.ms", duration)
                        : null,
                ifSet(config, "max.message.bytes", Integer::valueOf),
                config.get("message.timestamp.type").value().equals(APPEND_TIME),
                ifSet(config, "message.timestamp.after.max.ms", duration),
                ifSet(config, Settings.SEGMENT_MS, text -> text));
    }

    private static <T> T ifSet(Config config, String name, Function<String, T> parse) {
        ConfigEntry entry = config.get(name);
        return entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG ? parse.apply(entry.value()) : null;
    }

    @Override
    public void commit(String group, String topic, Committed committed)
            throws ExecutionException, InterruptedException {
        OffsetAndMetadata offset = new OffsetAndMetadata(committed.offset(), committed.metadata());
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset))
                .all()
                .get();
    }

    @Override
    public Committed committed(String group, String topic) throws ExecutionException, InterruptedException {
        OffsetAndMetadata offset = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0));
        return new Committed(offset.offset(), offset.metadata());
    }

    @Override
    public Set<String> groups() throws ExecutionException, InterruptedException {
        return admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get().stream()
                .map(GroupListing::groupId)
                .collect(Collectors.toSet());
    }

    @Override
    public void deleteGroup(String group) throws ExecutionException, InterruptedException {
        admin.deleteConsumerGroups(List.of(group)).all().get();
    }

    @Override
    public void close() {
        admin.close();
    }
}
