package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.health.v1.HealthGrpc;
import io.holdfast.node.request.Need;
import io.holdfast.v1.Action;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.CopyGapsRequest;
import io.holdfast.v1.CreateSnapshotRequest;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeadLetterServiceGrpc;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.ListDeadLettersRequest;
import io.holdfast.v1.ListQueueGroupsRequest;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PurgeDeadLettersRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.RedrivePlannedDeadLettersRequest;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.SeekTarget;
import io.holdfast.v1.SnapshotServiceGrpc;
import io.holdfast.v1.StreamServiceGrpc;
import io.holdfast.v1.TopicEntry;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateTopicRequest;
import org.junit.jupiter.api.Test;

class AccessTableTest {
    private final AccessTable table = new AccessTable(topic -> false);

    @Test
    void shouldRefuseToServeACallThatIsNotInTheTable() {
        assertThatThrownBy(() -> table.rule(HealthGrpc.getCheckMethod())).hasMessageContaining("Health/Check");
    }

    @Test
    void shouldAskForTopicsAndGroups() {
        PollRequest poll =
                PollRequest.newBuilder().setTopic("jobs").setGroup("mail").build();
        assertThat(table.rule(QueueServiceGrpc.getPollMethod()).needs(poll))
                .containsExactly(Need.topic(Action.ACTION_CONSUME, "jobs"), Need.group(Action.ACTION_CONSUME, "mail"));
        HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                .setGroup("audit")
                .addTopics("orders")
                .addTopics("log.*")
                .build();
        assertThat(table.rule(ConsumerGroupServiceGrpc.getHeartbeatMethod()).needs(heartbeat))
                .containsExactly(
                        Need.group(Action.ACTION_CONSUME, "audit"),
                        Need.topic(Action.ACTION_CONSUME, "orders"),
                        Need.topic(Action.ACTION_CONSUME, "log.*"));
    }

    @Test
    void shouldAskForTheDeadLetterTopicOfTheGroup() {
        String letters = "shop.eu.mail.dlq1";
        assertThat(table.rule(DeadLetterServiceGrpc.getListDeadLettersMethod())
                        .needs(ListDeadLettersRequest.newBuilder()
                                .setTopic("shop")
                                .setName("eu.mail")
                                .build()))
                .containsExactly(Need.topic(Action.ACTION_CONSUME, letters));
        assertThat(table.rule(DeadLetterServiceGrpc.getRedrivePlannedDeadLettersMethod())
                        .needs(RedrivePlannedDeadLettersRequest.newBuilder()
                                .setTopic("shop")
                                .setName("eu.mail")
                                .build()))
                .containsExactly(
                        Need.group(Action.ACTION_ALTER, "eu.mail"),
                        Need.topic(Action.ACTION_CONSUME, "shop"),
                        Need.topic(Action.ACTION_CONSUME, letters));
        assertThat(table.rule(DeadLetterServiceGrpc.getPurgeDeadLettersMethod())
                        .needs(PurgeDeadLettersRequest.newBuilder()
                                .setTopic("shop")
                                .setName("eu.mail")
                                .build()))
                .containsExactly(Need.topic(Action.ACTION_DELETE, letters));
    }

    @Test
    void shouldAskForTheNameThatATopicTakesInAProject() {
        String later = "shop.orders_-FE2";
        TopicEntry entry =
                TopicEntry.newBuilder().setProject("shop").setId("orders").build();
        CreateTopicRequest create =
                CreateTopicRequest.newBuilder().setName(later).setEntry(entry).build();
        UpdateTopicRequest update =
                UpdateTopicRequest.newBuilder().setName(later).setEntry(entry).build();

        assertThat(table.rule(TopicServiceGrpc.getCreateTopicMethod()).needs(create))
                .containsExactly(
                        Need.topic(Action.ACTION_CREATE, later), Need.topic(Action.ACTION_CREATE, "shop.orders"));
        assertThat(table.rule(TopicServiceGrpc.getUpdateTopicMethod()).needs(update))
                .containsExactly(
                        Need.topic(Action.ACTION_ALTER, later), Need.topic(Action.ACTION_ALTER, "shop.orders"));
        assertThat(table.rule(TopicServiceGrpc.getUpdateTopicMethod())
                        .needs(update.toBuilder().clearEntry().build()))
                .containsExactly(Need.topic(Action.ACTION_ALTER, later));
    }

    /** It would get what clients of Pub/Sub publish to the first generation. */
    @Test
    void shouldAskForTheFirstGenerationOfAName() {
        String later = "orders_-FE2";
        CreateTopicRequest create = CreateTopicRequest.newBuilder()
                .setName(later)
                .setEntry(TopicEntry.newBuilder().setProject("holdfast").setId(later))
                .build();

        assertThat(table.rule(TopicServiceGrpc.getCreateTopicMethod()).needs(create))
                .contains(Need.topic(Action.ACTION_CREATE, "orders"));
    }

    @Test
    void shouldAskForNoMoreToNameASnapshotInTheProjectOfItsGroup() {
        CreateSnapshotRequest create = CreateSnapshotRequest.newBuilder()
                .setName("v1@shop")
                .setTopic("bank.rates")
                .setGroup("shop.mail")
                .build();

        assertThat(table.rule(SnapshotServiceGrpc.getCreateSnapshotMethod()).needs(create))
                .containsExactly(
                        Need.group(Action.ACTION_ALTER, "shop.mail"), Need.topic(Action.ACTION_CONSUME, "bank.rates"));
    }

    /** Otherwise the answer would say whether a hidden topic exists, and a new group could let a topic delete records that nobody has read. */
    @Test
    void shouldAskForTopicsThatARequestNames() {
        ListQueueGroupsRequest list =
                ListQueueGroupsRequest.newBuilder().setTopic("jobs").build();
        assertThat(table.rule(QueueGroupServiceGrpc.getListQueueGroupsMethod()).needs(list))
                .containsExactly(Need.topic(Action.ACTION_DESCRIBE, "jobs"));
        SeekConsumerGroupRequest seek = SeekConsumerGroupRequest.newBuilder()
                .setName("audit")
                .addTargets(SeekTarget.newBuilder().setTopic("jobs"))
                .build();
        assertThat(table.rule(ConsumerGroupServiceGrpc.getSeekConsumerGroupMethod())
                        .needs(seek))
                .containsExactly(Need.group(Action.ACTION_ALTER, "audit"), Need.topic(Action.ACTION_CONSUME, "jobs"));
    }

    @Test
    void shouldAskForTheSameToRestoreGapsAsToDeleteRecords() {
        assertThat(table.rule(StreamServiceGrpc.getCopyGapsMethod())
                        .needs(CopyGapsRequest.newBuilder().setTopic("stock").build()))
                .containsExactly(Need.topic(Action.ACTION_DELETE, "stock"));
    }
}
