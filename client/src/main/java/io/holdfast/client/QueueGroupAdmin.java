package io.holdfast.client;

import com.google.protobuf.FieldMask;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.PurgeMessages;
import io.holdfast.client.grpc.QueueGroupMessages;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.DecideParkedRecordsRequest;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.ExplainRecordRequest;
import io.holdfast.v1.ListQueueGroupsRequest;
import io.holdfast.v1.ListQueueGroupsResponse;
import io.holdfast.v1.PeekQueueGroupRequest;
import io.holdfast.v1.PlanQueueGroupPurgeRequest;
import io.holdfast.v1.PurgeQueueGroupRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.RedriveDeadLettersRequest;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates, describes, changes and deletes queue groups. Methods block, try other nodes if one does not answer, and throw {@link
 * HoldfastException}. Thread-safe.
 */
public final class QueueGroupAdmin {
    private final UnaryCalls calls;

    QueueGroupAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Creates a group.
     *
     * @param name 1 to 100 characters of a-z A-Z 0-9 . _ -
     * @throws HoldfastException GROUP_EXISTS if the topic has a group with this name
     */
    public QueueGroup create(String topic, String name, QueueGroupConfig config) {
        CreateQueueGroupRequest request = CreateQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .setConfig(QueueGroupMessages.toProto(config))
                .build();
        return QueueGroupMessages.fromProto(
                calls.once(QueueGroupServiceGrpc::newBlockingStub, service -> service.createQueueGroup(request))
                        .getGroup());
    }

    /**
     * Changes some settings of a group and leaves the others as they are: {@code update("orders", "billing", config ->
     * config.paused(true))}.
     */
    public QueueGroup update(String topic, String name, Consumer<QueueGroupConfig.Builder> change) {
        while (true) {
            QueueGroup before = get(topic, name, true);
            QueueGroupConfig.Builder config = before.config().toBuilder();
            change.accept(config);
            try {
                return update(before, QueueGroupMessages.toProto(config.build()));
            } catch (HoldfastException e) {
                if (e.reason() != ErrorReason.VERSION_MISMATCH) {
                    throw e;
                }
                // Another change was faster. Apply this one to its result.
            }
        }
    }

    private QueueGroup update(QueueGroup before, QueueConfig wanted) {
        FieldMask changed = QueueGroupMessages.difference(QueueGroupMessages.toProto(before.config()), wanted);
        return changed.getPathsCount() == 0
                ? before
                : update(UpdateQueueGroupRequest.newBuilder()
                        .setTopic(before.topic())
                        .setName(before.name())
                        .setExpectedVersion(before.version())
                        .setConfig(wanted)
                        .setUpdateMask(changed)
                        .build());
    }

    /** Replaces the configuration of a group, which takes effect at once. The group keeps its subjects; other ones are refused. */
    public QueueGroup update(String topic, String name, QueueGroupConfig config) {
        return update(replacement(topic, name, config).build());
    }

    private static UpdateQueueGroupRequest.Builder replacement(String topic, String name, QueueGroupConfig config) {
        return UpdateQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .setConfig(QueueGroupMessages.toProto(config))
                .setUpdateMask(QueueGroupMessages.allSettings(config));
    }

