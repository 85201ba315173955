package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.grpc.ConsumerGroupMessages;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.ConsumerGroupServiceGrpc.ConsumerGroupServiceBlockingStub;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.LeaveConsumerGroupRequest;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumer groups on a healthy cluster: what a member may ask for, and what it gets. */
@Tag("both-engines")
class ConsumerGroupsIT extends HealthyCluster {
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    /** For groups whose members are meant to be late; all others have time enough on a slow machine. */
    private static final Map<String, ConsumerGroupConfig> CONFIGS = Map.of(
            "fencing", timeouts(10, 60),
            "keeping", timeouts(30, 2),
            "naming", timeouts(15, 60));

    private static ConsumerGroupConfig timeouts(int session, int rebalance) {
        return ConsumerGroupConfig.builder()
                .sessionTimeout(Duration.ofSeconds(session))
                .rebalanceTimeout(Duration.ofSeconds(rebalance))
                .build();
    }

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of());
    }

    // ---- helpers

    /** A member as 20 lines of another language would have it: by unary calls, at one node after the other. */
    private static final class ThinMember {
        private static int calls;
        final String group;
        final String id;
        final String instance;
        final List<String> topics;
        List<AssignedPartition> assigned = List.of();
        long version;

        ThinMember(String group, String id, String instance, String... topics) {
            this.group = group;
            this.id = id;
            this.instance = instance;
            this.topics = List.of(topics);
        }

        static ConsumerGroupServiceBlockingStub stub() {
            return ConsumerGroupServiceGrpc.newBlockingStub(cluster.channel(1 + Math.floorMod(calls++, 3)))
                    .withDeadlineAfter(120, TimeUnit.SECONDS);
        }

        /** @param owned all that it has not let go of */
        HeartbeatResponse beat(List<AssignedPartition> owned, long waitMs) {
            HeartbeatResponse answer = stub().heartbeat(HeartbeatRequest.newBuilder()
                    .setGroup(group)
                    .setMemberId(id)
                    .setJoin(version == 0)
                    .addAllTopics(topics)
                    .setInstanceId(instance)
                    .addAllOwned(
                            owned.stream().map(AssignedPartition::getOwnership).toList())
                    .setSeenVersion(version)
                    .setWait(Durations.fromMillis(waitMs))
                    .setCreateWith(ConsumerGroupMessages.toProto(CONFIGS.getOrDefault(group, timeouts(30, 60))))
                    .build());
            assigned = answer.getAssignedList();
            version = answer.getVersion();
            return answer;
        }

        HeartbeatResponse beat() {
            return beat(assigned, 500);
        }

        Set<Integer> partitions() {
            return assigned.stream()
                    .map(one -> one.getOwnership().getPartition().getPartition())
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        ItemError commit(AssignedPartition partition, long offset) {
            return commit(partition.getOwnership(), offset);
        }

        ItemError commit(Ownership ownership, long offset) {
            return stub().commitOffsets(CommitOffsetsRequest.newBuilder()
                            .setGroup(group)
                            .setMemberId(id)
                            .addOffsets(OffsetCommit.newBuilder()
                                    .setOwnership(ownership)
                                    .setOffset(offset))
                            .build())
                    .getResults(0)
                    .getError();
        }

        void leave(boolean keepPlace) {
            stub().leaveConsumerGroup(LeaveConsumerGroupRequest.newBuilder()
                    .setGroup(group)
                    .setMemberId(id)
                    .setKeepPlace(keepPlace)
                    .build());
        }
    }

    private static void publish(String topic, int from, int to) {
        try (Producer producer = client.newProducer()) {
            for (int i = from; i < to; i++) {
                byte[] id = Integer.toString(i).getBytes(UTF_8);
                producer.send(ProducerRecord.of(topic, id, id));
            }
            producer.flush();
        }
    }

    /** Polls until so many different records have come. */
    private static List<String> take(GroupConsumer consumer, int count) {
        List<String> values = new ArrayList<>();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (values.size() < count && System.nanoTime() < deadline) {
            for (ReceivedRecord record : consumer.poll(Duration.ofMillis(200))) {
                values.add(new String(record.value(), UTF_8));
            }
        }
        return values;
    }

    private static ConsumerGroupDescription.Partition partition(String group, int partition) {
        return client.consumerGroups().describe(group).partitions().get(partition);
    }

    // ---- what members get

    @Test
    void shouldGiveEachRecordOnceWhileMembersComeAndGo() throws Exception {
        client.topics().create("shared", 6, 3);
        publish("shared", 0, 300);
        List<String> all = new ArrayList<>();
        GroupConsumerSettings settings = GroupConsumerSettings.builder("sharing", "shared")
                .config(timeouts(600, 60))
                .build();

        try (GroupConsumer first = client.newGroupConsumer(settings)) {
            all.addAll(take(first, 300));
            assertThat(first.assignment()).hasSize(6);
            try (GroupConsumer second = client.newGroupConsumer(settings)) {
                TestCluster.await("half for each", PATIENCE, () -> {
                    first.poll(Duration.ZERO);
                    second.poll(Duration.ZERO);
                    return first.assignment().size() == 3 && second.assignment().size() == 3;
                });
                publish("shared", 300, 600);
                List<String> theirs = new ArrayList<>();
                TestCluster.await("all of the second part", PATIENCE, () -> {
                    first.poll(Duration.ofMillis(50)).forEach(record -> theirs.add(new String(record.value(), UTF_8)));
                    second.poll(Duration.ofMillis(50)).forEach(record -> theirs.add(new String(record.value(), UTF_8)));
                    return theirs.size() >= 300;
                });
                all.addAll(theirs);
                second.commit(); // otherwise the other one gets its last records again
            }
            TestCluster.await("all for the one who stays, long before the other's session ends", PATIENCE, () -> {
                first.poll(Duration.ZERO);
                return first.assignment().size() == 6;
            });
            publish("shared", 600, 700);
            all.addAll(take(first, 100));
            first.commit();
        }

        assertThat(all).hasSize(700);
        assertThat(new HashSet<>(all)).hasSize(700);
        for (ConsumerGroupDescription.Partition partition :
                client.consumerGroups().describe("sharing").partitions()) {
            assertThat(partition.lag()).isZero();
            assertThat(partition.member()).isEmpty();
        }
    }

    @Test
    void shouldGoOnWhereItWasCommitted() {
        client.topics().create("resumed", 1, 3);
        publish("resumed", 0, 50);
        GroupConsumerSettings manual = GroupConsumerSettings.builder("resuming", "resumed")
                .commitEvery(Duration.ZERO)
                .build();
        try (GroupConsumer consumer = client.newGroupConsumer(manual)) {
            assertThat(take(consumer, 50)).hasSize(50);
            consumer.commit();
        }
        publish("resumed", 50, 60);
        try (GroupConsumer consumer = client.newGroupConsumer(manual)) {
            assertThat(take(consumer, 10)).hasSize(10).first().isEqualTo("50");
        } // without a commit
        try (GroupConsumer consumer = client.newGroupConsumer(manual)) {
            assertThat(take(consumer, 10)).hasSize(10).first().isEqualTo("50");
        }
    }

    @Test
    void shouldTakePartitionsOnlyFromThoseWhoLetGo() {
        client.topics().create("handed", 4, 3);
        publish("handed", 0, 200);
        ThinMember first = new ThinMember("handing", "first", "", "handed");
        first.beat();
        TestCluster.await("all four", PATIENCE, () -> first.beat().getAssignedCount() == 4);
        List<AssignedPartition> all = first.assigned;
        ThinMember second = new ThinMember("handing", "second", "", "handed");
        second.beat();

        TestCluster.await(
                "first to be told", PATIENCE, () -> first.beat(all, 500).getAssignedCount() == 2);
        assertThat(second.beat().getAssignedCount())
                .as("before first has let go")
                .isZero();
        AssignedPartition lost = all.stream()
                .filter(one -> !first.assigned.contains(one))
                .findFirst()
                .orElseThrow();
        assertThat(first.commit(lost, 7).getReason()).isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED);

        first.beat();
        TestCluster.await("second to own two", PATIENCE, () -> second.beat().getAssignedCount() == 2);
        assertThat(second.partitions()).doesNotContainAnyElementsOf(first.partitions());
        assertThat(first.commit(lost, 9).getReason()).isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_OWNERSHIP_LOST);
        AssignedPartition same = second.assigned.stream()
                .filter(one -> one.getOwnership()
                        .getPartition()
                        .equals(lost.getOwnership().getPartition()))
                .findFirst()
                .orElseThrow();
        assertThat(same.getStart().getOffset())
                .as("committed by the one before")
                .isEqualTo(7);
        assertThat(same.getOwnership().getOwnershipEpoch())
                .isGreaterThan(lost.getOwnership().getOwnershipEpoch());
        first.leave(false);
        second.leave(false);
    }

    @Test
    void shouldFenceAMemberThatIsNotHeardOf() {
        client.topics().create("fenced", 2, 3);
        ThinMember silent = new ThinMember("fencing", "silent", "", "fenced");
        silent.beat();
        TestCluster.await("both", PATIENCE, () -> silent.beat().getAssignedCount() == 2);
        ThinMember other = new ThinMember("fencing", "other", "", "fenced");

        TestCluster.await("the other to own both", PATIENCE, () -> other.beat().getAssignedCount() == 2);

        assertThat(silent.commit(silent.assigned.get(0), 1).getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_OWNERSHIP_LOST);
        assertThatThrownBy(silent::beat)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION))
                .hasMessageContaining("join with a new member id");
        assertThat(List.of(1, 2, 3))
                .as("a node counts it")
                .anyMatch(node -> cluster.metric(node, "holdfast_consumer_expelled") > 0);
        assertThat(List.of(1, 2, 3))
                .as("a node has the other")
                .anyMatch(node -> cluster.metric(node, "holdfast_consumer_members") > 0);
        other.leave(false);
    }

    /** Its heartbeats end with its client, also those to nodes that it has not talked to yet. */
    @Test
    void shouldNotBeAMemberWhoseClientIsClosed() {
        client.topics().create("orphaned", 2, 3);
        HoldfastClient closed = cluster.connect();
        GroupConsumerSettings settings = GroupConsumerSettings.builder("orphans", "orphaned")
                .config(timeouts(10, 60))
                .build();
        GroupConsumer orphan = closed.newGroupConsumer(settings);
        TestCluster.await("both", PATIENCE, () -> {
            orphan.poll(Duration.ZERO);
            return orphan.assignment().size() == 2;
        });

        closed.close();

        try (GroupConsumer heir = client.newGroupConsumer(settings)) {
            TestCluster.await("the other to own both", PATIENCE, () -> {
                heir.poll(Duration.ZERO);
                return heir.assignment().size() == 2;
            });
        }
        assertThatThrownBy(() -> orphan.poll(Duration.ofSeconds(5)))
                .isInstanceOf(HoldfastException.class)
                .hasMessageContaining("closed");
        orphan.close();
    }

    @Test
    void shouldFenceAMemberThatDoesNotLetGo() {
        client.topics().create("kept", 2, 3);
        ThinMember greedy = new ThinMember("keeping", "greedy", "", "kept");
        greedy.beat();
        TestCluster.await("both", PATIENCE, () -> greedy.beat().getAssignedCount() == 2);
        List<AssignedPartition> all = greedy.assigned;
        ThinMember other = new ThinMember("keeping", "other", "", "kept");

        TestCluster.await("the other to own both", PATIENCE, () -> {
            try {
                greedy.beat(all, 0);
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessageContaining("is not a member");
            }
            return other.beat().getAssignedCount() == 2;
        });
        other.leave(false);
    }

    @Test
    void shouldKeepThePlaceOfAMemberWithANameOfItsOwn() {
        client.topics().create("named", 4, 3);
        ThinMember staying = new ThinMember("naming", "staying", "", "named");
        ThinMember before = new ThinMember("naming", "before", "worker-1", "named");
        TestCluster.await("two for each", PATIENCE, () -> {
            staying.beat();
            before.beat();
            return staying.assigned.size() == 2 && before.assigned.size() == 2;
        });
        Set<Integer> place = before.partitions();
        Set<Integer> others = staying.partitions();
        ThinMember impostor = new ThinMember("naming", "impostor", "worker-1", "named");
        assertThatThrownBy(impostor::beat).hasMessageContaining("is in use");

        before.leave(true);
        staying.beat();
        assertThat(staying.partitions()).as("while the other is away").isEqualTo(others);
        ThinMember after = new ThinMember("naming", "after", "worker-1", "named");
        TestCluster.await("the old place", PATIENCE, () -> after.beat().getAssignedCount() == 2);
        assertThat(after.partitions()).isEqualTo(place);
        staying.beat();
        assertThat(staying.partitions()).isEqualTo(others);

        after.leave(true);
        TestCluster.await(
                "the place of one who does not come back",
                PATIENCE,
                () -> staying.beat().getAssignedCount() == 4);
        staying.leave(false);
    }

    @Test
    void shouldFindTopicsByPrefixAndStartLaterOnesAtTheirBeginning() {
        client.topics().create("log.early", 1, 3);
        publish("log.early", 0, 10);
        GroupConsumerSettings latest = GroupConsumerSettings.builder("prefixed", "log.*")
                .config(ConsumerGroupConfig.builder().start(Position.latest()).build())
                .build();
        try (GroupConsumer consumer = client.newGroupConsumer(latest)) {
            TestCluster.await("the early topic", PATIENCE, () -> {
                assertThat(consumer.poll(Duration.ZERO)).isEmpty();
                return !consumer.assignment().isEmpty();
            });
            client.topics().create("log.late", 2, 3);
            publish("log.late", 100, 110);
            publish("log.early", 10, 15);

            List<String> values = take(consumer, 15);
            assertThat(values).hasSize(15).contains("10", "14", "100", "109").doesNotContain("0", "9");

            client.topics().delete("log.late");
            TestCluster.await("the topic to be gone", PATIENCE, () -> {
                consumer.poll(Duration.ZERO);
                return consumer.assignment().size() == 1;
            });
            publish("log.early", 15, 16);
            assertThat(take(consumer, 1)).containsExactly("15");
        }
    }

    // ---- what operators get

    @Test
    void shouldSeekWhileMembersAreAtWork() {
        client.topics().create("sought", 2, 3);
        publish("sought", 0, 40);
        try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("seeking", "sought"))) {
            assertThat(take(consumer, 40)).hasSize(40);
            consumer.commit();
            SeekTarget beginning = new SeekTarget("sought", null, Position.earliest(), "");
            long end = partition("seeking", 0).end();

            assertThat(client.consumerGroups().planSeek("seeking", List.of(beginning)))
                    .first()
                    .satisfies(planned -> {
                        assertThat(planned.from()).isEqualTo(end);
                        assertThat(planned.to()).isZero();
                    });
            assertThat(consumer.poll(Duration.ofMillis(300))).isEmpty();
            assertThat(partition("seeking", 0).committed()).isEqualTo(end);

            client.consumerGroups().seek("seeking", List.of(beginning));
            assertThat(take(consumer, 40)).hasSize(40);
            consumer.commit();
        }
        assertThat(partition("seeking", 0).lag()).isZero();
    }

    @Test
    void shouldSayHowFarBehindAGroupIs() throws Exception {
        client.topics().create("late", 1, 3);
        client.consumerGroups().create("lagging", timeouts(30, 60));
        ThinMember member = new ThinMember("lagging", "m", "", "late");
        TestCluster.await("the partition", PATIENCE, () -> member.beat().getAssignedCount() == 1);
        publish("late", 0, 10);
        Thread.sleep(300);

        ConsumerGroupDescription.Partition behind = partition("lagging", 0);
        assertThat(behind.lag()).isEqualTo(10);
        assertThat(behind.lagTime().toMillis()).isGreaterThanOrEqualTo(300L);
        assertThat(behind.producedPerSecond()).isPositive();
        assertThat(behind.committed() != null).isFalse();
        assertThat(behind.drain() != null).as("at a rate of nothing").isFalse();
        assertThat(behind.member()).isEqualTo("m");

        member.commit(member.assigned.get(0), 4);
        behind = partition("lagging", 0);
        assertThat(behind.lag()).isEqualTo(6);
        assertThat(behind.committed()).isEqualTo(4);
        member.beat();
        member.commit(member.assigned.get(0), 10);
        member.commit(member.assigned.get(0), 7); // was overtaken
        assertThat(partition("lagging", 0).lag()).isZero();
        assertThat(partition("lagging", 0).lagTime() != null).isFalse();
        member.leave(false);
    }

    @Test
    void shouldListAndDeleteGroupsThatNobodyIsIn() {
        client.topics().create("ended", 1, 3);
        ThinMember member = new ThinMember("ending", "m", "", "ended");
        member.beat();
        assertThat(client.consumerGroups().list().stream().map(ConsumerGroup::name))
                .contains("ending");
        assertThatThrownBy(() -> client.consumerGroups().delete("ending"))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.GROUP_NOT_EMPTY));

        member.leave(false);
        client.consumerGroups().delete("ending");

        assertThat(client.consumerGroups().list().stream().map(ConsumerGroup::name))
                .doesNotContain("ending");
        assertThatThrownBy(() -> client.consumerGroups().describe("ending"))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.GROUP_NOT_FOUND));
    }

    @Test
    void shouldRefuseWhatMakesNoSense() {
        client.topics().create("sensible", 1, 3);
        HeartbeatRequest good = HeartbeatRequest.newBuilder()
                .setGroup("nonsense")
                .setMemberId("m")
                .setJoin(true)
                .addTopics("sensible")
                .setCreateWith(io.holdfast.v1.ConsumerGroupConfig.getDefaultInstance())
                .build();
        ConsumerGroupServiceBlockingStub stub = ThinMember.stub();

        assertThatThrownBy(() -> stub.heartbeat(
                        good.toBuilder().setGroup("g".repeat(40_000)).build()))
                .hasMessageContaining("use a consumer group name");
        assertThatThrownBy(() -> stub.heartbeat(good.toBuilder().setMemberId("").build()))
                .hasMessageContaining("member id");
        assertThatThrownBy(() -> stub.heartbeat(good.toBuilder().clearTopics().build()))
                .hasMessageContaining("subscribe to 1 to");
        assertThatThrownBy(() -> stub.heartbeat(
                        good.toBuilder().clearTopics().addTopics("no*pe*").build()))
                .hasMessageContaining("by prefix");
        assertThatThrownBy(() -> stub.heartbeat(
                        good.toBuilder().clearTopics().addTopics("nowhere").build()))
                .hasMessageContaining("create topic 'nowhere' first");
        assertThatThrownBy(() -> stub.heartbeat(
                        good.toBuilder().setWait(Durations.fromSeconds(60)).build()))
                .hasMessageContaining("choose wait between");
        assertThatThrownBy(() -> stub.heartbeat(good.toBuilder().setJoin(false).build()))
                .hasMessageContaining("it does not exist");
        assertThatThrownBy(
                        () -> stub.heartbeat(good.toBuilder().clearCreateWith().build()))
                .hasMessageContaining("it does not exist");
        assertThatThrownBy(() -> client.consumerGroups()
                        .create(
                                "nonsense",
                                ConsumerGroupConfig.builder()
                                        .start(Position.offset(3))
                                        .build()))
                .hasMessageContaining("use a seek for it");
        assertThatThrownBy(() -> client.topics().create("__holdfast-mine", 1, 3))
                .hasMessageContaining("system topic");
        assertThatThrownBy(() -> client.topics().delete("__consumer-groups")).hasMessageContaining("system topic");
        assertThatThrownBy(() -> client.queueGroups()
                        .create(
                                "__consumer-groups",
                                "g",
                                QueueGroupConfig.builder().build()))
                .hasMessageContaining("system topic");
        try (Producer producer = client.newProducer()) {
            assertThat(producer.send(ProducerRecord.of("__consumer-groups", 0, null, new byte[1])))
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withMessageContaining("system topic");
        }
        assertThat(client.topics().list()).noneMatch(topic -> topic.name().startsWith("__"));
        Ownership nobodys = Ownership.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic("sensible"))
                .build();
        client.consumerGroups().create("nonsense", timeouts(30, 60));
        assertThatThrownBy(() -> ThinMember.stub()
                        .seekConsumerGroup(SeekConsumerGroupRequest.newBuilder()
                                .setName("nonsense")
                                .addTargets(
                                        io.holdfast.v1.SeekTarget.newBuilder().setTopic("sensible"))
                                .build()))
                .hasMessageContaining("set the new position");
        assertThat(new ThinMember("nonsense", "m", "", "sensible")
                        .commit(nobodys, 1)
                        .getReason())
                .isEqualTo(io.holdfast.v1.ErrorReason.ERROR_REASON_OWNERSHIP_LOST);
    }
}
