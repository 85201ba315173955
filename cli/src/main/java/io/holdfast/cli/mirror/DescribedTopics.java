package io.holdfast.cli.mirror;

import com.google.common.collect.Sets;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/** The chosen topics of a cluster by their names: each with its description, or with the reason why it has none. */
record DescribedTopics(Map<String, MirroredTopic> found, Map<String, String> failures) {
    DescribedTopics() {
        this(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    }

    /** Call it before the source is described: what the target has decides whether the choice includes the registry. */
    static DescribedTopics ofTarget(HoldfastClient target, TopicChoice choice) throws IOException {
        List<MirrorStatus> all = target.mirrors().list();
        choice.leaveOutOwnRegistry(all);
        return of(target, all, choice);
    }

    static DescribedTopics of(HoldfastClient cluster, TopicChoice choice) throws IOException {
        return of(cluster, cluster.mirrors().list(), choice);
    }

    private static DescribedTopics of(HoldfastClient cluster, List<MirrorStatus> all, TopicChoice choice)
            throws IOException {
        DescribedTopics topics = new DescribedTopics();
        Parallel.run(all.stream()
                .filter(choice::includes)
                .<Parallel.Task>map(
                        one -> () -> topics.describe(cluster, one.topic().name()))
                .toList());
        return topics;
    }

    private void describe(HoldfastClient cluster, String name) {
        try {
            found.put(name, cluster.mirrors().describe(name));
        } catch (HoldfastException e) {
            cluster.mirrors().list(); // if the whole cluster is gone, each further topic would wait as long
            failures.put(name, String.valueOf(e.getMessage()));
        }
    }

    Set<String> names() {
        return new TreeSet<>(Sets.union(found.keySet(), failures.keySet()));
    }
}
