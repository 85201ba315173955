package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.cli.Main;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.ReplicaRole;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two of three nodes lose their disks, and an operator follows docs/operate/recovery.md. */
public final class LostMajority {
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private LostMajority() {}

    /** The survivor has everything. The lost nodes stay away. */
    static void recover(EmbeddedCluster cluster, HoldfastClient client, int survivor) {
        awaitEqualReplicas(cluster, client);
        NODES.parallelStream().forEach(cluster::stop);
        recoverMetadata(cluster, survivor);
        recoverPartitions(cluster, client, survivor);
    }

    /** All nodes must be stopped. Starts the survivor. */
    public static void recoverMetadata(EmbeddedCluster cluster, int survivor) {
        assertThat(Main.execute(
                        "node", "recover", cluster.dataDirectory(survivor).toString(), "--yes"))
                .isZero();
        cluster.start(survivor);
    }

    public static void awaitPlan(HoldfastClient client, int survivor) {
        await(
                "a plan without obstacles",
                PATIENCE,
                () -> client.cluster()
                        .recovery()
                        .plan(others(survivor), 0, false)
                        .obstacles()
                        .isEmpty());
    }

    /** @param options of the command {@code cluster recover} */
    public static void recoverPartitions(
            EmbeddedCluster cluster, HoldfastClient client, int survivor, String... options) {
        awaitPlan(client, survivor);
        String lost = others(survivor).stream().map(String::valueOf).collect(Collectors.joining(","));
        Stream<String> command =
                Stream.of("cluster", "recover", "--yes", "--lost", lost, "-a", cluster.address(survivor));
        assertThat(Main.execute(Stream.concat(command, Stream.of(options)).toArray(String[]::new)))
                .isZero();
    }

    /** Starts the lost nodes empty, and waits until they have all partitions. */
    public static void replaceDisks(EmbeddedCluster cluster, HoldfastClient client, int survivor) {
        startEmpty(cluster, others(survivor));
        await(
                "three voters",
                PATIENCE,
                () -> client.cluster().describe().nodes().stream()
                                .filter(NodeDescription::votesOnMetadata)
                                .count()
                        == 3);
        awaitEqualReplicas(cluster, client);
    }

    /** The nodes must be stopped. */
    public static void startEmpty(EmbeddedCluster cluster, List<Integer> nodes) {
        for (int node : nodes) {
            LocalCluster.deleteTree(cluster.dataDirectory(node));
            cluster.start(node);
        }
    }

    private static List<Integer> others(int survivor) {
        return NODES.stream().filter(node -> node != survivor).toList();
    }

    /** Each partition must have three replicas. */
    public static void awaitEqualReplicas(EmbeddedCluster cluster, HoldfastClient client) {
        awaitEqualReplicas(cluster, client, NODES);
    }

    /** Waits until these nodes vote in the same partitions, and have applied the same entries. */
    public static void awaitEqualReplicas(EmbeddedCluster cluster, HoldfastClient client, List<Integer> nodes) {
        await(
                "equal replicas",
                PATIENCE,
                () -> nodes.stream()
                                .map(node -> client.cluster().describe(cluster.address(node)).replicas().stream()
                                        .filter(replica -> replica.role() != ReplicaRole.JOINING)
                                        .map(replica -> replica.partition() + " " + replica.appliedIndex())
                                        .collect(Collectors.toSet()))
                                .distinct()
                                .count()
                        == 1);
    }
}
