package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import io.holdfast.cli.mirror.PartitionComparison.Pass;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Compares the records of some topics, a few partitions at a time. For one thread. */
final class RecordComparison {
    private static final int PARTITIONS_AT_ONCE = 4;
    private static final int ALL_RANGES_MAX = 100_000;
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    private final Sides sides;
    private final Notes notes;
    private final Map<String, TopicComparison> first;
    private final List<PartitionComparison> partitions = new ArrayList<>();
    private final long offsets;

    RecordComparison(Sides sides, List<TopicComparison> topics, Notes notes) {
        this.sides = sides;
        this.notes = notes;
        first = byName(topics);
        int count =
                topics.stream().mapToInt(one -> one.knownPartitions().size()).sum();
        for (TopicComparison topic : topics) {
            topic.knownPartitions()
                    .forEach(p ->
                            partitions.add(new PartitionComparison(sides.target(), topic, p, ALL_RANGES_MAX / count)));
        }
        offsets = offsetsLeft();
    }

    private static Map<String, TopicComparison> byName(List<TopicComparison> topics) {
        return Maps.uniqueIndex(topics, topic -> topic.from().name());
    }

    /** Returns how many records it has compared. */
    long run(Duration patience, Differences differences) throws IOException, InterruptedException {
        List<PartitionComparison> open = new ArrayList<>(partitions);
        open.removeIf(PartitionComparison::isDone);
        Map<String, TopicComparison> topics = first;
        while (!open.isEmpty()) {
            passAll(open, topics, patience);
            open.stream()
                    .filter(PartitionComparison::isDone)
                    .forEach(partition -> partition.differences().forEach(differences::add));
            open.removeIf(PartitionComparison::isDone);
            if (!open.isEmpty()) {
                notes.progress("comparing " + open.size() + " partitions again");
                Sides.pause();
                Sides.Look look = sides.look();
                topics = byName(look.topics());
                open.removeIf(partition -> !look.sources().names().contains(partition.topic())); // it has ended
            }
        }
        return records();
    }

    private void passAll(List<PartitionComparison> open, Map<String, TopicComparison> topics, Duration patience)
            throws InterruptedException {
        Map<TopicPartition, Pass> passes = new HashMap<>();
        Iterator<PartitionComparison> rest = open.iterator();
        while (rest.hasNext() || !passes.isEmpty()) {
            if (rest.hasNext() && passes.size() < PARTITIONS_AT_ONCE) {
                PartitionComparison partition = rest.next();
                TopicComparison both = topics.get(partition.topic());
                if (both == null || !both.isKnown(partition.number())) {
                    partition.fail("it is gone, or does not answer");
                } else {
                    Pass pass = partition.begin(both, patience);
                    passes.put(pass.partition(), pass);
                }
            } else {
                poll(passes);
            }
            passes.values().removeIf(Pass::isOver);
        }
    }

    private void poll(Map<TopicPartition, Pass> passes) throws InterruptedException {
        for (MirrorSource.Chunk chunk :
                sides.source().poll(Map.copyOf(Maps.transformValues(passes, Pass::wantedOffset)))) {
            Pass pass = passes.get(chunk.partition());
            if (pass != null) {
                pass.accept(chunk);
            }
        }
        passes.values().stream()
                .filter(pass -> !pass.isOver() && pass.silence().compareTo(SILENCE_MAX) > 0)
                .forEach(pass -> pass.interrupt("the source sends no records"));
        notes.progress(
                "comparing: " + (100 - 100 * offsetsLeft() / Math.max(1, offsets)) + " %, " + records() + " records");
    }

    private long offsetsLeft() {
        return partitions.stream().mapToLong(PartitionComparison::offsetsLeft).sum();
    }

    private long records() {
        return partitions.stream().mapToLong(PartitionComparison::records).sum();
    }
}
