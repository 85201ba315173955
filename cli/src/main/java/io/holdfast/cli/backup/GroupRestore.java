package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restores queue groups with their positions, after the records. The offsets of topics, by their new names, limit the positions. A group that
 * the cluster refuses does not stop the others.
 */
final class GroupRestore {
    /**
     * Start setting of a queue group whose positions are not all restored. A resumed restore recognizes the group by it, because a group
     * that is only paused may have been restored, and used since.
     */
    private static final Position UNFINISHED = Position.time(Instant.EPOCH);

    private final HoldfastClient client;
    private final RestoreChoice choice;
    private final CutRestore cut;
    private final List<String> failures = new ArrayList<>();
    /** The topics of the groups that have failed. */
    private final Set<String> incomplete = new HashSet<>();
    /** Queue groups that are paused, and have their positions. */
    private final List<Positioned> positioned = new ArrayList<>();

    private record Positioned(String topic, String name, QueueGroupConfig config) {}

    GroupRestore(HoldfastClient client, RestoreChoice choice, CutRestore cut) {
        this.client = client;
        this.choice = choice;
        this.cut = cut;
    }

    /** Creates the queue groups of a topic. Those that send records elsewhere are paused until {@link #resumeQueueGroups}. */
    void restoreQueueGroups(TopicPart topic, Map<String, List<Long>> ends) {
        String name = choice.newName(topic.name());
        for (QueueGroupPart group : choice.groups().queueGroups()) {
            if (group.topic().equals(topic.name()) && (choice.isWhole() || !cut.isDeleted(group))) {
                attempt(
                        "queue group " + group.name() + " of topic " + name,
                        List.of(name),
                        () -> restore(group, name, ends.getOrDefault(name, List.of()), choice.positions() != null));
            }
        }
    }

    /**
     * Lets the groups with push, a dead-letter exchange or a chosen dead-letter topic run. Call it last, because such a group at once sends
     * records elsewhere. Ephemeral groups wait too, because their topic can end with them. After a failure, they stay paused.
     */
    void resumeQueueGroups() {
        boolean hasFailures = !failures.isEmpty();
        for (Positioned group : positioned) {
            String what = "queue group " + group.name() + " of topic " + group.topic();
            if (hasFailures) {
                failures.add(what + ", which stays paused " + whyPaused(group.config()));
            } else {
                attempt(
                        what,
                        List.of(),
                        () -> client.queueGroups().update(group.topic(), group.name(), group.config()));
            }
        }
    }

    private static String whyPaused(QueueGroupConfig config) {
        if (config.push() != null) {
            return "and does not push yet";
        }
        return config.ephemeral() ? "so that it does not end yet" : "because its dead letters may have no route";
    }

    /** Whether a group of the topic, by its new name, could not be restored. */
    boolean isIncomplete(String topic) {
        return incomplete.contains(topic);
    }

    /** Notes a refusal for {@link #checkComplete}. */
    void attempt(String what, List<String> topics, Runnable restore) {
        try {
            restore.run();
        } catch (HoldfastException e) {
            if (e.isRetryable()) {
                throw e;
            } // the cluster is not available, so each further group would wait as long
            if (failures.isEmpty() && Deletions.explain(e)) { // such as a queue that has expired
                Output.error("left out " + what + ", whose topic, queue or group is deleted");
                return;
            }
            failures.add(what + ": " + e.getMessage());
            incomplete.addAll(topics);
        }
    }

    /** For a step that sends records elsewhere. After a failure their target may be missing, so the step waits for the resumed restore. */
    void attemptIfComplete(String what, String topic, Runnable restore) {
        if (failures.isEmpty()) {
            attempt(what, List.of(topic), restore);
        } else {
            failures.add(what);
            incomplete.add(topic);
        }
    }

