package io.holdfast.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.node.metadata.ClusterState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnsweringLeaderTest {
    private final ClusterState state = new ClusterState("c", 1);
    private final GroupId partition = GroupId.ofPartition(1, 0);

    private void place(Integer... replicas) throws IOException {
        MetadataCommand create = MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName("t")
                        .addAssignments(PartitionAssignment.newBuilder().addAllReplicaNodes(List.of(replicas))))
                .build();
        state.publish(MetadataCommands.apply(MetadataImage.EMPTY, 1, 0, create, MetadataReply.newBuilder()));
    }

    /** Only a forwarded request corrects a hint. Kafka's clients cause none, and would be sent to the former leader forever. */
    @Test
    void shouldNotNameANodeThatThePartitionHasLeft() throws IOException {
        place(2, 3, 4);

        state.leaderHinted(partition, 3);
        assertThat(state.answeringLeader(partition)).isEqualTo(3);

        state.leaderHinted(partition, 5);
        assertThat(state.answeringLeader(partition)).isEqualTo(2);
    }

    /** Clients would report that its address is wrong. */
    @Test
    void shouldNotNameANodeThatIsDown() throws IOException {
        place(2);
        assertThat(state.answeringLeader(partition)).isEqualTo(2);

        state.setDown(2, true);

        assertThat(state.answeringLeader(partition)).isZero();
        assertThat(state.leader(partition))
                .as("where to ask in case it is back")
                .isEqualTo(2);
    }
}
