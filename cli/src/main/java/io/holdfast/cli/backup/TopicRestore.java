package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.Keys;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.cli.declare.CreationSettings;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.record.DeadLetterTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Creates the topics of a restore. It first asks the cluster about all of them, so that a refusal leaves nothing behind. */
final class TopicRestore {
    private final HoldfastClient client;
    private final RestoreChoice choice;
    private final Map<String, Topic> present = new HashMap<>();
    /** By the topic's name in the backup. */
    private final Map<String, Integer> replicas = new HashMap<>();

    TopicRestore(HoldfastClient client, RestoreChoice choice) {
        this.client = client;
        this.choice = choice;
    }

    /** @return a note for each difference from the backup */
    List<String> plan() {
        client.backups().topics().forEach(topic -> present.put(topic.name(), topic));
        List<String> notes = new ArrayList<>();
        for (TopicPart topic : choice.parts()) {
            String name = choice.newName(topic.name());
            TopicConfig saved = saved(topic);
            Topic planned = present.containsKey(name) ? present.get(name) : validate(name, config(topic));
            if (planned.config().partitions() != topic.partitions().size()) {
                throw notFromBackup(name, planned.config().partitions() + " partitions");
            }
            Optional<String> other = CreationSettings.difference(planned.config(), saved);
            if (present.containsKey(name) && other.isPresent()) {
                throw notFromBackup(name, "another " + other.get());
            }
            int copies = planned.config().replicas();
            replicas.put(topic.name(), copies);
            if (choice.replicas() == null && copies < saved.replicas()) {
                notes.add("topic " + name + " gets " + copies + " of its " + saved.replicas()
                        + " replicas. When the cluster has enough nodes, use holdfast topic update --replicas");
            }
            if (isRenamed(topic) && !saved.subjects().isEmpty()) {
                notes.add("topic " + name + " lists no subjects, because it has a new name. To list those of "
                        + topic.name() + " (" + String.join(" ", saved.subjects())
                        + "), use holdfast topic update --subjects");
            }
        }
        return notes;
    }

    private static ConfigException notFromBackup(String topic, String difference) {
        return new ConfigException("delete topic " + topic + ", or restore it under another name: it has " + difference
                + ", so it is not from this backup");
    }

    /** Tries the cluster's default number of replicas if it has too few nodes for that of the backup. */
    private Topic validate(String name, TopicConfig config) {
        try {
            return client.topics()
                    .validate(
                            name,
                            unbounded(config).toBuilder()
                                    .subjects(config.subjects())
                                    .build());
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.INVALID_REQUEST && choice.replicas() == null && config.replicas() > 1) {
                return validate(name, config.toBuilder().replicas(0).build());
            }
            if (e.reason() != ErrorReason.SUBJECT_CLAIMED) {
                throw e;
            }
            throw new ConfigException("topic " + name + " cannot list its subjects: " + e.getMessage()
                    + ". Or restore it without them, under another name: --topic " + name + "=NAME");
        }
    }

    /** Creates a topic without its limits, unless {@link #plan} has found it. */
    void create(TopicPart topic) {
        String name = choice.newName(topic.name());
        if (present.containsKey(name)) {
            return;
        }
        if (holdsDeadLetters(topic)) {
            client.backups().restoreDeadLetterTopic(name, unbounded(config(topic)));
        } else {
            client.backups().restoreTopic(name, unbounded(config(topic)), keys(topic));
        }
    }

    /** Raises the topic's message size until it gets its settings. */
    void allowLargestRecords(TopicPart topic) {
        String name = choice.newName(topic.name());
        int bytes = Math.max(
                Limits.LARGE_BATCH_BYTES,
                Objects.requireNonNullElse(saved(topic).maxMessageBytes(), 0));
        try {
            client.topics().update(name, config -> config.maxMessageBytes(bytes));
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.INVALID_REQUEST) {
                throw e;
            }
            client.topics().update(name, config -> config.maxMessageBytes(Limits.SECOND_LEVEL_BATCH_BYTES));
        }
    }

    /** Older backups do not store this. There, the name of the topic tells. */
    private boolean holdsDeadLetters(TopicPart topic) {
        Boolean said = topic.deadLetters();
        return said != null
                ? said
                : choice.groups().queueGroups().stream()
                        .anyMatch(group -> DeadLetterTopics.name(group.topic(), group.name())
                                .equals(topic.name()));
    }

    private static List<PartitionKeys> keys(TopicPart topic) {
        List<PartitionKeys> all = new ArrayList<>();
        List<Keys> keys = topic.keys();
        for (Keys one : keys == null ? List.<Keys>of() : keys) {
            Integer parent = one.parent();
            Long end = one.parentEnd();
            PartitionKeys.Split split = parent == null || end == null
                    ? null // else: the end of the parent in the restored topic, if that is before the split
                    : new PartitionKeys.Split(
                            parent, Math.min(end, topic.partitions().get(parent).end()));
            all.add(new PartitionKeys(one.first(), one.last(), split));
        }
        return all;
    }

    /** The topic without limits, so that nothing is deleted or refused while old records are restored. */
    private static TopicConfig unbounded(TopicConfig config) {
        return TopicConfig.builder()
                .partitions(config.partitions())
                .replicas(config.replicas())
                .partitioner(config.partitioner())
                .ephemeral(config.ephemeral())
                .stream(config.stream() == null ? null : unbounded(config.stream()))
                .build();
    }

    /** A rollup removes the same records as it did in the original. A stream cannot become a work queue later. */
    static StreamConfig unbounded(StreamConfig stream) {
        return StreamConfig.builder()
                .allowRollup(stream.allowRollup())
                .settled(stream.settled() == SettledRetention.WORK_QUEUE ? stream.settled() : SettledRetention.KEEP)
                .build();
    }

    /** The settings that the topic gets at the end. */
    TopicConfig config(TopicPart topic) {
        TopicConfig.Builder config = saved(topic).toBuilder();
        Integer copies = choice.replicas() == null ? replicas.get(topic.name()) : choice.replicas();
        if (copies != null) {
            config.replicas(copies);
        }
        if (isRenamed(topic)) {
            config.subjects(List.of()); // a subject has one home, and the original may still be there
        }
        return config.build();
    }

    static TopicConfig saved(TopicPart topic) {
        return ConfigText.merge(topic.settings(), TopicConfig.builder().build(), topic.name());
    }

    private boolean isRenamed(TopicPart topic) {
        return !choice.newName(topic.name()).equals(topic.name());
    }
}
