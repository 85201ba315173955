package io.holdfast.cli.mirror;

import io.holdfast.cli.copy.CopyFailures;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.QueueCopy;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.record.WallClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The copy of one topic, and what the last round has found. One thread at a time. */
final class TopicCopy {
    private final HoldfastClient client;
    private final RecordReader reader;
    private final List<PartitionCopy> partitions = new ArrayList<>();
    private @Nullable MirroredTopic target;

    /** Null unless the last round has found the topic following its source. */
    private @Nullable Lineage lineage;

    /** The target can store a definition in another form. It has this one if sending it has left its version as it was. */
    private byte[] sentDefinition = new byte[0];

    private long sentToVersion;
    private GapCopy gaps = new GapCopy();
    private String problem = "";
    private boolean isStopped;

    TopicCopy(HoldfastClient client, RecordReader reader) {
        this.client = client;
        this.reader = reader;
    }

    /** Begins a round. */
    void setTarget(@Nullable MirroredTopic to) {
        if (to == null
                || target == null
                || !to.identity().equals(target.identity())
                || to.status().epoch() != target.status().epoch()
                || !to.status().source().equals(target.status().source())) {
            partitions.forEach(PartitionCopy::stop);
            partitions.clear();
            gaps = new GapCopy();
        }
        target = to;
        lineage = null;
        problem = "";
        isStopped = false;
    }

    void stop(String why) {
        partitions.forEach(PartitionCopy::stop);
        lineage = null;
        problem = why;
        isStopped = true;
    }

    /** For a problem that does not stop the records. */
    void addProblem(String text) {
        if (problem.isEmpty()) {
            problem = text;
        }
    }

    /** Takes the first failure that concerns this topic, or the whole cluster, as its problem. */
    void addProblems(CopyFailures failures) {
        String name = Objects.requireNonNull(target).name();
        failures.all().stream()
                .filter(one -> one.topic().equals(name) || one.topic().equals(CopyFailures.NO_TOPIC))
                .forEach(one -> addProblem(text(one)));
    }

    static String text(CopyFailures.Failure failure) {
        return "cannot copy " + failure.what() + ": " + failure.reason();
    }

    /** After a change of the definition, the rest waits for the next round. It does not wait for groups, which can change in every round. */
    void step(Lineage both, long timeMs) {
        String obstacle = both.obstacle(client);
        if (!obstacle.isEmpty()) {
            stop(obstacle);
            return;
        }
        MirroredTopic from = both.from();
        MirroredTopic to = both.to();
        QueueCopy queues = new QueueCopy(client, both.copied());
        boolean isSame = Arrays.equals(from.definition(), to.definition());
        boolean isChanged = !(isSame || Arrays.equals(from.definition(), sentDefinition))
                || !both.isFollowing()
                || from.partitions().size() != to.partitions().size();
        if (isChanged
                || queues.hasOtherNames()
                || (!isSame && to.status().topic().version() != sentToVersion)) {
            queues.deleteStale();
            client.mirrors().follow(from, to.status().epoch(), 0);
            sentDefinition = from.definition();
            sentToVersion = to.status().topic().version();
        }
        if (isChanged) {
            return;
        }
        if (to.status().role() == MirrorStatus.Role.FOLLOWING) {
            MirrorStatus.Progress known = to.status().progress();
            while (partitions.size() < to.partitions().size()) {
                partitions.add(new PartitionCopy(
                        client,
                        reader,
                        partitions.size(),
                        timeMs - (known == null ? 0 : known.lag().toMillis())));
            }
            boolean mayStart = true;
            for (PartitionCopy partition : partitions) {
                mayStart = partition.step(from, to, timeMs, mayStart);
            }
            if (!mayStart) {
                client.mirrors().list(); // if the whole cluster is gone, each further topic would wait as long
            }
            CopyFailures failures = new CopyFailures();
            queues.run(failures);
            addProblems(failures);
        }
        lineage = both;
    }

    @Nullable
    Lineage lineage() {
        return lineage;
    }

    @Nullable
    MirroredTopic target() {
        return target;
    }

    /** Whether it follows its source, and its promotion has not begun. */
    boolean isFollowing() {
        return lineage != null && lineage.to().status().role() == MirrorStatus.Role.FOLLOWING;
    }

    /** Whether its definition has just changed. */
    boolean isChanging() {
        return lineage == null && !isStopped;
    }

    /** Empty if it has none. */
    String problem() {
        return isStopped
                ? problem
                : partitions.stream()
                        .map(PartitionCopy::problem)
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .orElse(problem);
    }

    boolean isClose() {
        return lineage != null && partitions.stream().allMatch(PartitionCopy::isClose);
    }

    boolean isComplete() {
        return lineage != null && partitions.stream().allMatch(PartitionCopy::isComplete);
    }

    /** Null if this process knows no more than the cluster. */
    MirrorStatus.@Nullable Progress progress(long timeMs) {
        MirrorStatus.Progress known = target == null ? null : target.status().progress();
        if (target == null || known == null || (lineage == null && problem.isEmpty())) {
            return null;
        }
        long completeMs = partitions.stream()
                .mapToLong(PartitionCopy::completeMs)
                .min()
                .orElse(timeMs - known.lag().toMillis());
        return new MirrorStatus.Progress(
                isStopped
                        ? known.lagRecords()
                        : partitions.stream()
                                .mapToLong(PartitionCopy::lagRecords)
                                .sum(),
                Duration.ofMillis(Math.max(0, WallClock.millis() - completeMs)),
                Duration.ZERO,
                isStopped
                        ? target.partitions().size()
                        : (int) partitions.stream()
                                .filter(one -> !one.problem().isEmpty())
                                .count(),
                problem(),
                target.partitions().stream()
                        .mapToLong(MirroredTopic.Partition::missed)
                        .sum());
    }

    /** Not while a partition has a problem: its offsets may be those of other records. */
    void copyGaps(HoldfastClient source) {
        Lineage both = lineage;
        if (both != null && problem().isEmpty()) {
            CopyFailures failures = new CopyFailures();
            failures.attempt(both.to().name(), "the " + Part.GAPS, () -> gaps.run(source, client, both));
            addProblems(failures);
        }
    }
}
