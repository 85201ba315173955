package io.holdfast.cli.mirror;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.cli.Output;
import io.holdfast.cli.TimeSpans;
import io.holdfast.cli.copy.Admission;
import io.holdfast.cli.copy.ClusterLevel;
import io.holdfast.cli.copy.CopyFailures;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.RetentionCheck;
import io.holdfast.client.HealthDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.consensus.metadata.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Promotes mirrors without a loss. It copies by itself, and a second attempt continues an interrupted one. For one thread. */
final class PlannedPromotion implements AutoCloseable {

    private final HoldfastClient client;
    private final MirrorSource source;
    private final TopicChoice choice;
    private final Waits waits;
    private final Notes notes = new Notes();
    private final UserChoice users;
    private final MirrorRun run;
    private final SourceState state;
    private final Set<String> demoted = new TreeSet<>();
    private final Stopwatch quiet = Stopwatch.createStarted();
    private long sumOfEnds = -1;

    /**
     * @param quiet how long the ends of the source must stand still
     * @param timeout of each wait
     * @param forMembers whether the consumer groups of the source must be empty
     * @param forRetention whether the mirrors must pass the {@link RetentionCheck}
     */
    record Waits(Duration quiet, Duration timeout, boolean forMembers, boolean forRetention) {}

    /** Empty if nothing is in the way. */
    private interface Obstacle {
        String find() throws IOException;
    }

    PlannedPromotion(HoldfastClient client, MirrorSource source, TopicChoice choice, Waits waits) {
        this.client = client;
        this.source = source;
        this.choice = choice;
        this.waits = waits;
        users = UserChoice.asCopied(source, client);
        run = new MirrorRun(client, source, choice, 0, users, notes);
        run.setPromoting();
        state = new SourceState(client, source, choice, notes, users);
    }

    void run() throws IOException, InterruptedException {
        ClusterLevel.checkServed(client);
        choice.in(client); // reports a wrong name
        choice.checkMatched(source.describe(choice, notes).names(), "the source");
        users.checkPossible(source, client); // before both sides are read-only
        await(this::beforeDemotion);
        await(this::beforeFence);
        followers().forEach(both -> client.mirrors().beginPromotion(both.to().status(), 0));
        await(this::afterFence);
        notes.clearProgress();
        for (Lineage both : promoting()) {
            new Admission(client, false, false).admit(both.to().status());
            Output.line("promoted topic " + both.to().name() + ", with all records");
        }
        if (users != UserChoice.NONE) {
            UserChoice.detach(client);
        }
        HoldfastClient other = source.client();
        if (other != null) {
            new ScheduleMove(client, other).run(choice, Lists.transform(promoting(), Lineage::to));
        }
        state.leftOut().forEach(notes::say);
    }

    private void await(Obstacle next) throws IOException, InterruptedException {
        Stopwatch time = Stopwatch.createStarted();
        while (true) {
            String failure = run.round();
            String obstacle = failure.isEmpty()
                    ? first(topic -> topic.isChanging() ? "its definition is being copied" : topic.problem())
                    : failure;
            obstacle = obstacle.isEmpty() ? next.find() : obstacle;
            if (obstacle.isEmpty()) {
                return;
            }
            if (time.elapsed().compareTo(waits.timeout) > 0) {
                throw new IOException("not promoted: " + obstacle + ". Remove the cause, and run the command again"
                        + (demoted.isEmpty()
                                ? ""
                                : ". The source is read-only until then, or until you promote it with --force"));
            }
            notes.progress("waiting: " + obstacle);
            run.pause();
        }
    }

    private String first(Function<TopicCopy, String> obstacle) {
        return Maps.transformValues(run.topics(), obstacle::apply).entrySet().stream()
                .map(Map.Entry::copyOf)
                .filter(one -> !one.getValue().isEmpty())
                .map(one -> "topic " + one.getKey() + ": " + one.getValue())
                .findFirst()
                .orElse("");
    }

    private List<Lineage> followers() {
        return run.topics().values().stream()
                .map(TopicCopy::lineage)
                .filter(Objects::nonNull)
                .toList();
    }

    /** A topic that the source has created since stays a mirror. */
    private List<Lineage> promoting() {
        return followers().stream()
                .filter(both -> both.to().status().role() == MirrorStatus.Role.PROMOTING)
                .toList();
    }

