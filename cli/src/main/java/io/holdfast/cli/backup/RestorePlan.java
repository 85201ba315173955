package io.holdfast.cli.backup;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.Committed;
import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.ClusterLevel;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.UserCopy;
import io.holdfast.cli.declare.CreationSettings;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Grantee;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.Position;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks the cluster about all topics of a restore before it changes anything, so that a refusal leaves nothing behind. */
final class RestorePlan {

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final RestoreChoice choice;
    private final Map<String, MirrorStatus> present;

    /** By their names in the backup. */
    private final Map<String, SavedTopic> topics = new LinkedHashMap<>();
    /** The queue groups of the topics that are not restored yet, by their new names. */
    private final Map<String, List<BackupCut.Queue>> unfinished = new LinkedHashMap<>();

    private final List<String> notes = new ArrayList<>();
    private @Nullable OriginalUsers users;

    private RestorePlan(HoldfastClient client, BackupFolder folder, RestoreChoice choice) {
        this.client = client;
        this.folder = folder;
        this.choice = choice;
        present = Maps.uniqueIndex(client.mirrors().list(), one -> one.topic().name());
    }

    /** Topics and groups that the cluster already has, of those to restore. */
    static List<String> inTheWay(HoldfastClient client, RestoreChoice choice) {
        Set<String> names = new HashSet<>(choice.topics().values());
        List<String> found = client.backups().topics().stream()
                .map(Topic::name)
                .filter(names::contains)
                .map(name -> "topic " + name)
                .collect(Collectors.toCollection(ArrayList::new));
        if (choice.isWhole() && choice.positions() != null) {
            Set<String> groups = choice.positions().consumerGroups().stream()
                    .map(ConsumerGroupPart::name)
                    .collect(Collectors.toSet());
            client.consumerGroups().list().stream()
                    .filter(group -> groups.contains(group.name()))
                    .forEach(group -> found.add("consumer group " + group.name()));
        }
        return found;
    }

    static RestorePlan of(
            HoldfastClient client, BackupFolder folder, RestoreChoice choice, RestoredLimits.Decision decision)
            throws IOException {
        RestoreCheck check = new RestoreCheck(folder);
        check.plan(choice);
        if (!check.problems().isEmpty()) {
            throw new IOException(String.join("; ", check.problems()));
        }
        ClusterLevel.checkServed(client);
        RestorePlan plan = new RestorePlan(client, folder, choice);
        plan.addTopics(RestoredLimits.of(folder, choice, decision, plan.notes::add));
        plan.noteLeftOut();
        return plan;
    }

    private void addTopics(RestoredLimits limits) throws IOException {
        ChosenDeclarations declarations = ChosenDeclarations.of(choice);
        SavedGroups groups = new SavedGroups(
                choice,
                declarations.all(),
                Sets.union(present.keySet(), Set.copyOf(choice.topics().values())));
        for (TopicPart part : choice.parts()) {
            String name = choice.newName(part.name());
            MirrorStatus known = present.get(name);
            TopicConfig config = config(part, known);
            boolean isOpen = known == null || continues(part, known);
            SavedTopic topic = new SavedTopic(part, choice, isOpen ? limits.plan(part, config) : config);
            topics.put(part.name(), topic);
            if (isOpen) {
                unfinished.put(name, groups.of(topic));
            }
        }
        limits.checkDecided();
        notes.addAll(groups.notes());
        notes.addAll(declarations.notes());
    }

