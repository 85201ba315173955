package io.holdfast.node.placement;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.node.replica.MovingNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hand-overs on a node that can keep only one replica open on Ratis. */
class HandOversTest {
    private final List<Runnable> tasks = new ArrayList<>();

    @TempDir
    private Path folder;

    private MetadataLog metadata;
    private MovingNode node;
    private HandOvers handOvers;

    private void start(PartitionEngine formedWith) throws IOException {
        metadata = new MetadataLog(formedWith);
        node = new MovingNode(folder, formedWith, 1);
        metadata.register(node.identity.self());
        handOvers = new HandOvers(node.seals, node.state, null, null, tasks::add);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void shouldBeginNoHandOverToRatisUntilThereIsRoom() throws Exception {
        start(PARTITION_ENGINE_SHARED);
        GroupId waiting = create("waiting");
        node.lead(waiting);
        metadata.setTarget(PARTITION_ENGINE_RATIS);
        GroupId active = create("active");
        node.lead(active);
        begin(waiting, PARTITION_ENGINE_RATIS);

        handOvers.step();
        assertThat(tasks).isEmpty();

        node.replicas.delete(node.state.replica(active));
        handOvers.step();
        assertThat(tasks).hasSize(1);
    }

    @Test
    void shouldRefuseASealForRatisBeyondTheLimitForPeers() throws Exception {
        start(PARTITION_ENGINE_SHARED);
        GroupId waiting = create("waiting");
        EntryId end = node.lead(waiting).logEnd();
        metadata.setTarget(PARTITION_ENGINE_RATIS);
        GroupId active = create("active");
        node.lead(active);
        node.lead(create("beyond"));
        long handOver = begin(waiting, PARTITION_ENGINE_RATIS);

        assertThatThrownBy(() -> node.seals.seal(node.state.replica(waiting), handOver, end))
                .hasMessageContaining("partitions.open-max");
        assertThat(node.state.replica(waiting).isOpen()).isTrue();

        node.replicas.delete(node.state.replica(active));
        assertThat(node.seals.seal(node.state.replica(waiting), handOver, end)).isTrue();
    }

    @Test
    void shouldOpenAHibernatedPartitionThatLeavesAFullNode() throws Exception {
        start(PARTITION_ENGINE_RATIS);
        GroupId hibernated = create("hibernated");
        node.lead(create("active"));
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        begin(hibernated, PARTITION_ENGINE_SHARED);

        handOvers.step();
        handOvers.step();
        assertThat(tasks).hasSize(1);
        tasks.get(0).run();

        assertThat(node.state.replica(hibernated).isOpen()).isTrue();
    }

    private GroupId create(String topic) throws IOException {
        GroupId group = metadata.create(topic, 1, 1).get(0);
        node.state.publish(metadata.image());
        node.replicas.add(metadata.image(), metadata.image().topic(topic), 0);
        return group;
    }

    private long begin(GroupId group, PartitionEngine target) {
        long handOver = metadata.begin(group, target);
        node.state.publish(metadata.image());
        return handOver;
    }
}
