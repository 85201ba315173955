package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.holdfast.cli.RemoteStorage;
import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.CopyFailures;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.cli.copy.Part;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Brings the chosen topics in line with their source, in rounds. Records flow meanwhile. Each round begins with what the two clusters have,
 * so the process can end anywhere. For one thread.
 */
final class MirrorRun implements AutoCloseable {
    private static final Duration SCHEMA_WAIT = Duration.ofSeconds(10);
    private static final long PAUSE_MS_MIN = 500;
    private static final long PAUSE_MS_MAX = 10_000;

    /** So that rounds over many partitions take a small part of the time. */
    private static final int PAUSE_PER_ROUND = 4;

    private static final long REPORT_MS = 5_000;

    /** Besides the queue groups, which each topic copies by itself. */
    private static final Set<Part> IN_EACH_ROUND = EnumSet.of(Part.FORMER_SUBJECTS, Part.DECLARATIONS, Part.OFFSETS);

    private final HoldfastClient client;
    private final MirrorSource source;
    private final TopicChoice choice;
    private final int replicas;
    private final Notes notes;
    private final SchemaGate schemas;
    private final RecordReader reader;
    private final SourceState state;
    private final SlowCopy slow;
    private final Map<String, TopicCopy> topics = new TreeMap<>();
    private long roundMs;
    private long reportedMs;
    private boolean isPromoting;

    /** @param replicas of new topics; 0 for the default */
    MirrorRun(
            HoldfastClient client,
            MirrorSource source,
            TopicChoice choice,
            int replicas,
            UserChoice users,
            Notes notes) {
        this.client = client;
        this.source = source;
        this.choice = choice;
        this.replicas = replicas;
        this.notes = notes;
        schemas = new SchemaGate(client, source, choice);
        reader = new RecordReader(source, schemas);
        state = new SourceState(client, source, choice, notes, users);
        slow = new SlowCopy(
                new SourceState(client, source, choice, notes, users, () -> schemas.awaitCopied(SCHEMA_WAIT)));
    }

    /** Lets rounds include the topics whose promotion has begun. */
    void setPromoting() {
        isPromoting = true;
    }

    /** Without those that are promoted. */
    Map<String, TopicCopy> topics() {
        return topics;
    }

    /** Returns why the whole round has failed; empty if it has not. */
    String round() {
        roundMs = WallClock.millis();
        String failure;
        try {
            failure = copy(DescribedTopics.ofTarget(client, choice));
            report();
        } catch (HoldfastException | IOException e) {
            failure = "cannot use the target: " + e.getMessage();
            stopAll(failure);
        }
        reader.confirm();
        notes.problem("the mirror", failure);
        if (failure.isEmpty()) {
            topics.forEach((name, topic) -> notes.problem("topic " + name, topic.problem()));
        }
        return failure;
    }

    void pause() throws InterruptedException {
        long pauseMs = topics.values().stream().anyMatch(TopicCopy::isChanging) || isPromoting
                ? 0
                : PAUSE_PER_ROUND * (WallClock.millis() - roundMs);
        Thread.sleep(Longs.constrainToRange(pauseMs, PAUSE_MS_MIN, PAUSE_MS_MAX));
    }

    private String copy(DescribedTopics targets) throws IOException {
        DescribedTopics sources;
        String clusterId;
        try {
            clusterId = source.clusterId();
            sources = source.describe(choice, notes);
        } catch (HoldfastException | IOException e) {
            return fail(targets, "cannot read the source: " + e.getMessage());
        }
        choice.unmatched(sources.names()).forEach(pattern -> notes.once("the source has no topic " + pattern + " yet"));
        choose(sources, targets, clusterId);
        try {
            if (!topics.isEmpty()) {
                schemas.step(sources, targets);
            }
        } catch (HoldfastException e) {
            return fail(targets, SchemaGate.failure(e));
        }
        Parallel.run(topics.entrySet().stream()
                .<Parallel.Task>map(one -> () -> step(one.getKey(), one.getValue(), sources, targets, clusterId))
                .toList());
        noteMissingSchemas();
        copyGroups(topics.values().stream().filter(TopicCopy::isFollowing).toList());
        return "";
    }

    private String fail(DescribedTopics targets, String failure) {
        topics.forEach((name, topic) -> topic.setTarget(targets.found().get(name)));
        stopAll(failure);
        return failure;
    }

    private void noteMissingSchemas() {
        TopicCopy registry = topics.get(SchemaTopic.NAME);
        if (schemas.isBehind() && registry != null && !registry.problem().isEmpty()) {
            topics.values()
                    .forEach(topic -> topic.addProblem(
                            "its records wait for the mirror of " + SchemaTopic.NAME + ". " + SchemaGate.WAY_OUT));
        }
    }

