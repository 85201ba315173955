package io.holdfast.node.gateway.kafka.group;

import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.access.KafkaPermissions;
import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayGroups;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.ConsumerGroupPartition;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.DescribeConsumerGroupRequest;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ResourceType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.jspecify.annotations.Nullable;

/** Shows the members of groups and their partitions. Any thread. */
public final class KafkaGroupViews {
    private static final String DEAD = "Dead";
    private static final String RECONCILING = "Reconciling";
    private static final String ASSIGNOR = "uniform";
    private static final ClientProgram UNKNOWN = new ClientProgram("", "");
    /** From this version on, a group that does not exist is an error. */
    private static final short SAYS_NOT_FOUND = 6;

    private final ClassicGroups classic;
    private final KafkaMembers members;
    private final GatewayOperations operations;
    private final GatewayGroups groups;
    private final KafkaPermissions permissions;
    private final KafkaTopicIds ids;

    public KafkaGroupViews(
            KafkaContext gateway, ClassicGroups classic, KafkaMembers members, KafkaPermissions permissions) {

        this.classic = classic;
        this.members = members;
        this.operations = gateway.operations();
        this.groups = gateway.groups();
        this.permissions = permissions;
        this.ids = new KafkaTopicIds(gateway.catalog());
    }

    /** Runs the steps for a caller who may see the group, since only the gateway knows the members of some groups. */
    private <T> CompletableFuture<T> asDescribe(
            RequestContext context, String group, Function<RequestContext, CompletableFuture<T>> steps) {
        return operations.checked(
                context,
                ConsumerGroupServiceGrpc.getDescribeConsumerGroupMethod(),
                DescribeConsumerGroupRequest.newBuilder().setName(group).build(),
                steps);
    }

    static boolean isNotFound(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_GROUP_NOT_FOUND;
    }

    /** The call that also older tools make: for groups of all kinds. */
    public CompletableFuture<DescribeGroupsResponseData> describe(
            RequestContext context, DescribeGroupsRequestData request, short version) {
        return GrpcFutures.all(request.groups().stream()
                        .map(name -> asDescribe(context, name, checked -> describe(checked, name, version))
                                .exceptionally(failure -> new DescribedGroup()
                                        .setGroupId(name)
                                        .setErrorCode(KafkaErrors.ofGroup(failure)))
                                .thenApply(group -> {
                                    if (request.includeAuthorizedOperations()
                                            && group.errorCode() == KafkaErrors.NONE) {
                                        group.setAuthorizedOperations(permissions.operations(
                                                context, ResourceType.RESOURCE_TYPE_GROUP, name));
                                    }
                                    return group;
                                }))
                        .toList())
                .thenApply(all -> new DescribeGroupsResponseData().setGroups(new ArrayList<>(all)));
    }

    private CompletableFuture<DescribedGroup> describe(RequestContext context, String name, short version) {
        DescribedGroup group = new DescribedGroup().setGroupId(name);

        ClassicGroup.View view = classic.view(name);
        if (view != null) {
            return CompletableFuture.completedFuture(group.setGroupState(view.state())
                    .setProtocolType(view.protocolType())
                    .setProtocolData(view.protocol())
                    .setMembers(view.members().stream()
                            .flatMap(member -> visible(context, member).stream())
                            .toList()));
        }
        return groups.describe(context, name).handle((found, failure) -> {
            if (failure == null) {
                return group.setGroupState(
                                found.getGroup().getMembers() > 0 ? KafkaGroupAdmin.STABLE : KafkaGroupAdmin.EMPTY)
                        .setProtocolType(KafkaGroupAdmin.CONSUMER)
                        .setProtocolData(found.getGroup().getMembers() > 0 ? ASSIGNOR : "")
                        .setMembers(found.getMembersList().stream()
                                .map(member -> member(member, found))
                                .toList());
            }
            if (!isNotFound(failure)) {
                return group.setErrorCode(KafkaErrors.ofGroup(failure));
            }
            ClassicGroup.View empty = classic.emptyViews().get(name);
            if (empty != null) {
                return group.setGroupState(empty.state()).setProtocolType(empty.protocolType());
            }
            return group.setGroupState(DEAD)
                    .setErrorCode(version >= SAYS_NOT_FOUND ? KafkaErrors.GROUP_ID_NOT_FOUND : KafkaErrors.NONE);
        });
    }

    /** The bytes of a subscription and an assignment name topics, so only a caller who may see all of those gets them. */
    private Optional<DescribedGroupMember> visible(RequestContext context, ClassicGroup.MemberView member) {
        Set<String> topics = Objects.requireNonNullElse(member.said().topics(), Set.of());
        if (!groups.maySeeMember(context, topics)) {
            return Optional.empty();
        }
        DescribedGroupMember shown = new DescribedGroupMember()
                .setMemberId(member.id())
                .setGroupInstanceId(member.said().instanceId())
                .setClientId(member.said().client().id())
                .setClientHost(member.said().client().host());
        if (groups.visibleTopics(context, topics).size() == topics.size()) {
            shown.setMemberMetadata(member.metadata()).setMemberAssignment(member.assignment());
        }
        return Optional.of(shown);
    }

