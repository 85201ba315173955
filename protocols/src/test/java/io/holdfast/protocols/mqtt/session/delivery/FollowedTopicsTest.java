package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.TestMemory;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FollowedTopicsTest {
    /** Homes that list their subjects need nothing of it. */
    private static final NodeContext NODE = new NodeContext(
            null, null, null, null, null, null, null, null, null, null, null, TestMemory.ofDefaultNode(), null);

    @Test
    void shouldKeepAFormerHomeWhenItsFiltersChange() throws IOException {
        List<SubjectFilter> filters = new ArrayList<>(filters("a.1", "b.1"));
        FollowedTopics topics = new FollowedTopics(NODE, RequestContext.ofNode(1), filters, false);
        topics.update(homes("a.>", "b.>"));
        MetadataImage withoutA = homes("other.>", "b.>");
        topics.update(withoutA);

        filters.remove(1);
        topics.removed();

        List<TopicRow> followed = List.copyOf(topics.update(withoutA).values());
        assertThat(followed).extracting(TopicRow::getName).containsExactly("home-0");
        assertThat(topics.has(
                        followed.get(0).getTopicId(), FakeConnection.message("a.1", "v", Qos.AT_LEAST_ONCE, false), 0))
                .isTrue();
    }

    private static List<SubjectFilter> filters(String... filters) {
        return Stream.of(filters).map(SubjectFilter::parse).toList();
    }

    /** A topic for each claim. */
    private static MetadataImage homes(String... claims) throws IOException {
        MetadataImage image = apply(
                MetadataImage.EMPTY,
                1,
                MetadataCommand.newBuilder()
                        .setRegisterNode(RegisterNodeCommand.newBuilder()
                                .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.SECOND))));
        image = apply(
                image,
                2,
                MetadataCommand.newBuilder()
                        .setRaiseFeatureLevel(
                                RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.SECOND)));
        for (int i = 0; i < claims.length; i++) {
            CreateTopicCommand.Builder create = CreateTopicCommand.newBuilder()
                    .setName("home-" + i)
                    .setConfig(TopicConfig.newBuilder().addSubjects(claims[i]))
                    .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1));
            image = apply(image, 3 + i, MetadataCommand.newBuilder().setCreateTopic(create));
        }
        return image;
    }

    private static MetadataImage apply(MetadataImage image, long index, MetadataCommand.Builder command)
            throws IOException {
        return MetadataCommands.apply(image, index, index, command.build(), MetadataReply.newBuilder());
    }
}
