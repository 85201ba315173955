package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedReplicaTest {
    @Test
    void shouldNotCountAsOpenOrStopped(@TempDir Path folder) throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            PartitionReplica replica = partition.replica();

            partition.delete();

            assertThat(replica.isOpen()).isFalse();
            assertThat(replica.isHibernated()).isFalse();
            assertThat(replica.hasStopped()).isFalse();
            assertThat(replica.damage()).contains("no longer has a replica");
        }
    }
}
