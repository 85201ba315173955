package io.holdfast.cli.declare;

import com.google.common.collect.Maps;
import io.holdfast.cli.Output;
import io.holdfast.cli.RemoteStorage;
import io.holdfast.cli.declare.SubjectMoves.Step;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The changes that make a cluster match a file. They do not affect what the file does not name. */
final class DeclaredChanges {
    private final HoldfastClient client;
    private final Map<String, Topic> topics;
    private final Map<String, QueueGroup> queueGroups;
    private final Map<String, ConsumerGroup> consumerGroups;
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> newTopics = new HashSet<>();
    private int unchanged;

    /**
     * @param what in words, such as: create topic orders
     * @param check throws if it is known that the change cannot be made
     */
    record Change(String what, Runnable check, Runnable action) {}

    /** A change that no cluster can make. */
    static final class ImpossibleChangeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ImpossibleChangeException(String message) {
            super(message);
        }
    }

    private DeclaredChanges(HoldfastClient client) {
        this.client = client;
        this.topics = byName(client.topics().list(), Topic::name);
        this.queueGroups = byName(client.queueGroups().list(), group -> groupName(group.topic(), group.name()));
        this.consumerGroups = byName(client.consumerGroups().list(), ConsumerGroup::name);
    }

    private static <T> Map<String, T> byName(List<T> things, Function<T, String> name) {
        Map<String, T> map = new LinkedHashMap<>();
        things.forEach(thing -> map.put(name.apply(thing), thing));
        return map;
    }

    private static String groupName(String topic, String group) {
        return topic + "/" + group;
    }

    /** @throws io.holdfast.node.config.ConfigException if the file has unknown settings or invalid values */
    static DeclaredChanges between(HoldfastClient client, ClusterFile file) {
        DeclaredChanges found = new DeclaredChanges(client);
        found.topics(file.topics());
        file.queueGroups()
                .forEach(
                        (topic, groups) -> groups.forEach((name, settings) -> found.queueGroup(topic, name, settings)));
        file.consumerGroups().forEach(found::consumerGroup);
        if (!file.declarations().isEmpty()) {
            DeclarationChanges declarations = DeclarationChanges.between(client.exchanges(), file.declarations());
            found.changes.addAll(declarations.changes());
            found.unchanged += declarations.unchanged();
        }
        if (!file.grantees().isEmpty()) {
            List<Change> grantees = GranteeChanges.between(client, file.grantees());
            found.changes.addAll(grantees);
            found.unchanged += file.grantees().size() - grantees.size();
        }
        return found;
    }

    /** In an order in which they can be made. */
    List<Change> changes() {
        return changes;
    }

    int unchanged() {
        return unchanged;
    }

    private void topics(Map<String, ObjectNode> declared) {
        Map<String, TopicConfig> configs = new LinkedHashMap<>();
        declared.forEach((name, settings) -> {
            Topic present = topics.get(name);
            TopicConfig before = present == null ? TopicConfig.builder().build() : present.config();
            configs.put(name, ConfigText.merge(settings, before, "topic " + name));
        });
        for (Step step : SubjectMoves.between(
                Maps.transformValues(topics, topic -> topic.config().subjects()),
                Maps.transformValues(configs, TopicConfig::subjects))) {
            String name = step.topic();
            List<String> kept = step.kept();
            if (kept == null) {
                topic(name, Objects.requireNonNull(configs.get(name)), step.obstacle());
            } else {
                add(
                        "reduce the subjects of topic " + name + " to " + kept + " while they move",
                        () -> {},
                        () -> client.topics().update(name, config -> config.subjects(kept)));
            }
        }
    }

    /** @param obstacle see {@link Step} */
    private void topic(String name, TopicConfig config, @Nullable String obstacle) {
        String where = "topic " + name;
        RemoteStorage.note(name, config).ifPresent(Output::error);
        Topic present = topics.get(name);
        if (present == null) {
            newTopics.add(name);
            Runnable check = () -> {
                checkNo(obstacle);
                validate(() -> client.topics().validate(name, config));
            };
            add("create " + where + text(config), check, () -> client.topics().create(name, config));
        } else {
            TopicConfig before = present.config();
            Runnable check = () -> {
                checkNo(obstacle);
                if (config.partitions() < before.partitions()) {
                    throw new ImpossibleChangeException("the number of partitions of a topic can only grow");
                }
                CreationSettings.difference(before, config).ifPresent(setting -> refuse(setting, "topic"));
                validate(() -> client.topics().validateUpdate(name, config));
            };
            update(where, before, config, check, () -> client.topics().update(name, config));
        }
    }

    private static void refuse(String setting, String owner) {
        throw new ImpossibleChangeException("the " + setting + " of a " + owner + " cannot be changed");
    }

    private static void checkNo(@Nullable String obstacle) {
        if (obstacle != null) {
            throw new ImpossibleChangeException(
                    "choose other subjects, or remove them from topic '" + obstacle + "': it lists some of them");
        }
    }

    private static void validate(Runnable check) {
        try {
            check.run();
        } catch (HoldfastException e) {
            // In a plan, the earlier changes that free these subjects are not made.
            if (e.reason() != ErrorReason.SUBJECT_CLAIMED) {
                throw e;
            }
        }
    }

    private void queueGroup(String topic, String name, ObjectNode settings) {
        String where = "queue group " + groupName(topic, name);
        QueueGroup present = queueGroups.get(groupName(topic, name));
        QueueGroupConfig before = present == null
                ? QueueGroupConfig.builder().build()
                : present.config().toBuilder().start(null).build();
        QueueGroupConfig config = ConfigText.merge(settings, before, where);
        if (present == null) {
            add(
                    "create " + where + text(config),
                    () -> validateGroup(
                            topic, config, () -> client.queueGroups().validate(topic, name, config)),
                    () -> client.queueGroups().create(topic, name, config));
        } else {
            // Only a new group uses these two.
            QueueGroupConfig changed = config.toBuilder()
                    .start(null)
                    .excludedPartitions(before.excludedPartitions())
                    .build();
            Runnable check = () -> {
                CreationSettings.difference(before, config).ifPresent(setting -> refuse(setting, "queue group"));
                validateGroup(topic, changed, () -> client.queueGroups().validateUpdate(topic, name, changed));
            };
            update(where, before, changed, check, () -> client.queueGroups().update(topic, name, changed));
        }
    }

    /** The topics of a group can be those that an earlier change creates. */
    private void validateGroup(String topic, QueueGroupConfig config, Runnable check) {
        try {
            check.run();
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND
                    || !(newTopics.contains(topic) || newTopics.contains(config.deadLetterTopic()))) {
                throw e;
            }
        }
    }

    private void consumerGroup(String name, ObjectNode settings) {
        String where = "consumer group " + name;
        ConsumerGroup present = consumerGroups.get(name);
        ConsumerGroupConfig before = present == null
                ? ConsumerGroupConfig.builder().build()
                : present.config().toBuilder().start(null).build();
        ConsumerGroupConfig config = ConfigText.merge(settings, before, where);
        if (present == null) {
            add(
                    "create " + where + text(config),
                    () -> client.consumerGroups().validate(name, config),
                    () -> client.consumerGroups().create(name, config));
        } else {
            Runnable refusal = () -> {
                throw new ImpossibleChangeException("delete it and create it again: its settings cannot be changed");
            };
            update(where, before, config.toBuilder().start(null).build(), refusal, refusal);
        }
    }

    private void add(String what, Runnable check, Runnable action) {
        changes.add(new Change(what, check, action));
    }

    private void update(String where, Record before, Record after, Runnable check, Runnable action) {
        if (before.equals(after)) {
            unchanged++;
        } else {
            add("update " + where + difference(ConfigText.text(before), ConfigText.text(after)), check, action);
        }
    }

    private static String text(Record config) {
        return ConfigText.text(config).entrySet().stream()
                .map(setting -> ", " + setting.getKey() + " " + setting.getValue())
                .collect(Collectors.joining());
    }

    private static String difference(Map<String, Object> before, Map<String, Object> after) {
        Set<String> names = new LinkedHashSet<>(before.keySet());
        names.addAll(after.keySet());
        return names.stream()
                .filter(name -> !before.getOrDefault(name, "none").equals(after.getOrDefault(name, "none")))
                .map(name -> ", " + name + " " + before.getOrDefault(name, "none") + " -> "
                        + after.getOrDefault(name, "none"))
                .collect(Collectors.joining());
    }
}
