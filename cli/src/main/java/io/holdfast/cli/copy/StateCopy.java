package io.holdfast.cli.copy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.StreamBackups;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives read-only topics the {@link Part}s of their originals. It can be repeated. For one pass, and one thread. */
public final class StateCopy {
    private final HoldfastClient client;
    private final Original original;
    private final List<CopiedTopic> topics;
    private final Scope scope;
    private final Consumer<String> notes;
    private final CopyFailures failures = new CopyFailures();
    private final Map<Part, Long> written = new EnumMap<>(Part.class);

    /** How much of the original is copied. */
    public enum Scope {
        /** Some topics. */
        TOPICS,
        /** Also what belongs to no topic. */
        CLUSTER,
        /** The same, into a cluster that has no other topics. */
        STANDBY
    }

    /** @param notes gets what an operator should know, although it is no failure */
    public StateCopy(
            HoldfastClient client, Original original, List<CopiedTopic> topics, Scope scope, Consumer<String> notes) {
        this.client = client;
        this.original = original;
        this.topics = topics;
        this.scope = scope;
        this.notes = notes;
    }

    /** @throws HoldfastException if a cluster is not available */
    public CopyFailures run(Collection<Part> parts) throws IOException {
        try {
            for (Part part : Part.values()) {
                if (parts.contains(part) && (scope != Scope.TOPICS || !part.isOfCluster())) {
                    Parallel.run(steps(part));
                    forgetDeletedTopics();
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return failures;
    }

    /** A restore goes on without them, so their failures must hold up no later part. A mirror creates them again. */
    private void forgetDeletedTopics() {
        if (!original.isLive() && !failures.all().isEmpty()) {
            failures.forget(CopiedTopic.deleted(client, topics));
        }
    }

    /** How many retained messages, sessions, or users and roles the cluster has taken. */
    public long written(Part part) {
        return written.getOrDefault(part, 0L);
    }

    private List<Parallel.Task> steps(Part part) {
        SessionCopy sessions = new SessionCopy(client, original, topics, scope == Scope.STANDBY);
        Outdated outdated = new Outdated(client, topics, scope, failures, notes);
        return switch (part) {
            case GAPS -> once(part, this::copyGaps);
            case FORMER_SUBJECTS -> forEachTopic(part, this::copyFormerSubjects);
            case NUMBERS -> forEachTopic(part, this::copyNumbers);
            case SCHEDULED -> forEachTopic(part, topic -> ScheduleCopy.run(client, original, topic));
            case MESSAGE_IDS -> forEachTopic(part, this::copyMessageIds);
            case RETAINED -> once(part, () -> written.put(part, sessions.retained()));
            case SESSIONS -> once(part, () -> written.put(part, sessions.sessions()));
            case QUEUE_GROUPS -> forEachTopic(part, topic -> new QueueCopy(client, topic).run(failures));
            case SNAPSHOTS -> once(part, () -> new SnapshotCopy(client, original, failures).run(topics));
            case DECLARATIONS ->
                once(part, () -> new DeclarationCopy(client, topics, failures, outdated).run(original, scope));
            case OFFSETS ->
                once(
                        part,
                        () -> new OffsetCopy(client, topics, failures, notes)
                                .run(
                                        original.offsets(),
                                        original.listsAllGroups() ? outdated : null,
                                        scope != Scope.TOPICS));
            case UNRELAYED -> forEachTopic(part, this::copyUnrelayed);
            case USERS -> once(part, this::copyUsers);
        };
    }

    /** A pass of a mirror ends when a promotion begins. */
    private void copyUsers() {
        OriginalUsers users = original.users();
        if (users != null) {
            Runnable check = original.isLive()
                    ? () -> client.mirrors().checkRole(topics.get(0).to().status())
                    : () -> {};
            written.put(Part.USERS, new UserCopy(client, users, original.isLive()).run(failures, notes, check));
        }
    }

    private List<Parallel.Task> once(Part part, Runnable step) {
        return List.of(() -> failures.attempt(CopyFailures.NO_TOPIC, part.toString(), step));
    }

    private List<Parallel.Task> forEachTopic(Part part, Consumer<CopiedTopic> step) {
        return topics.stream()
                .<Parallel.Task>map(topic -> () -> failures.attempt(
                        topic.name(), "the " + part + " of topic " + topic.name(), () -> step.accept(topic)))
                .toList();
    }

    /** For topics that have all their records. */
    private void copyGaps() {
        Map<Long, CopiedTopic> streams = topics.stream()
                .filter(topic -> topic.to().status().topic().config().stream() != null)
                .collect(Collectors.toMap(topic -> topic.from().status().topic().id(), topic -> topic));
        try (Stream<byte[]> all = original.gaps(streams.values().stream()
                .map(topic -> topic.from().status().topic())
                .toList())) {
            all.forEach(gaps -> {
                CopiedTopic topic = streams.get(StreamBackups.topicId(gaps));
                if (topic != null) {
                    failures.attempt(
                            topic.name(),
                            "the " + Part.GAPS + " of topic " + topic.name(),
                            () -> client.backups()
                                    .streams()
                                    .copyGaps(topic.name(), topic.to().status().epoch(), gaps));
                }
            });
        }
    }

    /** Scheduled and unrelayed records need them to reach their queues. */
    private void copyFormerSubjects(CopiedTopic topic) {
        Map<String, Long> former = topic.from().formerSubjects();
        if (!topic.to().formerSubjects().keySet().containsAll(former.keySet())) {
            try {
                client.backups().cuts().restoreFormerSubjects(topic.name(), former);
            } catch (HoldfastException e) {
                goOnWithoutPermission(
                        e, "bound queues can lack the records of the " + Part.FORMER_SUBJECTS + " of " + topic.name());
            }
        }
    }

    private void copyNumbers(CopiedTopic topic) {
        if (!topic.to().status().topic().config().deduplicate()) {
            return;
        }
        Map<Integer, byte[]> numbers = original.numbers(topic.from().status().topic());
        for (int p = 0; p < topic.from().partitions().size(); p++) {
            byte[] ofPartition = numbers.get(p);
            if (ofPartition != null && (topic.isPromoting() || topic.fits(p))) {
                client.mirrors().copyNumbers(topic.to().status(), p, ofPartition);
            } else if (original.isLive() && topic.isPromoting()) {
                failures.add(topic.name(), "the " + Part.NUMBERS, "partition " + p + " does not answer at the source");
            }
        }
    }

    private void copyMessageIds(CopiedTopic topic) {
        if (failures.concern(topic.name())) { // scheduled records may be missing
            return;
        }
        for (int p = 0; p < topic.from().partitions().size(); p++) {
            int partition = p;
            if (topic.isPromoting() || topic.fits(p)) {
                try (Stream<byte[]> pages =
                        original.messageIds(topic.from().status().topic(), p)) {
                    pages.forEach(
                            ids -> client.mirrors().messageIds().copy(topic.to().status(), partition, ids));
                }
            }
        }
    }

    /** After a failure, a queue or a binding may be missing, and would never get these records. */
    private void copyUnrelayed(CopiedTopic topic) {
        if (topic.from().partitions().stream().allMatch(one -> one.unrelayed().isEmpty())) {
            return;
        }
        // Read after the declarations, so a binding that is removed meanwhile is in one of the two.
        List<MirroredTopic.Partition> partitions = original.partitions(topic.from());
        for (int p = 0; p < partitions.size(); p++) {
            List<Long> ranges = partitions.get(p).unrelayed();
            if (ranges.isEmpty()) {
                continue;
            }
            if (!failures.all().isEmpty()) {
                failures.add(
                        topic.name(), "the " + Part.UNRELAYED + " in topic " + topic.name(), "they wait for the rest");
                return;
            }
            TopicPartition partition = topic.to().status().partition(p);
            try {
                client.backups()
                        .cuts()
                        .restoreUnrelayed(partition, ranges, partitions.get(p).relayState());
            } catch (HoldfastException e) {
                goOnWithoutPermission(
                        e,
                        "all queues that are bound now get the waiting records of " + topic.name() + "/" + p
                                + ", even if they have them. Removed bindings get none");
                client.backups().cuts().restoreUnrelayed(partition, ranges);
            }
        }
    }

    /** The restore of single topics needs permissions only on them and on the subjects that they list. Any other copy fails. */
    private void goOnWithoutPermission(HoldfastException refusal, String consequence) {
        if (refusal.reason() != ErrorReason.PERMISSION_DENIED || scope != Scope.TOPICS || original.isLive()) {
            throw refusal;
        }
        notes.accept(consequence + ": " + refusal.getMessage());
    }
}