    private void choose(DescribedTopics sources, DescribedTopics targets, String clusterId) {
        Set<String> names = sources.names();
        targets.found().forEach((name, to) -> {
            MirrorStatus status = to.status();
            if (!status.source().startsWith(clusterId + "/")) {
                return;
            }
            if (status.role() == MirrorStatus.Role.FOLLOWING || (isPromoting && status.isReadOnly())) {
                names.add(name);
            } else if (names.remove(name) && !status.isReadOnly()) {
                notes.once("topic " + name + " is promoted, so it is not copied");
            }
        });
        Map<String, TopicCopy> others = Maps.filterKeys(topics, name -> !names.contains(name));
        others.values().forEach(topic -> topic.stop(""));
        others.clear();
        names.forEach(name -> topics.computeIfAbsent(name, absent -> new TopicCopy(client, reader)));
    }

    private void step(
            String name, TopicCopy topic, DescribedTopics sources, DescribedTopics targets, String clusterId) {
        MirroredTopic from = sources.found().get(name);
        MirroredTopic to = targets.found().get(name);
        topic.setTarget(to);
        try {
            if (targets.failures().containsKey(name)) {
                topic.stop("at the target: " + targets.failures().get(name));
            } else if (to != null && Lineage.hasEnded(to, clusterId, sources)) {
                topic.setTarget(null);
                deleteEnded(to, clusterId);
            } else if (from == null) {
                topic.stop(
                        "at the source: "
                                + sources.failures()
                                        .getOrDefault(
                                                name,
                                                "the topic is deleted or has expired. Delete its mirror, leave it out with --except, or promote it alone with --force"));
            } else if (to == null) {
                client.mirrors().follow(from, 0, replicas);
                notes.say("created the mirror " + name);
                RemoteStorage.note(from.status().topic()).ifPresent(notes::once);
            } else {
                topic.step(new Lineage(from, to), roundMs);
            }
        } catch (HoldfastException e) {
            if (to == null
                    ? client.mirrors().known().stream()
                            .anyMatch(one -> one.topic().name().equals(name))
                    : e.reason() == ErrorReason.VERSION_MISMATCH) {
                return; // another process has created or promoted it
            }
            if (e.isRetryable()) {
                client.mirrors().list(); // if the whole cluster is gone, each further topic would wait as long
            }
            topic.stop("at the target: " + e.getMessage());
        }
    }

    /** Asks both sides again. An empty cluster may have replaced the source, or an operator may have promoted the mirror. */
    private void deleteEnded(MirroredTopic mirror, String clusterId) {
        HoldfastClient other = source.client();
        if (other != null
                && other.cluster().describe().id().equals(clusterId)
                && client.mirrors().describe(mirror.name()).status().epoch()
                        == mirror.status().epoch()) {
            client.topics().delete(mirror.name(), mirror.status().topic().id());
            notes.say("deleted the mirror " + mirror.name() + ", whose source has ended");
        }
    }

    private void copyGroups(List<TopicCopy> following) {
        List<CopiedTopic> copies = following.stream()
                .map(topic -> Objects.requireNonNull(topic.lineage()).copied())
                .toList();
        try {
            CopyFailures failures = state.copy(copies, IN_EACH_ROUND);
            following.forEach(topic -> topic.addProblems(failures));
            HoldfastClient other = source.client();
            if (other != null) {
                following.forEach(topic -> topic.copyGaps(other));
            }
            if (other != null && !isPromoting) {
                CopyFailures earlier = slow.tick(copies);
                following.forEach(topic -> topic.addProblems(earlier));
            }
        } catch (HoldfastException | IOException e) {
            following.forEach(topic -> topic.addProblem("groups are not copied: " + e.getMessage()));
        }
    }

    private void stopAll(String why) {
        topics.values().forEach(topic -> topic.stop(why));
    }

    MirrorStatus.@Nullable Progress progress(TopicCopy topic) {
        return topic.progress(roundMs);
    }

    private void report() {
        if (Math.abs(roundMs - reportedMs) < REPORT_MS) {
            return;
        }
        Map<Long, MirrorStatus.Progress> reports = new HashMap<>();
        topics.forEach((name, topic) -> {
            MirrorStatus.Progress progress = progress(topic);
            MirroredTopic to = topic.target();
            if (progress != null && to != null) {
                reports.put(to.status().topic().id(), progress);
                if (progress.missedRecords() > 0) {
                    notes.problem(
                            "the source of " + name,
                            "it has deleted " + progress.missedRecords() + " records before they were copied");
                }
            }
        });
        client.mirrors().report(reports);
        reportedMs = reports.isEmpty() ? reportedMs : roundMs;
    }

    @Override
    public void close() {
        slow.close();
        reader.close();
        notes.clearProgress();
    }
}