    private TopicConfig config(TopicPart part, @Nullable MirrorStatus known) {
        String name = choice.newName(part.name());
        TopicConfig saved = SavedTopic.settings(part);
        TopicConfig.Builder config =
                saved.toBuilder().replicas(Objects.requireNonNullElse(choice.replicas(), saved.replicas()));
        if (choice.isRenamed(part.name()) && !saved.subjects().isEmpty()) {
            config.subjects(List.of()); // a subject has one home, and the original may still be there
            notes.add("topic " + name + " lists no subjects, because it has a new name. To list those of " + part.name()
                    + " (" + String.join(" ", saved.subjects()) + "), use holdfast topic update --subjects");
        }
        TopicConfig planned = known != null ? known.topic().config() : validate(creatable(name), config.build());
        if (planned.partitions() != part.partitions().size()) {
            throw notFromBackup(name, "it has " + planned.partitions() + " partitions");
        }
        CreationSettings.difference(planned, saved).ifPresent(other -> {
            throw notFromBackup(name, "it has another " + other);
        });
        if (choice.replicas() == null && planned.replicas() < saved.replicas()) {
            notes.add(
                    "topic " + name + " gets " + planned.replicas() + " of its " + saved.replicas()
                            + " replicas. It gets up to 3 when the cluster grows; for more, use holdfast topic update --replicas");
            config.replicas(0);
        }
        return config.partitions(planned.partitions()).build();
    }

    /** A plan is checked as the creation of a topic by a client, which cannot choose the registry's name. */
    private static String creatable(String name) {
        return name.equals(SchemaTopic.NAME) ? name + "-" + UUID.randomUUID() : name;
    }

