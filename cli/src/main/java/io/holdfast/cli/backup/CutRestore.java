package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.client.BackupCuts;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Restores a {@link CutPart}. */
final class CutRestore {
    /** A new cluster raises its feature level a moment after its start. */
    private static final int LEVEL_LOOKS = 50;

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    private final HoldfastClient client;
    private final BackupCuts cuts;
    private final RestoreChoice choice;
    private final CutPart cut;
    private final Map<CutPart.GroupOfTopic, List<CutPart.QueueParts>> queues;

    CutRestore(HoldfastClient client, RestoreChoice choice) {
        this.client = client;
        this.cuts = client.backups().cuts();
        this.choice = choice;
        cut = CutPart.in(choice.positions());
        queues = cut.queues().stream()
                .collect(Collectors.groupingBy(parts -> new CutPart.GroupOfTopic(parts.topic(), parts.group())));
    }

    /** @throws IOException if the cluster could not take the chosen parts */
    void checkFeatureLevel() throws IOException {
        boolean isNeeded = choice.isWhole()
                ? !Stream.of(cut.queues(), cut.unrelayed(), cut.interest(), cut.deletedGroups())
                                .allMatch(List::isEmpty)
                        || !cut.formerSubjects().isEmpty()
                : cut.queues().stream()
                        .anyMatch(one -> choice.topics().containsKey(one.topic())
                                && !one.settled().isEmpty());
        for (int looks = 0; isNeeded && isLevelTooLow(); looks++) {
            if (looks == LEVEL_LOOKS) {
                throw new IOException(
                        "install the new version on all nodes, then run holdfast cluster upgrade: this backup needs feature level "
                                + AtomicCut.FEATURE_LEVEL);
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
    }

    private boolean isLevelTooLow() {
        try {
            return client.cluster().describe().featureLevel() < AtomicCut.FEATURE_LEVEL;
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            return false; // the restore of a topic needs no permission on the cluster
        }
    }

    boolean isDeleted(QueueGroupPart group) {
        return cut.isDeleted(group);
    }

    /** Call it before the scheduled and the unrelayed records. */
    void restoreFormerSubjects(GroupRestore groups) {
        if (choice.isWhole()) {
            cut.formerSubjects()
                    .forEach((topic, filters) -> groups.attempt(
                            "the former subjects of topic " + topic,
                            List.of(topic),
                            () -> cuts.restoreFormerSubjects(topic, filters)));
        }
    }

    /** Call it when the group is at its floors, and still paused. */
    void restoreSettled(QueueGroupPart group) {
        for (CutPart.QueueParts parts :
                queues.getOrDefault(new CutPart.GroupOfTopic(group.topic(), group.name()), List.of())) {
            restore(parts, parts.settled());
        }
    }

    private void restore(CutPart.QueueParts where, List<byte[]> parts) {
        TopicPartition partition = TopicPartition.of(choice.newName(where.topic()), where.partition());
        parts.forEach(part -> cuts.restoreQueuePart(partition, where.group(), part));
    }

    /**
     * Restores what refers to other topics and groups, so only with the whole cluster. Otherwise a waiting letter is an unsettled record.
     * Call it after all groups, bindings and subjects, and before the topics get their retention.
     */
    void restoreRest(GroupRestore groups) {
        if (!choice.isWhole()) {
            return;
        }
        for (CutPart.GroupOfTopic one : cut.interest()) {
            groups.attempt(
                    "the interest of consumer group " + one.group(),
                    List.of(one.topic()),
                    () -> cuts.restoreInterest(one.topic(), one.group()));
        }
        for (CutPart.Unrelayed one : cut.unrelayed()) {
            groups.attemptIfComplete(
                    "the records of topic " + one.topic() + " for bound queues",
                    one.topic(),
                    () -> cuts.restoreUnrelayed(
                            TopicPartition.of(one.topic(), one.partition()), one.ranges(), one.relayState()));
        }
        for (CutPart.QueueParts one : cut.queues()) {
            if (!one.deadLetters().isEmpty()) {
                groups.attemptIfComplete(
                        "the waiting dead letters of queue group " + one.group(),
                        one.topic(),
                        () -> restore(one, one.deadLetters()));
            }
        }
        for (CutPart.GroupOfTopic one : cut.deletedGroups()) {
            groups.attemptIfComplete("the deletion of queue group " + one.group(), one.topic(), () -> {
                // A paused group would not make letters of its expired records.
                client.queueGroups().update(one.topic(), one.group(), config -> config.paused(false));
                client.queueGroups().delete(one.topic(), one.group());
            });
        }
    }

    /** Deletes the topics that were restored only for their dead letters or unrelayed records. The cluster keeps them until these have left. */
    void deleteTopics(GroupRestore groups) {
        for (String topic : choice.isWhole() ? cut.deletedTopics() : List.<String>of()) {
            groups.attemptIfComplete(
                    "the deletion of topic " + topic,
                    topic,
                    () -> client.topics().delete(topic));
        }
    }
}
