package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node becomes a cluster of three. */
class DefaultReplicasIT {
    @Test
    void shouldCopyTheTopicsWhoseReplicasNobodyHasChosen(@TempDir Path backup) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create("plain", 1, 0);
            client.topics().create("chosen", 1, 1);
            client.exchanges().declare(QueueDeclaration.of("queue"));
            try (Producer producer = client.newProducer()) {
                producer.send(ProducerRecord.of("plain", null, new byte[1])).join();
            }
            String address = "--address=" + cluster.address(1);
            CommandLineRun.run(0, "backup", "create", backup.toString(), address);
            CommandLineRun.run(
                    0,
                    "backup",
                    "restore",
                    backup.toString(),
                    "--topic=plain=restored",
                    "--topic=chosen=kept",
                    address);

            cluster.add();
            cluster.add();

            List<String> raised = List.of("plain", "queue", "restored");
            cluster.await(
                    "three replicas",
                    RunningCluster.PATIENCE,
                    () -> client.topics().partitions(raised).stream()
                                    .filter(partition ->
                                            partition.replicaNodes().size() == 3)
                                    .count()
                            == raised.size());
            cluster.awaitCaughtUp(client, 3, "plain", 0, 1, RunningCluster.PATIENCE);
            assertThat(raised)
                    .allMatch(name -> client.topics().get(name).config().replicas() == 3);
            assertThat(List.of("chosen", "kept"))
                    .allMatch(name -> client.topics().get(name).config().replicas() == 1);
            cluster.passed();
        }
    }
}
