package io.holdfast.cli.mirror;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.holdfast.cli.Output;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.cli.copy.Part;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.cli.copy.UserCopy;
import io.holdfast.cli.mirror.Mismatches.Value;
import io.holdfast.cli.security.Grantees;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Compares topics with their source, and changes nothing. While the source is in use, a mirror is always behind. So the target must only
 * reach what the source had at the beginning, and may take some time for it.
 *
 * @param patience that time
 */
record Verification(Sides sides, Duration patience) {
    /** Returns whether there are no differences. */
    boolean run() throws IOException, InterruptedException {
        Notes notes = sides.notes();
        Sides.Look look = sides.look();
        check(look);
        Duration wait = isFollowing(look) ? patience : Duration.ZERO;
        Mismatches lasting = compare(look, new Mismatches());
        for (Stopwatch time = Stopwatch.createStarted();
                lasting.count() > 0 && time.elapsed().compareTo(wait) < 0; ) {
            notes.progress("waiting for the mirror: " + lasting.count() + " differences");
            Sides.pause();
            look = sides.look();
            lasting = lasting.lastingIn(compare(look, lasting.next()));
        }
        Differences differences = new Differences(notes);
        differences.addAll(lasting);
        List<TopicComparison> topics = look.topics();
        long records = new RecordComparison(sides, topics, notes).run(wait, differences);
        notes.clearProgress();
        Output.line("compared " + topics.size() + " topics and " + records + " records: " + differences.summary());
        return differences.isEmpty();
    }

    private void check(Sides.Look look) {
        sides.choice().checkMatched(look.sources().names(), "the source");
        if (look.topics().stream()
                .anyMatch(both -> both.from().identity().equals(both.to().identity()))) {
            throw new IllegalArgumentException("name two clusters: the source is the target");
        }
    }

    private static boolean isFollowing(Sides.Look look) {
        return look.targets().found().values().stream()
                .anyMatch(topic -> topic.status().role() == MirrorStatus.Role.FOLLOWING);
    }

    private Mismatches compare(Sides.Look look, Mismatches found) throws IOException {
        HoldfastClient target = sides.target();
        MirrorSource source = sides.source();
        compareNames(look, found);
        compareMergedSchemas(found);
        List<TopicComparison> topics = look.topics();
        topics.forEach(topic -> topic.compare(target, source, found));
        HoldfastClient other = source.client();
        if (other == null) {
            compareOffsets(topics, found);
            return found;
        }
        for (Part part : Part.values()) {
            if (sides.choice().isWhole() || !part.isOfCluster()) {
                comparison(part, other, look, found).run();
            }
        }
        return found;
    }

    /** A new part does not compile until it is decided here. */
    private Parallel.Task comparison(Part part, HoldfastClient source, Sides.Look look, Mismatches found) {
        HoldfastClient target = sides.target();
        List<TopicComparison> topics = look.topics();
        WaitingComparison waiting = new WaitingComparison(source, target, found);
        MqttComparison mqtt = new MqttComparison(source, target, look.sources().names(), !isFollowing(look), found);
        return switch (part) {
            case SCHEDULED -> () -> topics.forEach(waiting::compareScheduled);
            case RETAINED -> mqtt::compareRetained;
            case SESSIONS -> mqtt::compareSessions;
            case QUEUE_GROUPS -> () -> topics.forEach(topic -> topic.compareQueueGroups(found));
            case SNAPSHOTS -> () -> waiting.compareSnapshots(topics);
            case DECLARATIONS ->
                () -> new DeclarationComparison(topics, sides.choice().isWhole())
                        .compare(source.exchanges(), target.exchanges(), found);
            case OFFSETS -> () -> compareOffsets(topics, found);
            case USERS -> () -> compareUsers(source, found);
            case NUMBERS, MESSAGE_IDS -> () -> {}; // each cluster forgets them by itself
            case GAPS -> () -> {}; // the comparison of the records finds them
            case FORMER_SUBJECTS, UNRELAYED -> () -> {}; // they serve the relay, which uses them up after the promotion
        };
    }

    private void compareUsers(HoldfastClient source, Mismatches found) {
        OriginalUsers users =
                UserChoice.asCopied(sides.source(), sides.target()).read(source);
        if (users != null) {
            for (UserCopy.Change one : new UserCopy(sides.target(), users, true).changes(sides.notes()::once)) {
                found.add(
                        Grantees.text(one.name()),
                        Value.of(one.wanted() == null ? null : "present"),
                        Value.of(one.present() == null ? null : one.wanted() == null ? "present" : "different"));
            }
        }
    }

    private void compareMergedSchemas(Mismatches found) {
        HoldfastClient source = sides.source().client();
        if (source == null || !sides.choice().mergesSchemas()) {
            return;
        }
        try {
            int missing = SchemaCopy.of(source).check(sides.target());
            if (missing > 0) {
                found.add(missing + " versions of schemas", Value.of("present"), Value.of(null));
            }
        } catch (HoldfastException e) {
            found.add("the schemas", Value.of("present"), Value.of("unknown (" + e.getMessage() + ")"));
        }
    }

    private void compareOffsets(List<TopicComparison> topics, Mismatches found) throws IOException {
        List<BackupCut.Offsets> copied = sides.target().mirrors().offsets();
        new OffsetComparison(topics, found)
                .compare(
                        sides.source().offsets(sides.notes()),
                        copied,
                        sides.source().client() != null);
    }

    /** The target can have topics of its own. */
    private void compareNames(Sides.Look look, Mismatches found) throws IOException {
        String cluster = sides.source().clusterId() + "/";
        for (String name : Sets.union(look.sources().names(), look.targets().names())) {
            MirroredTopic from = look.sources().found().get(name);
            MirroredTopic to = look.targets().found().get(name);
            if (to != null
                    && !look.sources().names().contains(name)
                    && !to.status().source().startsWith(cluster)) {
                sides.notes().once("topic " + name + " is not compared: it is the target's own");
            } else if (from == null || to == null) {
                found.add("topic " + name, state(look.sources(), name), state(look.targets(), name));
            }
        }
    }

    private static Value state(DescribedTopics side, String topic) {
        String failure = side.failures().get(topic);
        return failure != null
                ? Value.of("unknown (" + failure + ")")
                : Value.of(side.found().containsKey(topic) ? "present" : null);
    }
}