    /** Restores a group, which is paused until its positions are set. */
    private void restore(QueueGroupPart group, String topic, List<Long> ends, boolean withPositions) {
        QueueGroupConfig saved =
                ConfigText.merge(group.settings(), QueueGroupConfig.builder().build(), topic);
        QueueGroup present = client.queueGroups().list(topic).stream()
                .filter(one -> one.name().equals(group.name()))
                .findFirst()
                .orElse(null);
        if (present != null && !UNFINISHED.equals(present.config().start())) {
            return; // restored before
        }
        // A copy must not send its records to the queues, topics or endpoints of the original.
        QueueGroupConfig config = topic.equals(group.topic())
                ? withPresentTarget(group, saved)
                : saved.toBuilder()
                        .deadLetterExchange(null)
                        .deadLetterTopic(null)
                        .push(null)
                        .streamConsumer(
                                saved.streamConsumer() == null
                                        ? null
                                        : saved.streamConsumer().toBuilder()
                                                .deliverSubject(null)
                                                .build())
                        .build();
        boolean runsLast = config.deadLetterExchange() != null
                || config.deadLetterTopic() != null
                || config.push() != null
                || config.ephemeral();
        if (!withPositions && !runsLast) {
            long end = ends.stream().min(Long::compare).orElse(0L);
            boolean startsLater = config.start() instanceof Position.Offset start && start.offset() > end;
            client.queueGroups()
                    .create(
                            topic,
                            group.name(),
                            startsLater
                                    ? config.toBuilder()
                                            .start(Position.offset(end))
                                            .build()
                                    : config);
            return;
        }
        if (present == null) { // without push, so that the group gets its positions even if its host is not allowed
            client.queueGroups()
                    .create(
                            topic,
                            group.name(),
                            config.toBuilder()
                                    .paused(true)
                                    .push(null)
                                    .start(UNFINISHED)
                                    .build());
        }
        List<Long> starts = client.topics().offsets(topic, Position.earliest());
        for (int p = 0;
                withPositions && p < Math.min(ends.size(), group.floors().size());
                p++) {
            long floor = Math.max(starts.get(p), Math.min(group.floors().get(p), ends.get(p)));
            List<byte[]> states = group.deadLetterStates();
            client.backups()
                    .restorePosition(
                            TopicPartition.of(topic, p),
                            group.name(),
                            floor,
                            states == null ? new byte[0] : states.get(p));
        }
        cut.restoreSettled(group);
        if (cut.isDeleted(group)) {
            return;
        }
        if (!runsLast) {
            client.queueGroups().update(topic, group.name(), config);
        } else {
            positioned.add(new Positioned(topic, group.name(), config));
        }
    }

    /** The chosen dead-letter topic may have been deleted before the backup, or be no part of this restore. */
    private QueueGroupConfig withPresentTarget(QueueGroupPart group, QueueGroupConfig saved) {
        String target = saved.deadLetterTopic();
        if (target == null
                || client.topics().list(target).stream()
                        .anyMatch(topic -> topic.name().equals(target))) {
            return saved;
        }
        Output.error("queue group " + group.name() + " of topic " + group.topic()
                + " is restored without its dead-letter topic " + target + ", which does not exist");
        return saved.toBuilder().deadLetterTopic(null).build();
    }

    /** Gives a topic its settings, unless they would delete records that a failed group needs. A refusal does not stop other topics. */
    void restoreSettings(String topic, TopicConfig config) {
        String what = "the settings of topic " + topic;
        if (incomplete.contains(topic)
                && (config.settled() != SettledRetention.KEEP
                        || config.protectUnsettled()
                        || config.stream() != null)) {
            failures.add(what + ", which would delete records of these groups");
        } else {
            attempt(what, List.of(), () -> {
                removeSettled(topic, config.stream());
                client.topics().update(topic, config);
            });
        }
    }

    /** A backup can have records that were settled just before its cut. They must not count for the limits, which remove the oldest ones. */
    private void removeSettled(String topic, @Nullable StreamConfig stream) {
        if (stream == null || stream.settled() == SettledRetention.KEEP) {
            return;
        }
        StreamConfig unbounded = TopicRestore.unbounded(stream);
        if (unbounded.equals(client.topics().get(topic).config().stream())) { // else an earlier attempt was further
            client.topics()
                    .update(
                            topic,
                            config -> config.stream(unbounded.toBuilder()
                                    .settled(stream.settled())
                                    .build()));
        }
        client.streams().describe(topic); // answers when the leader has removed them
    }

    /** @throws IOException if a group or the settings of a topic were not restored */
    void checkComplete() throws IOException {
        if (!failures.isEmpty()) {
            throw new IOException(
                    "remove the causes, then continue with --resume. Everything else is restored, except: "
                            + String.join("; ", failures));
        }
    }
}
