package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.DeleteConsumerGroupRequest;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.LeaveConsumerGroupRequest;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.PurgeQueueGroupRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.SeekToSnapshotRequest;
import io.holdfast.v1.SnapshotServiceGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls that would make a group skip records: with a position outside of the log, or by a user who may not read the topic. */
class GroupRefusalsIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";

    private static final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        client.topics()
                .create(
                        "payroll",
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(1)
                                .settled(SettledRetention.INTEREST)
                                .build());
        client.topics().create("own", 1, 1);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 17; i++) {
                producer.send(ProducerRecord.of("own", null, new byte[1]));
            }
        }
        client.security().createUser("root", PASSWORD, List.of("administrator"));
        client.security().createUser("eve", PASSWORD, List.of());
        client.security().grant(List.of(new Permission("eve", Action.CONSUME, Permission.ResourceType.TOPIC, "own")));
        for (Action action : List.of(Action.CONSUME, Action.ALTER, Action.DELETE)) {
            client.security().grant(List.of(new Permission("eve", action, Permission.ResourceType.GROUP, "*")));
        }
    }

    @AfterAll
    static void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private static ManagedChannel connect(String user) throws IOException {
        Metadata login = new Metadata();
        login.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8)));
        ManagedChannel channel = Grpc.newChannelBuilder(
                        cluster.address(1),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(
                                        cluster.certificates().resolve("ca.crt").toFile())
                                .build())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
                .build();
        channels.add(channel);
        return channel;
    }

    private static Ownership join(String group, String topic) throws IOException {
        return ConsumerGroupServiceGrpc.newBlockingStub(connect("root"))
                .heartbeat(joining(group, topic))
                .getAssigned(0)
                .getOwnership();
    }

    private static HeartbeatRequest joining(String group, String topic) {
        return HeartbeatRequest.newBuilder()
                .setGroup(group)
                .setMemberId("m")
                .setJoin(true)
                .addTopics(topic)
                .setWait(Durations.fromSeconds(5))
                .setCreateWith(
                        io.holdfast.v1.ConsumerGroupConfig.newBuilder().setSessionTimeout(Durations.fromMinutes(10)))
                .build();
    }

    private static CommitOffsetsRequest commit(String group, Ownership owned, long offset) {
        return CommitOffsetsRequest.newBuilder()
                .setGroup(group)
                .setMemberId("m")
                .addOffsets(OffsetCommit.newBuilder().setOwnership(owned).setOffset(offset))
                .build();
    }

    private static void assertRefused(ErrorReason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void shouldRefusePositionsOutsideOfTheLog() throws IOException {
        Ownership owned = join("far", "own");
        client.topics().trim(TopicPartition.of("own", 0), 2);
        var groups = ConsumerGroupServiceGrpc.newBlockingStub(connect("root"));

        for (long offset : List.of(1L, 18L)) {
            assertRefused(
                    ErrorReason.OFFSET_OUT_OF_RANGE,
                    () -> client.consumerGroups()
                            .seek("far", List.of(new SeekTarget("own", null, Position.offset(offset), ""))));
        }
        assertRefused(
                ErrorReason.OFFSET_OUT_OF_RANGE,
                () -> client.queueGroups()
                        .create(
                                "own",
                                "far",
                                QueueGroupConfig.builder()
                                        .start(Position.offset(18))
                                        .build()));
        assertThat(groups.commitOffsets(commit("far", owned, 18))
                        .getResults(0)
                        .getError()
                        .getMessage())
                .contains("at most 17");
        assertThat(client.consumerGroups().describe("far").partitions().get(0).committed())
                .isNull();
        assertThat(groups.commitOffsets(commit("far", owned, 17)).getResults(0).hasError())
                .isFalse();
    }

    @Test
    void shouldLetOnlyReadersOfATopicMakeItsRecordsGo() throws IOException {
        Ownership.Builder owned = join("workers", "payroll").toBuilder();
        owned.getPartitionBuilder().setTopic("own"); // the id still names the other topic
        client.queueGroups()
                .create("payroll", "workers", QueueGroupConfig.builder().build());
        ManagedChannel channel = connect("eve");
        var eve = ConsumerGroupServiceGrpc.newBlockingStub(channel);
        var queues = QueueGroupServiceGrpc.newBlockingStub(channel);
        List<ThrowingCallable> withoutName = List.of(
                () -> eve.commitOffsets(commit("workers", owned.build(), 0)),
                () -> eve.heartbeat(joining("workers", "own")),
                () -> eve.leaveConsumerGroup(LeaveConsumerGroupRequest.newBuilder()
                        .setGroup("workers")
                        .setMemberId("m")
                        .build()),
                () -> eve.deleteConsumerGroup(DeleteConsumerGroupRequest.newBuilder()
                        .setName("workers")
                        .build()));
        withoutName.forEach(call -> assertThatThrownBy(call)
                .hasMessageContaining("PERMISSION_DENIED")
                .hasMessageContaining("permission to consume")
                .hasMessageNotContaining("payroll"));

        List<ThrowingCallable> calls = List.of(
                () -> queues.seekQueueGroup(SeekQueueGroupRequest.newBuilder()
                        .setTopic("payroll")
                        .setName("workers")
                        .build()),
                () -> queues.purgeQueueGroup(PurgeQueueGroupRequest.newBuilder()
                        .setTopic("payroll")
                        .setName("workers")
                        .build()),
                () -> queues.deleteQueueGroup(DeleteQueueGroupRequest.newBuilder()
                        .setTopic("payroll")
                        .setName("workers")
                        .build()));

        calls.forEach(call -> assertThatThrownBy(call).hasMessageContaining("may not consume topic 'payroll'"));
    }

    @Test
    void shouldLetOnlyReadersOfATopicUseItsSnapshots() throws IOException {
        client.queueGroups()
                .create("payroll", "audit", QueueGroupConfig.builder().build());
        client.queueGroups().create("own", "audit", QueueGroupConfig.builder().build());
        client.snapshots().create("secret", "payroll", "audit");
        try (HoldfastClient eve = cluster.connect(cluster.certificates(), Credentials.password("eve", PASSWORD))) {
            eve.snapshots().create("mine", "own", "audit");
            List<ThrowingCallable> calls = List.of(
                    () -> eve.snapshots().create("stolen", "payroll", "audit"),
                    () -> eve.snapshots().get("secret"),
                    () -> eve.snapshots().describe("secret"),
                    () -> eve.snapshots().setLabels("secret", Map.of()),
                    () -> eve.snapshots().delete("secret"),
                    () -> eve.snapshots()
                            .createGroup(
                                    "mine", "new", QueueGroupConfig.builder().build()),
                    () -> eve.backups().restoreSnapshot("old", "own", "audit", SnapshotConfig.DEFAULT, List.of()));

            calls.forEach(call -> assertRefused(ErrorReason.PERMISSION_DENIED, call));
            assertThat(eve.snapshots().list()).map(GroupSnapshot::name).containsExactly("mine");
        }
        var snapshots = SnapshotServiceGrpc.newBlockingStub(connect("eve"));
        SeekToSnapshotRequest.Builder seek =
                SeekToSnapshotRequest.newBuilder().setGroup("audit").setSnapshot("secret");
        assertThatThrownBy(
                        () -> snapshots.seekToSnapshot(seek.setTopic("payroll").build()))
                .hasMessageContaining("may not consume topic 'payroll'");
        assertThatThrownBy(() -> snapshots.seekToSnapshot(seek.setTopic("own").build()))
                .hasMessageContaining("belongs to another topic");
    }
}
