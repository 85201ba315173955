package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.Position;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's own admin client. What it changes, Holdfast's client sees, and the other way round. */
class KafkaAdminIT extends KafkaCluster {
    private static Admin admin;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
        admin = Admin.create(settings(Map.of()));
    }

    @AfterAll
    static void closeAdmin() {
        admin.close();
    }

    private static void alter(String topic, AlterConfigOp.OpType type, String name, String value) throws Exception {
        Collection<AlterConfigOp> changes = List.of(new AlterConfigOp(new ConfigEntry(name, value), type));
        admin.incrementalAlterConfigs(Map.of(topic(topic), changes)).all().get();
    }

    /** The admin client asks any node, and gives up if that one does not know a topic yet. */
    private static void refreshMetadata() {
        for (int node = 1; node <= 3; node++) {
            TopicServiceGrpc.newBlockingStub(cluster.channel(node))
                    .listTopics(
                            ListTopicsRequest.newBuilder().setLinearizable(true).build());
        }
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static String config(String topic, String name) throws Exception {
        return admin.describeConfigs(List.of(topic(topic)))
                .all()
                .get()
                .get(topic(topic))
                .get(name)
                .value();
    }

    /** The client joins the lists of all nodes. Leaders can change between their answers. */
    @Test
    void shouldListEachTransactionalIdOnce() throws Exception {
        List<String> ids = List.of("copier-1", "copier-2", "copier-3");
        admin.fenceProducers(ids).all().get();

        TestCluster.await(
                "a list with each id once",
                TestCluster.PATIENCE,
                () -> admin.listTransactions().all().toCompletionStage().toCompletableFuture().join().stream()
                        .map(TransactionListing::transactionalId)
                        .sorted()
                        .toList()
                        .equals(ids));
    }

    @Test
    void shouldDescribeTheCluster() throws Exception {
        var found = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
        assertThat(found.nodes().get()).hasSize(3);
        assertThat(found.clusterId().get()).isNotEmpty();
        assertThat(found.authorizedOperations().get()).isNotEmpty();
        client.topics().create("measured", 2, 3);
        send("measured", 100);
        TestCluster.await(
                "all replicas to be in sync",
                TestCluster.PATIENCE,
                () -> Futures.getUnchecked(
                                admin.describeTopics(List.of("measured")).allTopicNames())
                        .get("measured")
                        .partitions()
                        .stream()
                        .map(partition -> partition.isr().size())
                        .toList()
                        .equals(List.of(3, 3)));
        assertThat(admin.describeLogDirs(List.of(1, 2, 3))
                        .allDescriptions()
                        .get()
                        .values())
                .hasSize(3)
                .allSatisfy(folders -> assertThat(folders.values())
                        .singleElement()
                        .satisfies(folder -> assertThat(folder.replicaInfos())
                                .containsKeys(new TopicPartition("measured", 0), new TopicPartition("measured", 1))));
    }

    @Test
    void shouldDescribeTopicsInPages() throws Exception {
        client.topics().create("paged-a", 3, 3);
        client.topics().create("paged-b", 1, 3);
        client.topics().create("paged-c", 2, 3);
        refreshMetadata();
        var found = admin.describeTopics(
                        List.of("paged-c", "paged-a", "paged-absent", "paged-b"),
                        new DescribeTopicsOptions().partitionSizeLimitPerResponse(2))
                .topicNameValues();
        assertThat(found.get("paged-a").get().partitions())
                .extracting(TopicPartitionInfo::partition)
                .containsExactly(0, 1, 2);
        assertThat(found.get("paged-b").get().partitions()).hasSize(1);
        assertThat(found.get("paged-c").get().partitions())
                .hasSize(2)
                .as("only DescribeTopicPartitions has this field")
                .allSatisfy(partition -> assertThat(partition.elr()).isEmpty());
        assertThatThrownBy(found.get("paged-absent")::get).hasCauseInstanceOf(UnknownTopicOrPartitionException.class);

        assertThat(admin.listConfigResources().all().get())
                .contains(topic("paged-a"), new ConfigResource(ConfigResource.Type.BROKER, "3"))
                .noneMatch(one -> TopicRole.ofName(one.name()) == TopicRole.SHARD);
        assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
    }

    @Test
    void shouldChangeSettingsThatTopicsHave() throws Exception {
        client.topics().create("settled", 1, 3);
        alter("settled", AlterConfigOp.OpType.SET, "retention.ms", "3600000");
        assertThat(client.topics().get("settled").config().retainFor()).isEqualTo(Duration.ofHours(1));
        client.topics().update("settled", config -> config.retainBytes(5_000_000));
        assertThat(config("settled", "retention.bytes")).isEqualTo("5000000");
        alter("settled", AlterConfigOp.OpType.DELETE, "retention.ms", null);
        TopicConfig left = client.topics().get("settled").config();
        assertThat(left.retainFor()).isNull();
        assertThat(left.retainBytes()).isEqualTo(5_000_000);
        assertThatThrownBy(() -> alter("settled", AlterConfigOp.OpType.SET, "segment.bytes", "small"))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("segment.bytes");
        assertThatThrownBy(() -> alter("nowhere", AlterConfigOp.OpType.SET, "retention.ms", "1000"))
                .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        assertThat(config("settled", "min.insync.replicas")).isEqualTo("2");
    }

    @Test
    void shouldSayThatTheReplicationFactorIsInvalidIfNodesAreMissing() {
        List<NewTopic> topics = List.of(new NewTopic("wide", 1, (short) 5));
        assertThatThrownBy(() -> admin.createTopics(topics).all().get())
                .hasCauseInstanceOf(InvalidReplicationFactorException.class)
                .hasMessageContaining("at most 3 replicas");
    }

    /** Debezium and other programs for Kafka name topics of their own like this. */
    @Test
    void shouldCreateTopicsThatBeginWithTwoUnderscores() throws Exception {
        send("__heartbeat.orders", 3);
        assertThat(admin.listTopics().names().get()).contains("__heartbeat.orders");
        assertThat(offset(new TopicPartition("__heartbeat.orders", 0), OffsetSpec.latest())
                        .offset())
                .isEqualTo(3);
        assertThat(client.topics().list()).anyMatch(topic -> topic.name().equals("__heartbeat.orders"));
    }

    /** Otherwise, a client with a misspelled name would wait for the topic. */
    @Test
    void shouldSayThatANameIsInvalidAlsoIfNothingIsToBeCreated() {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("allow.auto.create.topics", "false"))) {
            assertThatThrownBy(() -> consumer.partitionsFor("two words")).isInstanceOf(InvalidTopicException.class);
        }
    }

    /** Kafka's instructions for share groups begin with this setting. */
    @Test
    void shouldAcceptTheStartOfShareGroupsThatTheyHave() throws Exception {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "sharers");
        admin.incrementalAlterConfigs(Map.of(group, startingAt("earliest")))
                .all()
                .get();
        assertThat(admin.describeConfigs(List.of(group))
                        .all()
                        .get()
                        .get(group)
                        .get("share.auto.offset.reset")
                        .value())
                .isEqualTo("earliest");
        assertThatThrownBy(() -> admin.incrementalAlterConfigs(Map.of(group, startingAt("latest")))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("holdfast queue create");
    }

    private static Collection<AlterConfigOp> startingAt(String position) {
        return List.of(
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", position), AlterConfigOp.OpType.SET));
    }

    @Test
    void shouldAddPartitionsAndDeleteRecords() throws Exception {
        client.topics().create("grown", 1, 3);
        send("grown", 10);
        admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(3)))
                .all()
                .get();
        assertThat(client.topics().get("grown").config().partitions()).isEqualTo(3);
        assertThatThrownBy(() -> admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(2)))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidPartitionsException.class);

        TopicPartition first = new TopicPartition("grown", 0);
        assertThat(admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(4)))
                        .lowWatermarks()
                        .get(first)
                        .get()
                        .lowWatermark())
                .isEqualTo(4);
        assertThat(client.topics().offsets("grown", Position.earliest()).get(0)).isEqualTo(4);
        assertThatThrownBy(() -> admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(11)))
                        .all()
                        .get())
                .hasCauseInstanceOf(OffsetOutOfRangeException.class);
        assertThat(offset(first, OffsetSpec.earliest()).offset()).isEqualTo(4);
        assertThat(offset(first, OffsetSpec.latest()).offset()).isEqualTo(10);
        admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(-1)))
                .all()
                .get();
        assertThat(offset(first, OffsetSpec.earliest()).offset()).isEqualTo(10);
    }

    private static ListOffsetsResultInfo offset(TopicPartition partition, OffsetSpec at) throws Exception {
        return admin.listOffsets(Map.of(partition, at))
                .partitionResult(partition)
                .get();
    }

    /** Records that MirrorMaker has copied are older than their appends, and their times need not be in order. */
    @Test
    void shouldFindRecordsByTheTimesThatProducersGave() throws Exception {
        client.topics().create("dated", 1, 3);
        refreshMetadata();
        TopicPartition partition = new TopicPartition("dated", 0);
        assertThat(offset(partition, OffsetSpec.maxTimestamp()).offset()).isEqualTo(-1);
        try (KafkaProducer<String, String> producer =
                producer(Map.of("compression.type", "lz4", "linger.ms", 60_000))) {
            for (long[] batch : new long[][] {{100, 300}, {200, 900, 400}, {900, 500}}) {
                for (long time : batch) {
                    producer.send(new ProducerRecord<>("dated", 0, time, "key", "value"));
                }
                producer.flush();
            }
        }
        assertThat(find(partition, OffsetSpec.forTimestamp(0))).containsExactly(0L, 100L);
        assertThat(find(partition, OffsetSpec.forTimestamp(101))).containsExactly(1L, 300L);
        assertThat(find(partition, OffsetSpec.forTimestamp(301))).containsExactly(3L, 900L);
        assertThat(find(partition, OffsetSpec.forTimestamp(901))).containsExactly(-1L, -1L);
        assertThat(find(partition, OffsetSpec.forTimestamp(Long.MAX_VALUE))).containsExactly(-1L, -1L);
        assertThat(find(partition, OffsetSpec.maxTimestamp())).containsExactly(3L, 900L);

        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(4)))
                .all()
                .get();

        assertThat(find(partition, OffsetSpec.forTimestamp(301))).containsExactly(4L, 400L);
        assertThat(find(partition, OffsetSpec.maxTimestamp())).containsExactly(5L, 900L);
    }

    @Test
    void shouldFindARecordWhoseProducersClockWasAhead() throws Exception {
        client.topics().create("ahead", 1, 3);
        refreshMetadata();
        long tomorrow = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (long time : new long[] {100, tomorrow, 200}) {
                producer.send(new ProducerRecord<>("ahead", 0, time, "key", "value"))
                        .get();
            }
        }

        assertThat(find(new TopicPartition("ahead", 0), OffsetSpec.forTimestamp(tomorrow - 1)))
                .containsExactly(1L, tomorrow);
    }

    /** The offset and the time of a record. */
    private static List<Long> find(TopicPartition partition, OffsetSpec at) throws Exception {
        ListOffsetsResultInfo found = offset(partition, at);
        return List.of(found.offset(), found.timestamp());
    }

    @Test
    void shouldShowAndDeleteAGroupWhoseMembersLeftWithoutCommitting() throws Exception {
        client.topics().create("visited", 1, 3);
        try (KafkaConsumer<String, String> member =
                consumer(Map.of("group.id", "visitors", "enable.auto.commit", "false"))) {
            member.subscribe(List.of("visited"));
            TestCluster.await("the member to have its partition", TestCluster.PATIENCE, () -> {
                member.poll(POLL);
                return !member.assignment().isEmpty();
            });
        }
        TestCluster.await(
                "the group to be empty",
                TestCluster.PATIENCE,
                () -> describe(admin, "visitors").groupState() == GroupState.EMPTY);
        assertThat(admin.listGroups().all().get())
                .extracting(GroupListing::groupId)
                .contains("visitors");

        admin.deleteConsumerGroups(List.of("visitors")).all().get();

        assertThatThrownBy(() -> describe(admin, "visitors")).hasRootCauseInstanceOf(GroupIdNotFoundException.class);
    }

    @ParameterizedTest
    @CsvSource({"classic,true", "classic,false", "consumer,true"})
    void shouldKeepRecordsForAGroupThatHasJoinedAndNotCommitted(String protocol, boolean keepsFromTheStart)
            throws Exception {
        String name = "kept-" + protocol + "-" + keepsFromTheStart;
        client.topics().create(name, 1, 3);
        if (keepsFromTheStart) {
            retainByInterest(name);
        }
        refreshMetadata();
        try (KafkaConsumer<String, String> member =
                consumer(Map.of("group.id", name, "group.protocol", protocol, "enable.auto.commit", "false"))) {
            member.subscribe(List.of(name));
            TestCluster.await("the member to have its partition", TestCluster.PATIENCE, () -> {
                member.poll(POLL);
                return !member.assignment().isEmpty();
            });
            if (!keepsFromTheStart) {
                sendAndProcess(name);
                retainByInterest(name);
                awaitRetention(name + "-while-joined");
            }
        }

        sendAndProcess(name);
        awaitRetention(name + "-after-leaving");

        assertThat(start(name)).isZero();
        admin.deleteConsumerGroups(List.of(name)).all().get();
        TestCluster.await("the records to be deleted", TestCluster.PATIENCE, () -> start(name) > 0);
        admin.deleteConsumerGroups(List.of("fast")).all().get();
    }

    private static void retainByInterest(String topic) {
        client.topics().update(topic, config -> config.settled(SettledRetention.INTEREST));
    }

    /** Writes a record, and commits it for another group. */
    private static void sendAndProcess(String topic) throws Exception {
        send(topic, 1);
        long end = client.topics().offsets(topic, Position.latest()).get(0);
        admin.alterConsumerGroupOffsets("fast", Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(end)))
                .all()
                .get();
    }

    /** Waits for two rounds of retention, which a new topic shows. */
    private static void awaitRetention(String topic) throws Exception {
        client.topics().create(topic, 1, 3);
        retainByInterest(topic);
        refreshMetadata();
        for (long end : List.of(1L, 2L)) {
            sendAndProcess(topic);
            TestCluster.await("a round of retention", TestCluster.PATIENCE, () -> start(topic) == end);
        }
    }

    private static long start(String topic) {
        return client.topics().offsets(topic, Position.earliest()).get(0);
    }

    @Test
    void shouldShowAndDeleteGroupsOfBothWorlds() throws Exception {
        client.topics().create("watched", 2, 3);
        send("watched", 20);
        TopicPartition first = new TopicPartition("watched", 0);
        try (KafkaConsumer<String, String> classic =
                        consumer(Map.of("group.id", "old", "client.id", "worker", "enable.auto.commit", "false"));
                GroupConsumer own = client.newGroupConsumer(GroupConsumerSettings.of("own", "watched"))) {
            classic.subscribe(List.of("watched"));
            TestCluster.await("both groups to have their partitions", TestCluster.PATIENCE, () -> {
                classic.poll(POLL);
                own.poll(POLL);
                return classic.assignment().size() == 2 && own.assignment().size() == 2;
            });
            classic.commitSync(Map.of(first, new OffsetAndMetadata(3)));

            Map<String, GroupListing> groups = admin.listGroups().all().get().stream()
                    .collect(Collectors.toMap(GroupListing::groupId, one -> one));
            assertThat(groups.get("old").type()).contains(GroupType.CLASSIC);
            assertThat(groups.get("own").type()).contains(GroupType.CONSUMER);
            Map<String, org.apache.kafka.clients.admin.ConsumerGroupDescription> described =
                    admin.describeConsumerGroups(List.of("old", "own")).all().get();
            assertThat(described.values()).allSatisfy(group -> {
                assertThat(group.groupState()).isEqualTo(GroupState.STABLE);
                assertThat(group.members())
                        .singleElement()
                        .satisfies(member -> assertThat(member.assignment().topicPartitions())
                                .hasSize(2));
            });
            assertThat(described.get("old").members())
                    .allSatisfy(member -> assertThat(member.clientId()).isEqualTo("worker"));

            assertThatThrownBy(() ->
                            admin.deleteConsumerGroups(List.of("old")).all().get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
            assertThatThrownBy(() -> client.consumerGroups().delete("old"))
                    .as("members that only Kafka's protocol knows count here too")
                    .hasMessageContaining("stop the members");
            assertThatThrownBy(() -> admin.deleteConsumerGroupOffsets("old", Set.of(first))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
        }
        TestCluster.await(
                "the group to be empty",
                TestCluster.PATIENCE,
                () -> describe(admin, "old").groupState() == GroupState.EMPTY);
        admin.deleteConsumerGroupOffsets("old", Set.of(first)).all().get();
        ConsumerGroupDescription forgotten = client.consumerGroups().describe("old");
        assertThat(forgotten.partitions())
                .allSatisfy(partition -> assertThat(partition.committed()).isNull());
        admin.deleteConsumerGroups(List.of("old", "own")).all().get();
        assertThat(client.consumerGroups().list()).isEmpty();
        assertThatThrownBy(
                        () -> admin.deleteConsumerGroups(List.of("old")).all().get())
                .hasCauseInstanceOf(GroupIdNotFoundException.class);
    }
}