    private TopicConfig validate(String name, TopicConfig config) {
        TopicConfig planned =
                validateReplicas(name, config.toBuilder().maxMessageBytes(null).build());
        try {
            if (config.maxMessageBytes() != null) {
                client.topics()
                        .validate(
                                name,
                                config.toBuilder().replicas(planned.replicas()).build());
            }
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.INVALID_REQUEST) {
                throw e;
            }
            notes.add("the settings of topic " + name + ": " + e.getMessage()
                    + ". It keeps the setting, but the cluster's limit applies");
        }
        return planned;
    }

    /** Tries the cluster's default number of replicas if it has too few nodes for that of the backup. */
    private TopicConfig validateReplicas(String name, TopicConfig config) {
        try {
            return client.topics().validate(name, config).config();
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.INVALID_REQUEST && choice.replicas() == null && config.replicas() > 1) {
                return validateReplicas(name, config.toBuilder().replicas(0).build());
            }
            if (e.reason() != ErrorReason.SUBJECT_CLAIMED) {
                throw e;
            }
            throw new ConfigException("topic " + name + " cannot list its subjects: " + e.getMessage()
                    + ". Or restore it without them, under another name: --topic " + name + "=NAME");
        }
    }

    /** Whether the restore of a topic that the cluster has is unfinished. One that takes records stays as it is, unless it has none. */
    private boolean continues(TopicPart part, MirrorStatus known) throws IOException {
        String name = known.topic().name();
        if (known.isReadOnly() && !known.isFromBackup() && !known.source().isEmpty()) {
            throw notFromBackup(name, "it is a mirror");
        }
        List<Long> ends = client.topics().offsets(name, Position.latest());
        boolean isEmpty = ends.stream().allMatch(end -> end == 0);
        if (!known.isFromBackup()
                && isEmpty
                && client.schedules().listAll(name, "", 1).records().isEmpty()) {
            return true;
        }
        boolean isOpen = known.isReadOnly() && known.isFromBackup();
        for (int p = 0; p < ends.size(); p++) {
            long surplus = ends.get(p) - part.partitions().get(p).end();
            if ((isOpen ? surplus > 0 : surplus < 0)
                    || !new PartitionRestore(client, folder, choice, part, p).fits(ends.get(p))) {
                throw notFromBackup(name, name + "/" + p + " ends at offset " + ends.get(p));
            }
            if (surplus > 0) {
                notes.add(name + "/" + p + " keeps " + surplus + " records that it got after those of the backup");
            }
        }
        if (!known.isFromBackup()) {
            notes.add("topic " + name
                    + " keeps its settings and groups: it has the records of the backup, but not from this restore");
        }
        return isOpen;
    }

    private static ConfigException notFromBackup(String topic, String difference) {
        return new ConfigException("delete topic " + topic + ", or restore it under another name: " + difference
                + ", so it is not from this backup");
    }

    /** Without this call, the restore leaves them out. */
    void chooseUsers(boolean leavesOut) throws IOException {
        String obstacle = leavesOut ? "--without-users is given" : SavedUsers.obstacle(client, folder, choice);
        if (!obstacle.isEmpty()) {
            notes.add("left out the " + Part.USERS + ": " + obstacle);
            return;
        }
        users = SavedUsers.read(folder, Objects.requireNonNull(choice.sessions()));
        if (users.withSecrets() != null && !client.security().isEncrypted()) {
            throw new ConfigException(
                    "give certificates, or add --without-users: the backup has secrets, which are copied only encrypted");
        }
        if (users.withSecrets() == null
                && users.grantees().values().stream()
                        .map(Grantee::account)
                        .anyMatch(one -> one != null && !one.secrets().id().isEmpty())) {
            notes.add("left out the passwords and API keys: only a backup with --secrets has them");
        }
    }

    List<UserCopy.Change> userChanges() {
        return users == null ? List.of() : new UserCopy(client, users, false).changes(Output::error);
    }

    private void noteLeftOut() {
        notes.add("left out: " + Part.neverCopiedTo(client));
        if (!choice.isWhole()) {
            notes.add("left out with --topic: "
                    + Part.text(List.of(Part.RETAINED, Part.SESSIONS))
                    + ". A topic with a new name has no " + Part.SNAPSHOTS);
            notes.add(
                    "left out with --topic: the " + Part.UNRELAYED
                            + ", unless their topic is restored under its own name, and the cluster then has the queue and its bindings");
            noteUnrelayed();
        }
        for (ConsumerGroupPart group : choice.groups().consumerGroups()) {
            if (group.name().isEmpty()) {
                notes.add("left out the consumer group without a name: no cluster can store it");
            }
            group.committed().stream()
                    .map(Committed::topic)
                    .distinct()
                    .filter(topic -> choice.positions() != null && choice.isRenamed(topic))
                    .forEach(topic -> notes.add(leftOut(group, topic, "the topic has a new name")));
        }
    }

    /** The records of a topic that is not chosen matter only if a queue is. */
    private void noteUnrelayed() {
        boolean hasQueues = choice.groups().queueGroups().stream()
                .anyMatch(group -> group.queue() != null && topics.containsKey(group.topic()));
        for (CutPart.Unrelayed one : CutPart.in(choice.records()).unrelayed()) {
            boolean isChosen = topics.containsKey(one.topic());
            if (isChosen || hasQueues) {
                notes.add(one.topic() + "/" + one.partition() + " has " + Part.UNRELAYED + ", from offset "
                        + one.ranges().get(0)
                        + (isChosen && !choice.isRenamed(one.topic())
                                ? ". They also go to the queues that the cluster already has"
                                : ". No queue gets them without --topic " + one.topic()));
            }
        }
    }

    static String leftOut(ConsumerGroupPart group, String topic, String reason) {
        return "left out the offsets of consumer group " + group.name() + " in " + topic + " ("
                + group.committed().stream()
                        .filter(one -> one.topic().equals(topic))
                        .map(one -> "partition " + one.partition() + " at " + one.offset())
                        .collect(Collectors.joining(", "))
                + "): " + reason;
    }

    /** One for each difference from the backup. */
    List<String> notes() {
        return notes;
    }

    SavedState state() {
        return new SavedState(folder, choice, topics, users);
    }

    /** Those that are missing or read-only. */
    List<SavedTopic> unfinished() {
        return topics.values().stream()
                .filter(topic -> unfinished.containsKey(topic.name()))
                .toList();
    }

    List<BackupCut.Queue> groups(SavedTopic topic) {
        return unfinished.getOrDefault(topic.name(), List.of());
    }

    /** Null if the cluster lacks it. */
    @Nullable
    MirrorStatus present(SavedTopic topic) {
        return present.get(topic.name());
    }
}
