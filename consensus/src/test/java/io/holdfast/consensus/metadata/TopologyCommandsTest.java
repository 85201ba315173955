package io.holdfast.consensus.metadata;

import static io.holdfast.internal.v1.MetadataResult.METADATA_RESULT_INVALID;
import static io.holdfast.internal.v1.MetadataResult.METADATA_RESULT_VERSION_MISMATCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.ConfirmDrainsCommand;
import io.holdfast.internal.v1.ConfirmedDrain;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.CreateQueueCommand;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteExchangeCommand;
import io.holdfast.internal.v1.DeleteGroupCommand;
import io.holdfast.internal.v1.DeleteQueuesCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.QueueName;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.internal.v1.RelayDrainsCommand;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TopologyCommand;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.LoggedPlace;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TemporaryPlace;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TypedValue;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TopologyCommandsTest {
    private static final TypedValue YES = TypedValue.newBuilder().setFlag(true).build();

    private MetadataImage image = MetadataImage.EMPTY;
    private long index;

    private MetadataReply apply(MetadataCommand.Builder command) throws IOException {
        MetadataReply.Builder reply = MetadataReply.newBuilder();
        image = MetadataCommands.apply(image, ++index, index, command.build(), reply);
        return reply.build();
    }

    private MetadataReply apply(TopologyCommand.Builder command) throws IOException {
        return apply(MetadataCommand.newBuilder().setTopology(command));
    }

    private static TopologyCommand.Builder inRoot() {
        return TopologyCommand.newBuilder().setNamespace("/");
    }

    private Namespace root() {
        return Objects.requireNonNull(image.namespaces().get("/"));
    }

    private static DeclaredQueue.Builder queue(String namespace, String name) {
        return DeclaredQueue.newBuilder()
                .setDeclaration(
                        QueueDeclaration.newBuilder().setNamespace(namespace).setName(name));
    }

    private DeclaredQueue temporary(String name) throws IOException {
        return apply(inRoot().setCreateQueue(CreateQueueCommand.newBuilder()
                        .setQueue(queue("/", name).setTemporary(TemporaryPlace.getDefaultInstance()))))
                .getQueue();
    }

    /** @param topicId 0 for a new topic */
    private MetadataReply logged(String namespace, String name, long topicId) throws IOException {
        CreateQueueCommand.Builder command = CreateQueueCommand.newBuilder()
                .setGroup(QueueConfig.getDefaultInstance())
                .setQueue(queue(namespace, name)
                        .setLogged(LoggedPlace.newBuilder()
                                .setTopic(name)
                                .setTopicId(topicId)
                                .setGroup("declared")
                                .setOwnsTopic(topicId == 0)));
        if (topicId == 0) {
            command.setTopic(CreateTopicCommand.newBuilder().setName(name));
        }
        return apply(TopologyCommand.newBuilder().setNamespace(namespace).setCreateQueue(command));
    }

    private long topic(CreateTopicCommand.Builder topic) throws IOException {
        return apply(MetadataCommand.newBuilder().setCreateTopic(topic))
                .getTopic()
                .getTopicId();
    }

    private void group(String topic, String name) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setCreateGroup(CreateGroupCommand.newBuilder().setTopic(topic).setName(name)));
    }

    private void deleteGroup(String topic, String name) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setDeleteGroup(DeleteGroupCommand.newBuilder().setTopic(topic).setName(name)));
    }

    private void delete(DeclaredQueue queue) throws IOException {
        apply(TopologyCommand.newBuilder()
                .setNamespace(queue.getDeclaration().getNamespace())
                .setDeleteQueues(DeleteQueuesCommand.newBuilder()
                        .addQueues(QueueName.newBuilder()
                                .setName(queue.getDeclaration().getName())
                                .setQueueId(queue.getQueueId()))));
    }

    private void exchange(String name, boolean isAutoDelete) throws IOException {
        apply(inRoot().setCreateExchange(Exchange.newBuilder().setName(name).setAutoDelete(isAutoDelete)));
    }

    private static Binding.Builder binding(String source, String queue) {
        return Binding.newBuilder().setSource(source).setQueue(queue);
    }

    /** Subjects have a home, and the queue "q" is bound to them. */
    private DeclaredQueue relayAt(int level) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(level))));
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(level)));
        CreateTopicCommand.Builder home = CreateTopicCommand.newBuilder().setName("home");
        home.getConfigBuilder().addSubjects("tick.>");
        topic(home);
        DeclaredQueue queue = logged("/", "q", 0).getQueue();
        apply(inRoot().setBind(binding("amq.topic", "q")));
        return queue;
    }

    private void unbindAndDeleteTheHome() throws IOException {
        apply(inRoot().setUnbind(binding("amq.topic", "q")));
        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("home")));
    }

    @Test
    void shouldKeepNothingForTheRelayAtLevel3() throws IOException {
        relayAt(FeatureLevel.THIRD);

        unbindAndDeleteTheHome();

        assertThat(image.topicsIncludingDeleted()).containsOnlyKeys("q");
        assertThat(image.toRow(index, 1, 0).hasRemovedRoutes()).isFalse();
    }

    @Test
    void shouldKeepAHomeAndItsBindingThroughASnapshotUntilTheyAreUnused() throws IOException {
        relayAt(FeatureLevel.FOURTH);
        unbindAndDeleteTheHome();
        image = MetadataImage.of(image.toRow(index, 1, 0));
        TopicRow home = RelayedTopics.deleted(image).findAny().orElseThrow();
        long version = image.routesVersion();
        assertThat(image.removedRoutes().after(version - 1)).hasSize(1);
        assertThat(image.homes().former().of(Subject.parse("tick.a"))).isEmpty();

        apply(MetadataCommand.newBuilder()
                .setRelayDrains(RelayDrainsCommand.newBuilder()
                        .addDrainedTopicIds(home.getTopicId())
                        .setUnusedRoutesVersion(version)));

        assertThat(image.topicsIncludingDeleted()).containsOnlyKeys("q");
        assertThat(image.removedRoutes()).isEqualTo(new RemovedRoutes(List.of(), version));
    }

    @Test
    void shouldKeepARemovedBindingOnceAndOnlyWhileItsLoggedQueueExists() throws IOException {
        DeclaredQueue queue = relayAt(FeatureLevel.FOURTH);
        temporary("brief");

        for (Binding.Builder one : List.of(
                binding("amq.topic", "q"),
                binding("amq.topic", "q"),
                binding("amq.topic", "brief"),
                binding("amq.direct", "q"))) {
            apply(inRoot().setBind(one));
            apply(inRoot().setUnbind(one));
        }

        assertThat(image.removedRoutes().all())
                .map(RemovedRoute::getBinding)
                .containsExactly(binding("amq.topic", "q").build());
        delete(queue);
        assertThat(image.removedRoutes().all()).isEmpty();
    }

    @Test
    void shouldKeepADeletedTopicThroughASnapshotUntilEachPartitionHasDrained() throws IOException {
        PartitionAssignment partition = PartitionAssignment.getDefaultInstance();
        long topicId = topic(CreateTopicCommand.newBuilder()
                .setName("jobs")
                .addAssignments(partition)
                .addAssignments(partition));
        QueueConfig.Builder config =
                QueueConfig.newBuilder().setDeadLetterExchange(DeadLetterExchange.getDefaultInstance());
        GroupRow group = apply(MetadataCommand.newBuilder()
                        .setCreateGroup(CreateGroupCommand.newBuilder()
                                .setTopic("jobs")
                                .setName("g")
                                .setConfig(config)))
                .getGroup();

        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("jobs").setDrains(true)));
        confirmDrain(group, 0);
        confirmDrain(group, 0);
        image = MetadataImage.of(image.toRow(index, 1, index));

        assertThat(image.topicsIncludingDeleted()).containsOnlyKeys(Topics.drainingName(topicId));
        assertThat(image.topics()).isEmpty();
        assertThat(image.topic(topicId)).isNull();
        assertThat(image.topicIncludingDeleted(topicId)).isNotNull();
        assertThat(image.partition(topicId, 1)).isNotNull();
        assertThat(image.groups().all()).isEmpty();
        assertThat(image.groupsUsing(GroupId.ofPartition(topicId, 0))).isEmpty();
        assertThat(image.groupsUsing(GroupId.ofPartition(topicId, 1))).containsExactly(group);
        confirmDrain(group, 1);
        assertThat(image.topicsIncludingDeleted()).isEmpty();
        assertThat(image.draining().all()).isEmpty();
    }

    private void confirmDrain(GroupRow group, int partition) throws IOException {
        apply(MetadataCommand.newBuilder()
                .setConfirmDrains(ConfirmDrainsCommand.newBuilder()
                        .addConfirmed(ConfirmedDrain.newBuilder()
                                .setGroupId(group.getGroupId())
                                .setPartition(partition))));
    }

    @Test
    void shouldStoreNothingThatAnOlderVersionLacksUntilANamespaceChanges() {
        assertThat(MetadataImage.of(image.toRow(1, 1, 1)).toRow(1, 1, 1).getNamespacesList())
                .isEmpty();
        assertThat(root().exchanges().values())
                .map(Exchange::getName)
                .containsExactly("amq.direct", "amq.fanout", "amq.headers", "amq.match", "amq.topic");
    }

    @Test
    void shouldCreateAndDeleteAQueueWithItsTopicGroupAndDeadLetters() throws IOException {
        DeclaredQueue queue = logged("/", "jobs", 0).getQueue();
        topic(CreateTopicCommand.newBuilder()
                .setName("jobs.declared.dlq")
                .setDeadLettersOf(queue.getLogged().getGroupId()));
        assertThat(image.groups().get(queue.getLogged().getGroupId()))
                .matches(group -> group.getTopicId() == queue.getLogged().getTopicId());

        delete(queue);

        assertThat(image.topicsIncludingDeleted()).isEmpty();
        assertThat(image.groups().all()).isEmpty();
        assertThat(image.namespaces().logged()).isEmpty();
        assertThat(root().queue("jobs")).isNull();
    }

    @Test
    void shouldLeaveDeadLettersThatWereThereBeforeTheQueue() throws IOException {
        topic(CreateTopicCommand.newBuilder().setName("jobs.declared.dlq").setDeadLettersOf(77));

        delete(logged("/", "jobs", 0).getQueue());

        assertThat(image.topicsIncludingDeleted()).containsOnlyKeys("jobs.declared.dlq");
    }

    @Test
    void shouldLeaveATopicThatWasThereBeforeOrHasAnotherGroup() throws IOException {
        DeclaredQueue attached = logged(
                        "/", "old", topic(CreateTopicCommand.newBuilder().setName("old")))
                .getQueue();
        DeclaredQueue shared = logged("/", "shared", 0).getQueue();
        group("shared", "other");

        delete(attached);
        delete(shared);

        assertThat(image.topicsIncludingDeleted()).containsOnlyKeys("old", "shared");
        assertThat(image.groups().all())
                .singleElement()
                .matches(group -> group.getName().equals("other"));
        assertThat(root().queues().values()).isEmpty();
    }

    @Test
    void shouldChangeNothingIfTheTopicIsNotAsPlanned() throws IOException {
        long id = topic(CreateTopicCommand.newBuilder()
                .setName("jobs")
                .setConfig(TopicConfig.newBuilder().setSettled(SettledRetention.SETTLED_RETENTION_WORK_QUEUE)));
        group("jobs", "workers");
        MetadataImage before = image;

        assertThat(logged("/", "jobs", 0).getResult()).isEqualTo(METADATA_RESULT_VERSION_MISMATCH);
        assertThat(logged("/", "jobs", id + 1).getResult()).isEqualTo(METADATA_RESULT_VERSION_MISMATCH);
        assertThat(logged("/", "jobs", id).getResult()).isEqualTo(METADATA_RESULT_INVALID);

        assertThat(image).isSameAs(before);
    }

    @Test
    void shouldRemoveAQueueAndItsBindingsWithItsTopicOrGroup() throws IOException {
        for (String name : new String[] {"a", "b", "c"}) {
            logged("/", name, 0);
            apply(inRoot().setBind(binding("amq.fanout", name)));
        }
        group("c", "other");

        apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("a")));
        deleteGroup("b", "declared");
        deleteGroup("c", "other");

        assertThat(root().queues().values()).singleElement().isEqualTo(root().queue("c"));
        assertThat(root().bindingsFrom("amq.fanout").values())
                .map(Binding::getQueue)
                .containsExactly("c");
    }

    @Test
    void shouldNotDeleteALaterQueueWithTheSameName() throws IOException {
        DeclaredQueue first = temporary("replies");
        delete(first);
        DeclaredQueue second = temporary("replies");

        delete(first);

        assertThat(root().queue("replies")).isEqualTo(second);
    }

    @Test
    void shouldDeleteALongChainOfAutoDeleteExchangesWithItsLastBinding() throws IOException {
        int length = 10_000;
        DeclaredQueue queue = temporary("end");
        exchange("never bound", true);
        for (int i = 0; i < length; i++) {
            exchange("x" + i, true);
            Binding.Builder binding = binding("x" + i, "end");
            apply(inRoot().setBind(i == 0 ? binding : binding.setExchange("x" + (i - 1))));
        }

        delete(queue);

        assertThat(root().exchanges().size()).isEqualTo(6);
        assertThat(root().exchange("never bound")).isNotNull();
        assertThat(root().bindings().values()).isEmpty();
    }

    @Test
    void shouldTellBindingsApartByTheirArgumentsInAnyOrder() throws IOException {
        temporary("q");
        apply(inRoot().setBind(binding("amq.match", "q").putArguments("a", YES).putArguments("b", YES)));
        apply(inRoot().setBind(binding("amq.match", "q").putArguments("b", YES).putArguments("a", YES)));
        apply(inRoot().setBind(binding("amq.match", "q").putArguments("a", YES)));
        assertThat(root().bindings().size()).isEqualTo(2);

        apply(inRoot().setUnbind(
                        binding("amq.match", "q").putArguments("b", YES).putArguments("a", YES)));

        assertThat(root().bindings().values()).singleElement().matches(one -> one.getArgumentsCount() == 1);
    }

    @Test
    void shouldRefuseCommandsThatWouldLeaveAnEndMissing() throws IOException {
        temporary("q");
        exchange("x", false);
        apply(inRoot().setBind(binding("x", "q")));
        apply(TopologyCommand.newBuilder().setNamespace("shop").setCreateNamespace(true));
        logged("shop", "orders", 0);
        MetadataImage before = image;

        for (TopologyCommand.Builder command : new TopologyCommand.Builder[] {
            inRoot().setBind(binding("missing", "q")),
            inRoot().setBind(binding("x", "missing")),
            inRoot().setBind(binding("x", "q").setExchange("q")),
            inRoot().setDeleteExchange(
                            DeleteExchangeCommand.newBuilder().setName("x").setIfUnused(true)),
            inRoot().setNamespace("missing").setCreateExchange(Exchange.getDefaultInstance()),
            inRoot().setNamespace("shop").setDeleteNamespace(true)
        }) {
            assertThat(apply(command).getResult()).as("%s", command).isEqualTo(METADATA_RESULT_VERSION_MISMATCH);
        }

        assertThat(image).isSameAs(before);
    }

    @Test
    void shouldLeaveNothingOfTemporaryQueues() throws IOException {
        long bytes = root().bytes();
        DeclaredQueue[] queues = new DeclaredQueue[10_000];
        for (int i = 0; i < queues.length; i++) {
            queues[i] = temporary("q" + i);
            apply(inRoot().setBind(binding("amq.topic", "q" + i).setKey("key")));
        }

        for (DeclaredQueue queue : queues) {
            delete(queue);
        }

        assertThat(root().bytes()).isEqualTo(bytes);
        assertThat(root().toRow()).isEqualTo(Namespace.create("/", 0).toRow());
        assertThat(image.events().changes()).isEmpty();
    }

    @Test
    void shouldTellChangesThatMoveNoReplica() throws IOException {
        MetadataImage before = image;
        DeclaredQueue queue = temporary("replies");
        apply(inRoot().setBind(binding("amq.fanout", "replies")));
        delete(queue);
        assertThat(image.placesReplicasLike(before)).isTrue();

        logged("/", "jobs", 0);

        assertThat(image.placesReplicasLike(before)).isFalse();
    }

    @Test
    void shouldContinueFromASnapshot() throws IOException {
        apply(TopologyCommand.newBuilder().setNamespace("shop").setCreateNamespace(true));
        logged("/", "jobs", 0);
        exchange("x", true);
        apply(inRoot().setBind(binding("x", "jobs").putArguments("a", YES)));
        MetadataImageRow snapshot = image.toRow(index, 1, 1);

        image = MetadataImage.of(MetadataImageRow.parseFrom(snapshot.toByteArray()));
        assertThat(image.toRow(index, 1, 1)).isEqualTo(snapshot);
        deleteGroup("jobs", "declared");

        assertThat(root().toRow()).isEqualTo(Namespace.create("/", 0).toRow());
        assertThat(image.namespaces().get("shop")).isNotNull();
    }
}
