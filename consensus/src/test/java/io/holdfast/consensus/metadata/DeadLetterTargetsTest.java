package io.holdfast.consensus.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.TopicEntry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadLetterTargetsTest {
    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    @Test
    void shouldSendNoLettersToADeletedTopicThatStaysForItsGroups() throws IOException {
        for (String topic : List.of("orders", "failed")) {
            apply(MetadataCommand.newBuilder()
                    .setCreateTopic(CreateTopicCommand.newBuilder().setName(topic)));
        }
        QueueConfig chosen =
                QueueConfig.newBuilder().setDeadLetterTopic("failed").build();
        createGroup("failed", "audit", QueueConfig.getDefaultInstance());
        GroupRow billing = createGroup("orders", "billing", chosen).getGroup();
        assertThat(DeadLetterTargets.chosen(image, billing)).isNotNull();

        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(
                        DeleteTopicCommand.newBuilder().setName("failed").setKeepForGroups(true)));

        assertThat(DeadLetterTargets.chosen(image, billing)).isNull();
        assertThat(createGroup("orders", "mail", chosen).getMessage()).contains("'failed' was deleted");
    }

    @Test
    void shouldFollowATopicThatWasCreatedAgainUnlessTheLettersWouldCircle() throws IOException {
        createInProject("shop.orders", "orders");
        createInProject("shop.failed", "failed");
        createGroup("shop.failed", "audit", QueueConfig.getDefaultInstance());
        GroupRow group = createGroup("shop.orders", "shop.mail", lettersTo("shop.failed"))
                .getGroup();
        GroupRow subscription = group.toBuilder()
                .setEntry(SubscriptionEntry.getDefaultInstance())
                .build();
        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(
                        DeleteTopicCommand.newBuilder().setName("shop.failed").setKeepForGroups(true)));
        assertThat(DeadLetterTargets.isAwaited(image, subscription)).isTrue();
        assertThat(DeadLetterTargets.isAwaited(image, group)).isFalse();

        createInProject("shop.failed_-FE2", "failed");
        assertThat(DeadLetterTargets.chosen(image, subscription).getName()).isEqualTo("shop.failed_-FE2");
        assertThat(DeadLetterTargets.chosen(image, group)).isNull();

        createGroup("shop.failed_-FE2", "back", lettersTo("shop.orders"));
        assertThat(DeadLetterTargets.isAwaited(image, subscription)).isTrue();
    }

    private static QueueConfig lettersTo(String topic) {
        return QueueConfig.newBuilder().setDeadLetterTopic(topic).build();
    }

    private void createInProject(String name, String id) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.newBuilder()
                        .setName(name)
                        .setEntry(TopicEntry.newBuilder().setProject("shop").setId(id))));
    }

    private MetadataReply createGroup(String topic, String name, QueueConfig config) throws IOException {
        return apply(MetadataCommand.newBuilder()
                .setCreateGroup(CreateGroupCommand.newBuilder()
                        .setTopic(topic)
                        .setName(name)
                        .setConfig(config)));
    }

    private MetadataReply apply(MetadataCommand.Builder command) throws IOException {
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        image = MetadataCommands.apply(image, ++index, 0, command.build(), reply);
        return reply.build();
    }
}
