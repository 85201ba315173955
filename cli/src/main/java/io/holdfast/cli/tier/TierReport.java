package io.holdfast.cli.tier;

import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.TierStatus;
import io.holdfast.client.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The tier as all nodes that answer see it.
 *
 * @param partitions of the topics that use it, by name and number
 * @param problems failed uploads and deletions
 * @param damage missing or damaged objects
 */
public record TierReport(TierStatus store, List<Partition> partitions, Set<String> problems, Set<String> damage) {
    /** As the replica with the latest state knows it. */
    public record Partition(
            String topic,
            int partition,
            long start,
            long localStart,
            long end,
            long objects,
            long bytes,
            long garbageObjects) {}

    /** @param replicas of all nodes */
    public static TierReport of(TierStatus store, List<ReplicaDescription> replicas) {
        Map<TopicPartition, Partition> latest =
                new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
        Set<String> problems = new TreeSet<>();
        Set<String> damage = new TreeSet<>();
        replicas.stream()
                .sorted(Comparator.comparingLong(ReplicaDescription::appliedIndex))
                .forEach(replica -> {
                    ReplicaTier tier = replica.tier();
                    if (tier != null) {
                        TopicPartition where = replica.partition();
                        latest.put(
                                where,
                                new Partition(
                                        where.topic(),
                                        where.partition(),
                                        replica.logStartOffset(),
                                        tier.localStartOffset(),
                                        replica.highWatermark(),
                                        tier.objects(),
                                        tier.bytes(),
                                        tier.garbageObjects()));
                        if (!tier.problem().isEmpty()) {
                            problems.add(where + ": " + tier.problem());
                        }
                        tier.damagedObjects().forEach(text -> damage.add(where + ": " + text));
                    }
                });
        return new TierReport(store, List.copyOf(latest.values()), problems, damage);
    }
}