    private QueueGroup update(UpdateQueueGroupRequest request) {
        return QueueGroupMessages.fromProto(
                calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.updateQueueGroup(request))
                        .getGroup());
    }

    /** All groups, by topic and name. */
    public List<QueueGroup> list() {
        return list("");
    }

    /** The groups of a topic, by name. */
    public List<QueueGroup> list(String topic) {
        return list(topic, false);
    }

    List<QueueGroup> list(String topic, boolean linearizable) {
        return rows(topic, linearizable).map(QueueGroupMessages::fromProto).toList();
    }

    Stream<io.holdfast.v1.QueueGroup> rows(String topic, boolean linearizable) {
        ListQueueGroupsRequest.Builder request = ListQueueGroupsRequest.newBuilder()
                .setLinearizable(linearizable)
                .setTopic(topic);
        return calls.pages(
                        QueueGroupServiceGrpc::newBlockingStub,
                        (service, token) -> service.listQueueGroups(
                                request.setPageToken(token).build()),
                        ListQueueGroupsResponse::getNextPageToken)
                .flatMap(page -> page.getGroupsList().stream());
    }

    /**
     * The group of a topic with this name.
     *
     * @throws HoldfastException GROUP_NOT_FOUND if the topic has no group with this name
     */
    public QueueGroup get(String topic, String name) {
        return get(topic, name, false);
    }

    private QueueGroup get(String topic, String name, boolean linearizable) {
        return list(topic, linearizable).stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow(() -> HoldfastException.notApplied(
                        ErrorReason.GROUP_NOT_FOUND,
                        "create group '" + name + "' of topic '" + topic + "' first: it does not exist"));
    }

    /** How far the group is in each partition. */
    public QueueGroupDescription describe(String topic, String name) {
        DescribeQueueGroupRequest request = DescribeQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .build();
        return QueueGroupMessages.description(
                calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.describeQueueGroup(request)));
    }

    /** Deletes a group and its position. Its dead-letter topic stays. */
    public void delete(String topic, String name) {
        DeleteQueueGroupRequest request = DeleteQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .build();
        calls.once(QueueGroupServiceGrpc::newBlockingStub, service -> service.deleteQueueGroup(request));
    }

    /**
     * Moves a group to another position: records from there on are delivered again, records before it are not. Leases end.
     *
     * @param partitions empty for all
     */
    public List<SeekResult> seek(String topic, String name, Collection<Integer> partitions, Position to) {
        SeekQueueGroupRequest request = seekRequest(topic, name, partitions, to).build();
        return results(
                topic, calls.once(QueueGroupServiceGrpc::newBlockingStub, service -> service.seekQueueGroup(request)));
    }

    /** What {@link #seek} would do. Changes nothing. */
    public List<SeekResult> planSeek(String topic, String name, Collection<Integer> partitions, Position to) {
        SeekQueueGroupRequest request =
                seekRequest(topic, name, partitions, to).setPlanOnly(true).build();
        return results(
                topic,
                calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.seekQueueGroup(request)));
    }

    private static SeekQueueGroupRequest.Builder seekRequest(
            String topic, String name, Collection<Integer> partitions, Position to) {
        return SeekQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .addAllPartitions(partitions)
                .setTo(CommonMessages.toProto(to));
    }

    private static List<SeekResult> results(String topic, io.holdfast.v1.SeekQueueGroupResponse response) {
        return response.getPartitionsList().stream()
                .map(sought -> QueueGroupMessages.fromProto(topic, sought))
                .toList();
    }

    /** What a group has done with a record, and what it will do next. */
    public RecordExplanation explain(TopicPartition partition, long offset, String group) {
        ExplainRecordRequest request = ExplainRecordRequest.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setOffset(offset)
                .setGroup(group)
                .build();
        return QueueGroupMessages.explanation(
                calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.explainRecord(request)));
    }

    /**
     * Shows records that a group has not settled, without leasing them.
     *
     * @param page {@link QueuedPage#nextPage} of the page before; empty for the first page
     */
    public QueuedPage peek(String topic, String name, PeekSettings settings, String page) {
        return peek(topic, name, settings, "", page);
    }

    /** The same for the records that match a {@link QueueSettings#selector}. A page can then be empty, and not be the last one. */
    public QueuedPage peek(String topic, String name, PeekSettings settings, String selector, String page) {
        PeekQueueGroupRequest request = PeekQueueGroupRequest.newBuilder()
                .setSelector(selector)
                .setTopic(topic)
                .setName(name)
                .addAllPhases(settings.phases().stream()
                        .map(QueueGroupMessages::toProto)
                        .toList())
                .addAllPartitions(settings.partitions())
                .setPageSize(settings.pageSize())
                .setPageBytes(settings.pageBytes())
                .setPageToken(page)
                .build();
        return QueueGroupMessages.page(
                topic,
                calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.peekQueueGroup(request)));
    }

    /**
     * Makes a plan for {@link #purge}. Changes nothing.
     *
     * @param phases WAITING, PARKED or both. Empty for all records that are not settled, leased ones included
     * @param partitions empty for all
     */
    public PurgePlan planPurge(
            String topic, String name, Collection<RecordPhase> phases, Collection<Integer> partitions) {
        PlanQueueGroupPurgeRequest request = PlanQueueGroupPurgeRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .addAllPhases(phases.stream().map(QueueGroupMessages::toProto).toList())
                .addAllPartitions(partitions)
                .build();
        return PurgeMessages.fromProto(
                topic,
                name,
                calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.planQueueGroupPurge(request))
                        .getPlan());
    }

    /**
     * Settles the records of a plan. The group does not deliver them again, unless {@link #seek} moves it back. A member that holds one of
     * them can still accept it; other settlements fail with LEASE_LOST. To carry out the same plan again has no effect.
     */
    public List<PurgeResult> purge(PurgePlan plan) {
        PurgeQueueGroupRequest request = PurgeQueueGroupRequest.newBuilder()
                .setTopic(plan.topic())
                .setName(plan.group())
                .setPlan(PurgeMessages.toProto(plan))
                .build();
        return calls
                .repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.purgeQueueGroup(request))
                .getPartitionsList()
                .stream()
                .map(PurgeMessages::fromProto)
                .toList();
    }

    /** Decides what happens to parked records. Returns one result for each, in order. */
    public List<DecisionResult> decide(
            String topic, String name, Collection<RecordPlace> records, ParkedDecision decision) {
        DecideParkedRecordsRequest request = DecideParkedRecordsRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .addAllPlaces(records.stream().map(QueueGroupMessages::toProto).toList())
                .setDecision(QueueGroupMessages.toProto(decision))
                .build();
        return calls
                .once(QueueGroupServiceGrpc::newBlockingStub, service -> service.decideParkedRecords(request))
                .getResultsList()
                .stream()
                .map(QueueGroupMessages::fromProto)
                .toList();
    }

    /** Delivers dead letters again to their group, each of them once. Returns one result for each, in order. */
    List<RedriveResult> redrive(String topic, String name, List<DeadLetter> deadLetters) {
        RedriveDeadLettersRequest request = RedriveDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .addAllDeadLetters(deadLetters)
                .build();
        return calls
                .repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.redriveDeadLetters(request))
                .getResultsList()
                .stream()
                .map(QueueGroupMessages::fromProto)
                .toList();
    }

    /** Throws what {@link #create} would throw, and changes nothing. */
    public void validate(String topic, String name, QueueGroupConfig config) {
        CreateQueueGroupRequest request = CreateQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .setConfig(QueueGroupMessages.toProto(config))
                .setPlanOnly(true)
                .build();
        calls.repeat(QueueGroupServiceGrpc::newBlockingStub, service -> service.createQueueGroup(request));
    }

    /** Throws what {@link #update(String, String, QueueGroupConfig)} would throw, and changes nothing. */
    public void validateUpdate(String topic, String name, QueueGroupConfig config) {
        update(replacement(topic, name, config).setPlanOnly(true).build());
    }
}
