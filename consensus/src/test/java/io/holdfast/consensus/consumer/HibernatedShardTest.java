package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.partition.SinglePartition;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.v1.ConsumerGroupConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HibernatedShardTest {
    @TempDir
    Path folder;

    @Test
    void shouldExpireAGroupThatWasFoundUnusedDuringHibernation() throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            ReplicaConsumerGroups shard = partition.replica().consumerGroups();
            shard.coordinator()
                    .create("g", ConsumerGroupConfig.getDefaultInstance())
                    .join();
            ConsumerGroupSeek seek = ConsumerGroupSeek.newBuilder()
                    .addOffsets(OffsetRow.newBuilder().setTopicId(1).setOffset(7))
                    .build();
            shard.coordinator().seek("g", seek).join();
            List<UnusedGroup> unused = shard.unused();

            partition.hibernate();

            assertThat(shard.size()).isEqualTo(1);
            assertThat(shard.unused()).as("hibernation is no use of a group").isEqualTo(unused);

            partition.open();

            assertThat(shard.coordinator().expire(unused.get(0)).join()).isTrue();
            partition.hibernate();
            assertThat(shard.size()).isZero();
        }
    }
}