    private DescribedGroupMember member(ConsumerGroupMember member, DescribeConsumerGroupResponse group) {
        List<org.apache.kafka.common.TopicPartition> owned = new ArrayList<>();
        group.getPartitionsList().stream()
                .filter(one -> one.getMemberId().equals(member.getMemberId()))
                .map(ConsumerGroupPartition::getPartition)
                .forEach(one ->
                        owned.add(new org.apache.kafka.common.TopicPartition(one.getTopic(), one.getPartition())));
        ClientProgram client = client(group, member);
        return new DescribedGroupMember()
                .setMemberId(member.getMemberId())
                .setClientId(client.id())
                .setClientHost(client.host())
                .setGroupInstanceId(orNull(member.getInstanceId()))
                .setMemberAssignment(
                        bytes(ConsumerProtocol.serializeAssignment(new ConsumerPartitionAssignor.Assignment(owned))));
    }

    /** Members with another protocol have no client id. */
    private ClientProgram client(DescribeConsumerGroupResponse group, ConsumerGroupMember member) {
        return Objects.requireNonNullElse(members.client(group.getGroup().getName(), member.getMemberId()), UNKNOWN);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /** For groups whose members do not assign the partitions themselves. Clients then ask for others by {@link #describe}. */
    public CompletableFuture<ConsumerGroupDescribeResponseData> describeNew(
            RequestContext context, ConsumerGroupDescribeRequestData request) {
        return GrpcFutures.all(request.groupIds().stream()
                        .map(name -> asDescribe(
                                        context,
                                        name,
                                        checked -> describeNew(checked, name, request.includeAuthorizedOperations()))
                                .exceptionally(failure -> new ConsumerGroupDescribeResponseData.DescribedGroup()
                                        .setGroupId(name)
                                        .setErrorCode(KafkaErrors.ofGroup(failure))))
                        .toList())
                .thenApply(all -> new ConsumerGroupDescribeResponseData().setGroups(new ArrayList<>(all)));
    }

    private CompletableFuture<ConsumerGroupDescribeResponseData.DescribedGroup> describeNew(
            RequestContext context, String name, boolean withOperations) {
        ConsumerGroupDescribeResponseData.DescribedGroup group =
                new ConsumerGroupDescribeResponseData.DescribedGroup().setGroupId(name);

        if (classic.view(name) != null) {
            return CompletableFuture.completedFuture(group.setErrorCode(KafkaErrors.GROUP_ID_NOT_FOUND)
                    .setErrorMessage("the members of the group use the classic protocol"));
        }
        return groups.describe(context, name).handle((found, failure) -> {
            if (failure != null) {
                return group.setErrorCode(
                        isNotFound(failure) ? KafkaErrors.GROUP_ID_NOT_FOUND : KafkaErrors.ofGroup(failure));
            }
            if (withOperations) {
                group.setAuthorizedOperations(permissions.operations(context, ResourceType.RESOURCE_TYPE_GROUP, name));
            }
            return group.setGroupState(state(found))
                    .setAssignorName(ASSIGNOR)
                    .setMembers(found.getMembersList().stream()
                            .map(member -> newMember(member, found))
                            .toList());
        });
    }

    /** A partition that is kept for a member who is away does not move. */
    static String state(DescribeConsumerGroupResponse group) {
        Set<String> present = group.getMembersList().stream()
                .filter(member -> !member.getAway())
                .map(ConsumerGroupMember::getMemberId)
                .collect(Collectors.toSet());
        if (group.getPartitionsList().stream().anyMatch(one -> present.contains(one.getNextMemberId()))) {
            return RECONCILING;
        }
        return group.getGroup().getMembers() > 0 ? KafkaGroupAdmin.STABLE : KafkaGroupAdmin.EMPTY;
    }

    private ConsumerGroupDescribeResponseData.Member newMember(
            ConsumerGroupMember member, DescribeConsumerGroupResponse group) {
        String id = member.getMemberId();
        ClientProgram client = client(group, member);
        return new ConsumerGroupDescribeResponseData.Member()
                .setMemberId(id)
                .setInstanceId(orNull(member.getInstanceId()))
                .setRackId(orNull(member.getRack()))
                .setClientId(client.id())
                .setClientHost(client.host())
                .setSubscribedTopicNames(member.getTopicsList())
                .setMemberType((byte) 1)
                .setAssignment(assignment(group, id, ConsumerGroupPartition::getMemberId))
                .setTargetAssignment(assignment(
                        group, id, one -> one.getNextMemberId().isEmpty() ? one.getMemberId() : one.getNextMemberId()));
    }

    /** @param owner the member that has a partition, or will have it */
    private ConsumerGroupDescribeResponseData.Assignment assignment(
            DescribeConsumerGroupResponse group, String member, Function<ConsumerGroupPartition, String> owner) {
        Map<String, ConsumerGroupDescribeResponseData.TopicPartitions> topics = new TreeMap<>();
        for (ConsumerGroupPartition one : group.getPartitionsList()) {
            if (owner.apply(one).equals(member)) {
                topics.computeIfAbsent(
                                one.getPartition().getTopic(),
                                name -> new ConsumerGroupDescribeResponseData.TopicPartitions()
                                        .setTopicName(name)
                                        .setTopicId(ids.of(one.getPartition().getTopicId())))
                        .partitions()
                        .add(one.getPartition().getPartition());
            }
        }
        return new ConsumerGroupDescribeResponseData.Assignment().setTopicPartitions(new ArrayList<>(topics.values()));
    }
}
