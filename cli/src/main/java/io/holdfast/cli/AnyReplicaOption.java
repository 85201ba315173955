package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Replication;
import io.holdfast.client.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Option;

/** The option of the commands that can get data out of a cluster without a majority. */
public final class AnyReplicaOption {
    static final String NAME = "--any-replica";
    private static final Set<Replication.State> UNREADABLE = Set.of(
            Replication.State.DOWN, Replication.State.EMPTY, Replication.State.JOINING, Replication.State.DAMAGED);

    @Option(
            names = NAME,
            description = "Read from any replica, even if it is behind the leader. This needs no majority.")
    boolean isSet;

    public boolean isSet() {
        return isSet;
    }

    /** The partitions that look empty with this option, because none of their replicas answers. Includes those of system topics. */
    public static List<TopicPartition> unreadable(HoldfastClient client) {
        return client.cluster().health().impaired().entrySet().stream()
                .filter(one -> UNREADABLE.containsAll(one.getValue().replicas().values()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
