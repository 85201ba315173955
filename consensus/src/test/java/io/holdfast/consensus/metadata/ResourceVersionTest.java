package io.holdfast.consensus.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.AddPartitionsCommand;
import io.holdfast.internal.v1.ChangeReplicasCommand;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.ReplicaChange;
import io.holdfast.internal.v1.UpdateGroupCommand;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Versions of topics and queue groups, by which an update notices that another one came first. */
class ResourceVersionTest {
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    private MetadataReply apply(MetadataCommand.Builder command) throws IOException {
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        image = MetadataCommands.apply(image, ++index, index, command.build(), reply);
        image = MetadataImage.of(image.toRow(index, 1, index)); // as after a restart
        return reply.build();
    }

    @BeforeEach
    void createTopicWithGroup() throws IOException {
        for (int node = 1; node <= 2; node++) {
            apply(MetadataCommand.newBuilder()
                    .setRegisterNode(RegisterNodeCommand.newBuilder()
                            .setNode(NodeRow.newBuilder().setNodeId(node))));
        }
        createTopic();
        apply(MetadataCommand.newBuilder()
                .setCreateGroup(CreateGroupCommand.newBuilder().setTopic("t").setName("g")));
    }

    private void createTopic() throws IOException {
        apply(MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName("t")
                        .setReplicas(1)
                        .addAssignments(PartitionAssignment.newBuilder().addReplicaNodes(1))));
    }

    private static UpdateTopicCommand.Builder retain(long bytes) {
        return UpdateTopicCommand.newBuilder()
                .setName("t")
                .setConfig(TopicConfig.newBuilder().setRetainBytes(bytes));
    }

    private MetadataReply update(UpdateTopicCommand.Builder command) throws IOException {
        return apply(MetadataCommand.newBuilder().setUpdateTopic(command));
    }

    private static UpdateGroupCommand.Builder failures(int max) {
        return UpdateGroupCommand.newBuilder()
                .setTopic("t")
                .setName("g")
                .setConfig(QueueConfig.newBuilder().setFailuresMax(max));
    }

    private MetadataReply update(UpdateGroupCommand.Builder command) throws IOException {
        return apply(MetadataCommand.newBuilder().setUpdateGroup(command));
    }

    private long topicVersion() {
        return Objects.requireNonNull(image.topic("t")).getVersion();
    }

    private long groupVersion() {
        return Objects.requireNonNull(image.groups().get("t", "g")).getVersion();
    }

    @Test
    void shouldUpdateATopicOnlyAtTheExpectedVersion() throws IOException {
        long created = topicVersion();
        assertThat(update(retain(1).setExpectedVersion(created)).getResult())
                .isEqualTo(MetadataResult.METADATA_RESULT_DONE);
        assertThat(topicVersion()).isGreaterThan(created);

        MetadataReply late = update(retain(2).setExpectedVersion(created));

        assertThat(late.getResult()).isEqualTo(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
        assertThat(late.getTopic()).as("as it is").isEqualTo(image.topic("t"));
        assertThat(late.getTopic().getConfig().getRetainBytes()).isEqualTo(1);
        assertThat(update(retain(2)).getResult())
                .as("without an expected version")
                .isEqualTo(MetadataResult.METADATA_RESULT_DONE);
    }

    @Test
    void shouldUpdateAGroupOnlyAtTheExpectedVersion() throws IOException {
        long created = groupVersion();
        assertThat(update(failures(1).setExpectedVersion(created)).getResult())
                .isEqualTo(MetadataResult.METADATA_RESULT_DONE);
        assertThat(groupVersion()).isGreaterThan(created);

        MetadataReply late = update(failures(2).setExpectedVersion(created));

        assertThat(late.getResult()).isEqualTo(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
        assertThat(late.getGroup()).as("as it is").isEqualTo(image.groups().get("t", "g"));
        assertThat(late.getGroup().getConfig().getFailuresMax()).isEqualTo(1);
    }

    /** A caller waits until all nodes have the version that the reply names; a later one would not come. */
    @Test
    void shouldKeepTheVersionIfAnUpdateChangesNothing() throws IOException {
        update(retain(1));
        update(failures(1));
        MetadataImage before = image;

        assertThat(update(retain(1)).getIndex()).isEqualTo(before.version());
        assertThat(update(failures(1)).getIndex()).isEqualTo(before.version());

        assertThat(image.toRow(0, 0, 0)).isEqualTo(before.toRow(0, 0, 0));
    }

    @Test
    void shouldRaiseTheVersionOfATopicThatGrowsAndNotOfOneThatMoves() throws IOException {
        long before = topicVersion();
        apply(MetadataCommand.newBuilder()
                .setChangeReplicas(ChangeReplicasCommand.newBuilder()
                        .addChanges(ReplicaChange.newBuilder()
                                .setTopicId(
                                        Objects.requireNonNull(image.topic("t")).getTopicId())
                                .addExpectedNodes(1)
                                .addReplicaNodes(2))));
        assertThat(Objects.requireNonNull(image.topic("t")).getAssignments(0).getReplicaNodesList())
                .containsExactly(2);
        assertThat(topicVersion()).isEqualTo(before);

        apply(MetadataCommand.newBuilder()
                .setAddPartitions(AddPartitionsCommand.newBuilder()
                        .setTopic("t")
                        .setExpectedPartitions(1)
                        .addAllAssignments(TopicSplits.plan(Objects.requireNonNull(image.topic("t")), 1))));
        assertThat(topicVersion()).isGreaterThan(before);
    }

    @Test
    void shouldNotTakeANewTopicForADeletedOneWithItsName() throws IOException {
        long deleted = topicVersion();
        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("t")));
        createTopic();

        assertThat(update(retain(1).setExpectedVersion(deleted)).getResult())
                .isEqualTo(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
    }

    /** The node that sent the command may have been behind, or suspended. */
    @Test
    void shouldNotDeleteANewTopicInPlaceOfADeletedOneWithItsName() throws IOException {
        MetadataCommand.Builder delete = MetadataCommand.newBuilder();
        delete.getDeleteTopicBuilder()
                .setName("t")
                .setTopicId(Objects.requireNonNull(image.topic("t")).getTopicId());
        assertThat(apply(delete).getResult()).isEqualTo(MetadataResult.METADATA_RESULT_DONE);
        createTopic();

        assertThat(apply(delete).getResult()).isEqualTo(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
        assertThat(image.topic("t")).isNotNull();
    }
}
