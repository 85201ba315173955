package io.holdfast.chaos.copies;

import io.holdfast.client.Compaction;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicAdmin;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Changes the topics that are no streams. Sees the settings and records of all topics, also of those that other parts create. */
final class TopicPart implements Part {
    private static final String PREFIX = Site.COMMON + "topic-";
    private static final int TOPICS = 5;

    private final List<String> deleted = new ArrayList<>();
    private int created;

    @Override
    public Set<String> components() {
        return Set.of("Topics");
    }

    @Override
    public int weight() {
        return 20;
    }

    @Override
    public void change(Step step) {
        TopicAdmin topics = step.client().topics();
        if (created - deleted.size() < TOPICS && step.oneIn(2)) {
            create(step);
            return;
        }
        Topic topic = step.topic(one -> one.name().startsWith(PREFIX));
        String name = topic.name();
        switch (step.below(25)) {
            case 0 -> {
                step.say("delete", name);
                topics.delete(name);
                deleted.add(name);
            }
            case 1 -> {
                step.say("add a partition to", name);
                topics.update(name, config -> config.partitions(topic.config().partitions() + 1));
            }
            case 2 -> {
                long bytes = step.oneIn(2) ? 0 : 500 + step.below(2_000);
                step.say("limit", name, "to bytes:", bytes);
                topics.update(name, config -> config.retainBytes(bytes).protectUnsettled(false));
            }
            case 3, 4 -> {
                TopicPartition partition =
                        TopicPartition.of(name, step.below(topic.config().partitions()));
                long before = topics.offset(partition, Position.latest()) * step.below(101) / 100;
                step.say("trim", partition, "before", before);
                topics.trim(partition, before);
            }
            default -> {
                int count = 1 + step.below(8);
                step.say("send", count, "to", name);
                step.source()
                        .send(
                                step.pick(List.of(Compression.values())),
                                IntStream.range(0, count)
                                        .mapToObj(i -> step.record(topic, i))
                                        .toList());
            }
        }
    }

    private void create(Step step) {
        String name = step.unique(PREFIX);
        TopicConfig.Builder config =
                TopicConfig.builder().partitions(1 + step.below(2)).partitioner(Partitioner.RANGES);
        switch (step.below(7)) {
            case 0, 1 -> config.compaction(new Compaction(Duration.ZERO, Duration.ofSeconds(1), null));
            case 2 -> config.retainBytes(500 + step.below(2_000));
            case 3 -> config.retainFor(ClockPart.AGE).protectUnsettled(step.oneIn(2));
            case 4 -> config.settled(step.pick(List.of(SettledRetention.INTEREST, SettledRetention.WORK_QUEUE)));
            default -> config.stampAppendTime(step.oneIn(2));
        }
        if (step.oneIn(2)) {
            config.subjects(name + ".>");
        }
        step.say("create", name, config.build());
        step.client().topics().create(name, config.build());
        created++;
    }

    @Override
    public void tidy(Site source, Site mirror) {
        deleted.forEach(mirror::deleteTopic);
    }

    @Override
    public void see(Site site, View view) {
        TopicAdmin topics = site.client().topics();
        for (Topic topic : site.visibleTopics()) {
            String name = topic.name();
            view.put("settings of " + name, topic.config() + ", dead letters: " + topic.deadLetters());
            view.putAll("keys of " + name, topics.partitions(name).stream().map(PartitionDescription::keys));
            List<Long> ends = topics.offsets(name, Position.latest());
            view.putAll(
                    "ends of " + name,
                    IntStream.range(0, ends.size())
                            .mapToObj(i -> site.withoutSkip(TopicPartition.of(name, i), ends.get(i))));
            view.putAll("records of " + name, lasting(site, topic).stream().map(TopicPart::text));
        }
    }

    static List<ReceivedRecord> lasting(Site site, Topic topic) {
        List<ReceivedRecord> records = site.records(topic.name());
        if (topic.config().stream() != null) { // its log can still have removed records
            Set<Long> offsets = StreamPart.offsets(site, topic);
            return records.stream()
                    .filter(record -> offsets.contains(record.offset()))
                    .toList();
        }
        return topic.config().compaction() == null ? records : compacted(records);
    }

    /** Each cluster compacts when it likes. */
    private static List<ReceivedRecord> compacted(List<ReceivedRecord> records) {
        Map<String, ReceivedRecord> last = new TreeMap<>();
        records.forEach(record -> last.put(record.partition() + Site.text(record.key()), record));
        return List.copyOf(last.values());
    }

    private static String text(ReceivedRecord record) {
        return "%s@%s %s=%s %s at %s and %s"
                .formatted(
                        record.partition(),
                        record.offset(),
                        Site.text(record.key()),
                        Site.text(record.value()),
                        Site.text(record.headers()),
                        record.timestampMs(),
                        record.appendTimeMs());
    }
}