    private String beforeDemotion() throws IOException {
        for (Lineage both : followers()) {
            if (both.to().status().skip() > 0) {
                throw new IOException(
                        "add --force: a forced promotion of topic " + both.to().name() + " has begun");
            }
            if (both.from().status().progress() != null) {
                throw new IOException(
                        "promote the source first: its topic " + both.from().name() + " is a mirror itself");
            }
        }
        String behind = deletedWithRecords();
        behind = behind.isEmpty() ? first(topic -> topic.isClose() ? "" : "it has not caught up") : behind;
        return behind.isEmpty() ? members() : behind;
    }

    /** A mirror does not see deleted topics and queues, so their records must reach their targets at the source. */
    private String deletedWithRecords() {
        HoldfastClient other = source.client();
        if (other == null) {
            return "";
        }
        HealthDescription health = other.cluster().health();
        Stream<String> homes = health.deletedHomes().stream()
                .filter(home -> choice.includes(home.name()))
                .map(home -> "the deleted topic " + home.name() + " has records for bound queues");
        // The source does not report the former name of a queue's deleted topic, so each of them counts.
        Stream<String> queues = health.drainingGroups().stream()
                .filter(group ->
                        Topics.isDraining(group.topic()) || run.topics().containsKey(group.topic()))
                .map(group -> "the deleted queue " + group.name() + " has dead letters that wait for their target");
        return Stream.concat(homes, queues)
                .map(text -> text + " at the source (see holdfast doctor there)")
                .findFirst()
                .orElse("");
    }

    private String members() throws IOException {
        Set<String> active = waits.forMembers
                ? Sets.intersection(
                        MirrorPlan.groupsOf(Lists.transform(followers(), Lineage::from), source.offsets(notes)),
                        source.activeGroups())
                : Set.of();
        return active.isEmpty() ? "" : "these consumer groups have members at the source: " + String.join(", ", active);
    }

    private String beforeFence() throws IOException {
        HoldfastClient other = source.client();
        for (Lineage both : followers()) {
            if (other != null && demoted.add(both.from().name())) {
                other.mirrors().demote(both.from().status());
                notes.say("demoted topic " + both.from().name() + " at the source");
                sumOfEnds = -1;
            }
        }
        long sum = followers().stream()
                .flatMap(both -> both.from().partitions().stream())
                .mapToLong(MirroredTopic.Partition::highWatermark)
                .sum();
        if (sum != sumOfEnds) {
            sumOfEnds = sum;
            quiet.reset().start();
            return other == null ? "the producers at the source must stop" : "the source takes its last records";
        }
        String behind =
                first(topic -> topic.isComplete() ? "" : "it lacks records, or the source has an open transaction");
        behind = behind.isEmpty() ? deletedWithRecords() : behind;
        if (!behind.isEmpty()) {
            return behind;
        }
        return quiet.elapsed().compareTo(waits.quiet) < 0
                ? "the source must get no records for " + TimeSpans.text(waits.quiet)
                : membersOrRetention();
    }

    private String membersOrRetention() throws IOException {
        String members = members();
        return members.isEmpty() && waits.forRetention
                ? first(topic -> RetentionCheck.ofPromotion(
                        client, Objects.requireNonNull(topic.lineage()).copied()))
                : members;
    }

    /** Nothing fences Kafka, so it may have got records since. */
    private String afterFence() throws IOException {
        for (Lineage both : promoting()) {
            if (!both.isSettled()) {
                return "a partition of topic " + both.to().name() + " does not answer";
            }
            if (!ends(both.from()).equals(ends(both.to()))) {
                promoting().forEach(one -> client.mirrors().demote(one.to().status()));
                throw new IOException("stop the producers, and run the command again: topic "
                        + both.to().name() + " has got records at the source, so the topics stay mirrors");
            }
        }
        String failure = copyLastState();
        return failure.isEmpty() ? firstDifference() : failure;
    }

    private String firstDifference() {
        for (Lineage both : promoting()) {
            String difference = new TopicComparison(both.from(), both.to()).firstOtherExtent(client, source);
            if (!difference.isEmpty()) {
                return difference + ". " + SourceCheck.COPY_AGAIN;
            }
        }
        return "";
    }

    private String copyLastState() {
        try {
            CopyFailures failures =
                    state.copy(Lists.transform(promoting(), Lineage::copied), EnumSet.allOf(Part.class));
            return failures.all().stream().map(TopicCopy::text).findFirst().orElse("");
        } catch (HoldfastException | IOException e) {
            return "the last state is not copied: " + e.getMessage();
        }
    }

    private static List<Long> ends(MirroredTopic topic) {
        return topic.partitions().stream()
                .map(MirroredTopic.Partition::highWatermark)
                .toList();
    }

    @Override
    public void close() {
        run.close();
    }
}
