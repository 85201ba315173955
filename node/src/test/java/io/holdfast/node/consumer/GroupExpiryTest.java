package io.holdfast.node.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.consumer.UnusedGroup;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupExpiryTest {
    private static final Set<Long> TOPIC = Set.of(MetadataImage.EMPTY.nextTopicId());
    private static final UnusedGroup READER = new UnusedGroup("g", 0, 1, TOPIC, TOPIC);

    private static MetadataImage withTopic(TopicConfig.Builder config) throws IOException {
        MetadataCommand create = MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName("t")
                        .setReplicas(1)
                        .setConfig(config)
                        .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1)))
                .build();
        return MetadataCommands.apply(MetadataImage.EMPTY, 1, 0, create, MetadataReply.newBuilder());
    }

    @Test
    void shouldKeepAGroupThatRetentionWaitsFor() throws IOException {
        assertThat(GroupExpiry.mayExpire(READER, withTopic(TopicConfig.newBuilder())))
                .isTrue();
        assertThat(GroupExpiry.mayExpire(
                        READER, withTopic(TopicConfig.newBuilder().setProtectUnsettled(true))))
                .isFalse();
        for (SettledRetention settled :
                Set.of(SettledRetention.SETTLED_RETENTION_INTEREST, SettledRetention.SETTLED_RETENTION_WORK_QUEUE)) {
            assertThat(GroupExpiry.mayExpire(
                            READER, withTopic(TopicConfig.newBuilder().setSettled(settled))))
                    .isFalse();
        }
    }

    @Test
    void shouldKeepAGroupWhoseTopicThisNodeDoesNotKnowYet() {
        assertThat(GroupExpiry.mayExpire(READER, MetadataImage.EMPTY)).isFalse();
    }
}
