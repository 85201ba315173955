package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Admission;
import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.CopyFailures;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.PreparedCommits;
import io.holdfast.cli.copy.QueueCopy;
import io.holdfast.cli.copy.RetentionCheck;
import io.holdfast.cli.copy.StateCopy;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.TopicConfig;
import io.holdfast.consensus.metadata.SubjectHomes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup as a mirror copies a cluster: into read-only topics that have their settings, and that are promoted last. It can
 * continue an interrupted restore.
 */
final class RestoreRun {
    private static final int DESCRIPTIONS_MAX = 3;

    private final HoldfastClient client;
    private final RestorePlan plan;
    private final SavedState state;
    private final RestoreChoice choice;
    private final RestoredLimits.Decision decision;
    private final String cluster;
    private final RecordProgress progress;

    RestoreRun(HoldfastClient client, RestorePlan plan, RestoredLimits.Decision decision) throws IOException {
        this.client = client;
        this.decision = decision;
        this.plan = plan;
        state = plan.state();
        choice = state.choice();
        cluster = state.folder().cluster();
        progress = new RecordProgress(
                "restoring",
                choice.parts().stream().mapToLong(TopicPart::records).sum());
    }

    /** Returns the number of records that it has written. */
    long run() throws IOException {
        copyRecords();
        Map<String, CopiedTopic> copies = new ConcurrentSkipListMap<>();
        CopyFailures ofDeletedGroups = new CopyFailures();
        forEach(plan.unfinished(), topic -> copies.put(topic.name(), beginPromotion(topic, ofDeletedGroups)));
        List<CopyFailures.Failure> failures = new ArrayList<>(copyState(List.copyOf(copies.values())));

        Set<String> deleted = CopiedTopic.deleted(client, copies.values());
        deleted.forEach(name -> Output.error("left out topic " + name + ", which was deleted during the restore"));
        copies.keySet().removeAll(deleted);
        ofDeletedGroups.forget(deleted);
        failures.addAll(0, ofDeletedGroups.all());
        if (decision == RestoredLimits.Decision.NONE) {
            failures.addAll(beyondLimits(copies.values()));
        }
        List<SavedTopic> complete = plan.unfinished().stream()
                .filter(topic -> copies.containsKey(topic.name()) && !waitsFor(failures, topic))
                .toList();
        forEach(
                complete,
                topic -> promote(
                        topic, Objects.requireNonNull(copies.get(topic.name())).to()));
        if (!failures.isEmpty()) {
            complete.forEach(topic -> copies.remove(topic.name()));
            throw incomplete(failures, copies.keySet());
        }
        for (SavedTopic topic : state.topics().values()) {
            if (topic.isDeleted()) { // the cluster keeps it until its records have left
                Deletions.skipping(() -> client.topics().delete(topic.name()));
            }
        }
        return progress.records();
    }

    private static void forEach(List<SavedTopic> topics, Consumer<SavedTopic> step) throws IOException {
        Parallel.run(topics.stream()
                .<Parallel.Task>map(topic -> () -> step.accept(topic))
                .toList());
    }

    private void copyRecords() throws IOException {
        List<Parallel.Task> tasks = new ArrayList<>();
        for (SavedTopic topic : plan.unfinished()) {
            MirroredTopic target = follow(topic);
            for (int p = 0; p < target.partitions().size(); p++) {
                PartitionRestore partition = new PartitionRestore(client, state.folder(), choice, topic.part(), p);
                tasks.add(() -> partition.run(target, progress));
            }
        }
        try {
            Parallel.run(tasks);
        } finally {
            progress.clear();
        }
    }

    /** Creates a topic, or takes it back to the start of its promotion. An earlier attempt may have had another backup. */
    private MirroredTopic follow(SavedTopic topic) {
        MirroredTopic from = topic.described(cluster, plan.groups(topic));
        MirrorStatus present = plan.present(topic);
        if (present == null) {
            client.mirrors().follow(from, 0, topic.config().replicas());
        } else {
            client.mirrors().demote(present);
            MirroredTopic to = client.mirrors().describe(topic.name());
            if (present.isFromBackup()) {
                new QueueCopy(client, new CopiedTopic(from, to)).deleteStale();
            }
            client.mirrors().follow(from, to.status().epoch(), 0);
        }
        return describe(topic);
    }

    /** Waits until all partitions answer. */
    private MirroredTopic describe(SavedTopic topic) {
        MirroredTopic described = client.mirrors().describe(topic.name());
        for (int i = 0; i < DESCRIPTIONS_MAX && problem(described).isPresent(); i++) {
            client.topics().offsets(topic.name(), Position.latest()); // waits for leaders
            described = client.mirrors().describe(topic.name());
        }
        problem(described).ifPresent(problem -> {
            throw new UncheckedIOException(new IOException(
                    "continue with --resume: a partition of topic " + topic.name() + " does not answer: " + problem));
        });
        return described;
    }

