package io.holdfast.client;

import io.holdfast.client.grpc.ConsumerGroupMessages;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.CreateConsumerGroupRequest;
import io.holdfast.v1.DeleteConsumerGroupRequest;
import io.holdfast.v1.DescribeConsumerGroupRequest;
import io.holdfast.v1.ListConsumerGroupsRequest;
import io.holdfast.v1.ListConsumerGroupsResponse;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.SeekConsumerGroupResponse;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Creates, describes and deletes consumer groups, and moves their offsets. Methods block, try other nodes if one does not
 * answer, and throw {@link HoldfastException}. Thread-safe.
 */
public final class ConsumerGroupAdmin {
    private final UnaryCalls calls;

    ConsumerGroupAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Creates a group.
     *
     * @param name any text of 1 to 32,767 bytes
     * @throws HoldfastException GROUP_EXISTS if there is a group with this name
     */
    public ConsumerGroup create(String name, ConsumerGroupConfig config) {
        CreateConsumerGroupRequest request = CreateConsumerGroupRequest.newBuilder()
                .setName(name)
                .setConfig(ConsumerGroupMessages.toProto(config))
                .build();
        return ConsumerGroupMessages.fromProto(
                calls.once(ConsumerGroupServiceGrpc::newBlockingStub, service -> service.createConsumerGroup(request))
                        .getGroup());
    }

    /** All groups, by name. */
    public List<ConsumerGroup> list() {
        ListConsumerGroupsRequest.Builder request = ListConsumerGroupsRequest.newBuilder();
        return calls.pages(
                        ConsumerGroupServiceGrpc::newBlockingStub,
                        (service, token) -> service.listConsumerGroups(
                                request.setPageToken(token).build()),
                        ListConsumerGroupsResponse::getNextPageToken)
                .flatMap(page -> page.getGroupsList().stream())
                .map(ConsumerGroupMessages::fromProto)
                .toList();
    }

    /**
     * The members of a group, and the owner and offsets of each partition.
     *
     * @throws HoldfastException GROUP_NOT_FOUND if there is no group with this name
     */
    public ConsumerGroupDescription describe(String name) {
        DescribeConsumerGroupRequest request =
                DescribeConsumerGroupRequest.newBuilder().setName(name).build();
        return ConsumerGroupMessages.description(calls.repeat(
                ConsumerGroupServiceGrpc::newBlockingStub, service -> service.describeConsumerGroup(request)));
    }

    /**
     * Sets committed offsets. Members that own the partitions continue from there.
     *
     * @throws HoldfastException OFFSET_OUT_OF_RANGE if an offset is outside of its log. No offset is set then
     */
    public List<SeekResult> seek(String name, Collection<SeekTarget> targets) {
        return seek(name, targets, false);
    }

    /** What {@link #seek} would do. Changes nothing. */
    public List<SeekResult> planSeek(String name, Collection<SeekTarget> targets) {
        return seek(name, targets, true);
    }

    private List<SeekResult> seek(String name, Collection<SeekTarget> targets, boolean planOnly) {
        SeekConsumerGroupRequest request = SeekConsumerGroupRequest.newBuilder()
                .setName(name)
                .addAllTargets(
                        targets.stream().map(ConsumerGroupMessages::toProto).toList())
                .setPlanOnly(planOnly)
                .build();
        Function<ConsumerGroupServiceGrpc.ConsumerGroupServiceBlockingStub, SeekConsumerGroupResponse> seek =
                service -> service.seekConsumerGroup(request);
        SeekConsumerGroupResponse response = planOnly
                ? calls.repeat(ConsumerGroupServiceGrpc::newBlockingStub, seek)
                : calls.once(
                        ConsumerGroupServiceGrpc::newBlockingStub, seek); // a position such as latest moves meanwhile
        return response.getPartitionsList().stream()
                .map(ConsumerGroupMessages::fromProto)
                .toList();
    }

    /**
     * Deletes a group and its offsets.
     *
     * @throws HoldfastException GROUP_NOT_EMPTY if it has members
     */
    public void delete(String name) {
        DeleteConsumerGroupRequest request =
                DeleteConsumerGroupRequest.newBuilder().setName(name).build();
        calls.once(ConsumerGroupServiceGrpc::newBlockingStub, service -> service.deleteConsumerGroup(request));
    }

    /** Throws if {@link #create} would refuse the name or the settings, and changes nothing. */
    public void validate(String name, ConsumerGroupConfig config) {
        CreateConsumerGroupRequest request = CreateConsumerGroupRequest.newBuilder()
                .setName(name)
                .setConfig(ConsumerGroupMessages.toProto(config))
                .setPlanOnly(true)
                .build();
        calls.repeat(ConsumerGroupServiceGrpc::newBlockingStub, service -> service.createConsumerGroup(request));
    }
}
