package io.holdfast.cli.mirror;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.holdfast.cli.Output;
import io.holdfast.cli.mirror.Mismatches.Value;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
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
        List<TopicComparison> topics = look.topics();
        topics.forEach(topic -> topic.compare(target, source, found));
        HoldfastClient other = source.client();
        List<BackupCut.Offsets> copied = target.mirrors().offsets();
        new OffsetComparison(topics, found).compare(source.offsets(sides.notes()), copied, other != null);
        if (other != null) {
            new DeclarationComparison(topics).compare(other.exchanges(), target.exchanges(), found);
            new WaitingComparison(other, target, found).compare(topics);
            if (sides.choice().patterns.contains("*")) {
                new MqttComparison(other, target, look.sources().names(), !isFollowing(look), found).compare();
            }
        }
        return found;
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