    private static Optional<String> problem(MirroredTopic topic) {
        return topic.partitions().stream()
                .map(MirroredTopic.Partition::problem)
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /** A deleted group gets its dead letters, and is deleted again. It comes first and alone, because a work queue has only one group. */
    private CopiedTopic beginPromotion(SavedTopic topic, CopyFailures failures) {
        client.mirrors().beginPromotion(client.mirrors().describe(topic.name()).status(), 0);
        MirroredTopic to = describe(topic);
        List<BackupCut.Queue> live =
                plan.groups(topic).stream().filter(one -> !one.deleted()).toList();
        Set<String> present =
                to.queueGroups().stream().map(one -> one.group().name()).collect(Collectors.toSet());
        boolean areDone =
                live.stream().anyMatch(one -> present.contains(one.group().name()));
        for (BackupCut.Queue group : plan.groups(topic)) {
            String name = group.group().name();
            if (group.deleted() && (!areDone || present.contains(name))) {
                new QueueCopy(client, new CopiedTopic(topic.described(cluster, List.of(group)), to)).run(failures);
                if (!failures.concern(topic.name())) {
                    client.queueGroups().delete(topic.name(), name);
                }
            }
        }
        return new CopiedTopic(topic.described(cluster, failures.concern(topic.name()) ? List.of() : live), to);
    }

    private List<CopyFailures.Failure> copyState(List<CopiedTopic> copies) throws IOException {
        if (!choice.isWhole()) {
            // A consumer group can be in use for other topics, or belong to another user. So a refusal only gets a
            // warning.
            new StateCopy(client, state, copies, StateCopy.Scope.TOPICS, Output::error)
                    .run(Set.of(Part.OFFSETS))
                    .all()
                    .forEach(this::noteOffsets);
            return new StateCopy(client, state, copies, StateCopy.Scope.TOPICS, Output::error)
                    .run(EnumSet.complementOf(EnumSet.of(Part.OFFSETS)))
                    .all();
        }
        StateCopy copy = new StateCopy(client, state, copies, StateCopy.Scope.CLUSTER, Output::error);
        CopyFailures failures = copy.run(EnumSet.allOf(Part.class));
        Snapshot backup = choice.sessions();
        if (backup != null && !failures.concern(CopyFailures.NO_TOPIC)) {
            printCount(Part.RETAINED, copy, backup.retained());
            printCount(Part.SESSIONS, copy, backup.sessions());
            if (copy.written(Part.USERS) > 0) {
                Output.line("restored " + copy.written(Part.USERS) + " users and roles");
            }
        }
        return failures.all();
    }

    private void noteOffsets(CopyFailures.Failure failure) {
        Output.error(choice.groups().consumerGroups().stream()
                .filter(group -> failure.what().equals("consumer group " + group.name()))
                .map(group -> RestorePlan.leftOut(group, failure.topic(), failure.reason()))
                .findFirst()
                .orElse("left out the " + failure.what() + ": " + failure.reason()));
    }

    private static void printCount(Part part, StateCopy copy, @Nullable ItemsPart saved) {
        if (saved != null) {
            long others = saved.count() - copy.written(part);
            Output.line("restored " + copy.written(part) + " " + part
                    + (others == 0 ? "" : "; " + others + " more are in the cluster already, or have expired"));
        }
    }

    /** The plan has found no such topics, but records can have reached a limit since. */
    private List<CopyFailures.Failure> beyondLimits(Collection<CopiedTopic> copies) {
        List<CopyFailures.Failure> found = new ArrayList<>();
        for (CopiedTopic copy : copies) {
            TopicConfig config = copy.to().status().topic().config();
            boolean hasLimits = config.retainFor() != null || config.retainBytes() > 0;
            String obstacle = hasLimits ? RetentionCheck.ofRestore(client, copy) : "";
            if (!obstacle.isEmpty()) {
                found.add(new CopyFailures.Failure(copy.name(), "topic " + copy.name(), obstacle));
            }
        }
        return found;
    }

    /** A topic waits for its own parts. It waits for all others if sessions can need its records, or if it sends some to exchanges. */
    private boolean waitsFor(List<CopyFailures.Failure> failures, SavedTopic topic) {
        boolean needsOthers = !topic.config().subjects().isEmpty()
                || topic.name().equals(SubjectHomes.FALLBACK)
                || choice.records().scheduled().containsKey(topic.part().name())
                || !choice.laterScheduled(topic.part()).isEmpty()
                || plan.groups(topic).stream()
                        .anyMatch(one -> one.group().config().deadLetterExchange() != null);
        return failures.stream().anyMatch(one -> needsOthers || one.topic().equals(topic.name()));
    }

    private void promote(SavedTopic topic, MirroredTopic to) {
        if (choice.records().hasPrepared(topic.part().name()) && choice.hasNewerLog(topic.part())) {
            new PreparedCommits(client, to.status().topic()).removeCommitted();
        }
        if (topic.config().stream() != null) {
            client.backups().streams().removeSettled(to.status());
        }
        new Admission(client, choice.isBetweenBackups(topic.part()), false).admit(to.status());
    }

    private static IOException incomplete(List<CopyFailures.Failure> failures, Set<String> readOnly) {
        return new IOException("remove the causes, then continue with --resume. Everything else is restored, except: "
                + failures.stream().map(one -> one.what() + ": " + one.reason()).collect(Collectors.joining("; "))
                + (readOnly.isEmpty()
                        ? ""
                        : ". These topics are read-only until then, or until you run holdfast mirror promote --force: "
                                + String.join(", ", readOnly)));
    }
}
