package io.holdfast.node.request;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.node.replica.MovingNode;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node has closed replicas of shards 0 and 1, and none of shard 2. A coordinator is the id of its shard. */
class ShardCoordinatorsTest {
    private final List<GroupId> created = new ArrayList<>();
    private MovingNode node;
    private List<GroupId> shards;
    private ShardCoordinators<GroupId> coordinators;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        node = new MovingNode(folder, PARTITION_ENGINE_RATIS, 10);
        MetadataLog metadata = new MetadataLog(PARTITION_ENGINE_RATIS);
        metadata.register(node.identity.self());
        shards = metadata.create("shards", 3, 1);
        node.state.publish(metadata.image());
        node.replicas.add(metadata.image(), metadata.image().topic("shards"), 0);
        node.replicas.add(metadata.image(), metadata.image().topic("shards"), 1);
        coordinators = new ShardCoordinators<>(node.state, new SystemShards(node.state, null, "shards"), replica -> {
            created.add(replica.group().group());
            return replica.group().group();
        });
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void shouldLetOnlyLeadersWithWorkDoItAndKeepTheirCoordinators() throws Exception {
        GroupId led = shards.get(1);
        List<GroupId> worked = new ArrayList<>();

        while (worked.size() < 2) { // a pause of the machine can end the leadership
            node.lead(led);
            coordinators.tick(replica -> false, shard -> worked.add(null));
            coordinators.tick(replica -> true, worked::add);
        }

        assertThat(worked).containsExactly(led, led);
        assertThat(created).containsExactly(led);
    }

    @Test
    void shouldRefuseAShardOfAnotherNode() {
        assertThatThrownBy(() -> coordinators.leading(shards.get(2)))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_NOT_LEADER));
    }

    @Test
    void shouldMeasureTheOtherReplicasIfOneRefuses() {
        assertThat(coordinators.measure(replica -> true, replica -> {
                    if (replica.group().group().partition() == 0) {
                        throw replica.notLeader();
                    }
                    return 7;
                }))
                .containsExactly(7L);
    }
}
