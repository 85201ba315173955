package io.holdfast.node.gateway.kafka.group;

import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.group.ClassicMember.Joining;
import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.node.gateway.kafka.wire.FindCoordinatorResponses;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayGroups;
import io.holdfast.protocols.kafka.GatewayGroups.Interest;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.MemberMemory;
import io.holdfast.protocols.kafka.StoredGeneration.Protocol;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;

/** Answers the requests of Kafka's classic group protocol. Any thread. */
public final class KafkaGroups {
    private static final int SESSION_MS_MAX = 1_800_000;
    /** Of all groups of this node together. */
    private static final long BYTES_MAX = 64 << 20;

    private static final short MEMBER_ID_FIRST = 4;
    private static final short SEVERAL_MEMBERS = 3;
    private static final short TYPE_NULLABLE = 7;
    private static final short SKIPS_ASSIGNMENT = 9;

    private final GatewayGroups coordinated;
    private final MemberMemory memory;
    private final ClassicGroups groups;

    public KafkaGroups(KafkaContext gateway, ClassicGroups groups) {
        this.coordinated = gateway.groups();
        this.memory = gateway.memberMemory();
        this.groups = groups;
    }

    /** Why a client may not be in a group; {@link KafkaErrors#NONE} if it may. */
    private short refusal(RequestContext context, MethodDescriptor<?, ?> call, String group) {
        try {
            coordinated.admit(context, call, group);
            return KafkaErrors.NONE;
        } catch (Refusal e) {
            return e.reason() == ErrorReason.ERROR_REASON_INVALID_REQUEST
                    ? KafkaErrors.INVALID_GROUP_ID
                    : KafkaErrors.ofGroup(e);
        }
    }

    /** The same for a request that adds or removes a member. */
    private short refusalOfChange(RequestContext context, MethodDescriptor<?, ?> call, String group) {
        short refusal = refusal(context, call, group);
        if (refusal != KafkaErrors.NONE) {
            return refusal;
        }
        try {
            coordinated.admitAmong(context, call, () -> groups.interests(group));
            return KafkaErrors.NONE;
        } catch (Refusal e) {
            return KafkaErrors.ofGroup(e);
        }
    }

    public CompletableFuture<Coordinator> coordinator(RequestContext context, String group) {
        return coordinated.coordinator(context, group).handle((leader, failure) -> FindCoordinatorResponses.at(leader));
    }

    public CompletableFuture<JoinGroupResponseData> join(
            RequestContext context, JoinGroupRequestData request, short version, String clientId) {
        String memberId = request.memberId();

        short refusal = refusalOfChange(context, ConsumerGroupServiceGrpc.getHeartbeatMethod(), request.groupId());
        if (refusal == KafkaErrors.NONE && request.sessionTimeoutMs() > SESSION_MS_MAX) {
            refusal = KafkaErrors.INVALID_SESSION_TIMEOUT;
        }
        if (refusal != KafkaErrors.NONE) {
            return CompletableFuture.completedFuture(failed(refusal, memberId, version));
        }
        if (memberId.isEmpty()) {
            memberId = clientId + "-" + UUID.randomUUID();
            if (version >= MEMBER_ID_FIRST && request.groupInstanceId() == null) {
                // So that a client that joins again after a timeout does not become another member.
                return CompletableFuture.completedFuture(failed(KafkaErrors.MEMBER_ID_REQUIRED, memberId, version));
            }
        }
        long sessionNanos = TimeUnit.MILLISECONDS.toNanos(request.sessionTimeoutMs());
        Joining said = new Joining(
                memberId,
                request.groupInstanceId(),
                new ClientProgram(clientId, context.from()),
                request.protocolType(),
                request.protocols().stream()
                        .map(one -> new Protocol(one.name(), one.metadata()))
                        .toList(),
                sessionNanos,
                request.rebalanceTimeoutMs() < 0
                        ? sessionNanos
                        : TimeUnit.MILLISECONDS.toNanos(request.rebalanceTimeoutMs()));
        Interest interest = coordinated.interest(
                context, request.groupId(), () -> Objects.requireNonNullElse(said.topics(), Set.of()));
        CompletableFuture<Void> stored =
                coordinated.storedMembers(request.groupId()).isEmpty()
                        ? interest.store()
                        : CompletableFuture.completedFuture(null); // the join is refused
        return stored.thenCompose(ok -> join(request, said, interest))
                .handle((joined, failure) -> failure == null
                        ? response(joined, version)
                        : failed(KafkaErrors.ofGroup(failure), said.memberId(), version));
    }

    private CompletableFuture<ClassicGroup.Joined> join(JoinGroupRequestData request, Joining said, Interest interest) {
        return groups.change(request.groupId(), group -> {
            CompletableFuture<ClassicGroup.Joined> round = join(request.groupId(), group, request.memberId(), said);
            group.setInterest(said.memberId(), interest);
            return round;
        });
    }

    static JoinGroupResponseData response(ClassicGroup.Joined joined, short version) {
        if (joined.error() != KafkaErrors.NONE) {
            return failed(joined.error(), joined.memberId(), version);
        }
        boolean skipsAssignment = version >= SKIPS_ASSIGNMENT;
        return new JoinGroupResponseData()
                .setGenerationId(joined.generation())
                .setProtocolType(joined.protocolType())
                .setProtocolName(joined.protocol())
                .setSkipAssignment(joined.isAssigned() && skipsAssignment)
                // An older client that leads would assign again.
                .setLeader(joined.isAssigned() && !skipsAssignment ? "" : joined.leader())
                .setMemberId(joined.memberId())
                .setMembers(joined.members().stream()
                        .map(member -> new JoinGroupResponseMember()
                                .setMemberId(member.id)
                                .setGroupInstanceId(member.instanceId())
                                .setMetadata(member.metadata(joined.protocol())))
                        .toList());
    }

    private CompletableFuture<ClassicGroup.Joined> join(
            String name, ClassicGroup group, String memberId, Joining said) {
        if (!coordinated.storedMembers(name).isEmpty()) {
            return CompletableFuture.completedFuture(
                    ClassicGroup.Joined.failed(KafkaErrors.INCONSISTENT_GROUP_PROTOCOL, memberId));
        }
        short refusal = group.isFenced(memberId, said.instanceId())
                ? KafkaErrors.FENCED_INSTANCE_ID
                : group.isFullFor(said)
                                || groups.bytes() + said.bytes() > BYTES_MAX
                                || !memory.tryGrow(group.growthBy(said))
                        ? KafkaErrors.GROUP_MAX_SIZE_REACHED
                        : KafkaErrors.NONE;
        return refusal == KafkaErrors.NONE
                ? group.join(said, System.nanoTime())
                : CompletableFuture.completedFuture(ClassicGroup.Joined.failed(refusal, memberId));
    }

    private static JoinGroupResponseData failed(short error, String memberId, short version) {
        return new JoinGroupResponseData()
                .setErrorCode(error)
                .setMemberId(memberId)
                .setProtocolName(version >= TYPE_NULLABLE ? null : "");
    }

    public CompletableFuture<SyncGroupResponseData> sync(RequestContext context, SyncGroupRequestData request) {
        short refusal = refusal(context, ConsumerGroupServiceGrpc.getHeartbeatMethod(), request.groupId());
        if (refusal != KafkaErrors.NONE) {
            return CompletableFuture.completedFuture(new SyncGroupResponseData().setErrorCode(refusal));
        }
        Map<String, byte[]> assignments = new HashMap<>();
        request.assignments().forEach(one -> assignments.put(one.memberId(), one.assignment()));
        return groups.change(
                        request.groupId(),
                        group -> group.isFenced(request.memberId(), request.groupInstanceId())
                                ? CompletableFuture.completedFuture(
                                        ClassicGroup.Synced.failed(KafkaErrors.FENCED_INSTANCE_ID))
                                : sync(group, request, assignments))
                .exceptionally(failure -> ClassicGroup.Synced.failed(KafkaErrors.ofGroup(failure)))
                .thenApply(one -> new SyncGroupResponseData()
                        .setErrorCode(one.error())
                        .setProtocolType(one.protocolType())
                        .setProtocolName(one.protocol())
                        .setAssignment(one.assignment()));
    }

    private CompletableFuture<ClassicGroup.Synced> sync(
            ClassicGroup group, SyncGroupRequestData request, Map<String, byte[]> assignments) {
        return memory.tryGrow(group.growthBy(assignments))
                ? group.sync(request.memberId(), request.generationId(), assignments, System.nanoTime())
                : CompletableFuture.completedFuture(ClassicGroup.Synced.failed(KafkaErrors.GROUP_MAX_SIZE_REACHED));
    }

    public CompletableFuture<HeartbeatResponseData> heartbeat(RequestContext context, HeartbeatRequestData request) {
        return admit(context, ConsumerGroupServiceGrpc.getHeartbeatMethod(), request.groupId())
                .thenApply(refusal -> new HeartbeatResponseData()
                        .setErrorCode(refusal == KafkaErrors.NONE ? heard(context, request) : refusal));
    }

    private short heard(RequestContext context, HeartbeatRequestData request) {
        Short error = groups.in(
                request.groupId(),
                group -> group.isFenced(request.memberId(), request.groupInstanceId())
                        ? KafkaErrors.FENCED_INSTANCE_ID
                        : group.heartbeat(request.memberId(), request.generationId(), System.nanoTime()));
        if (error != null && (error == KafkaErrors.NONE || error == KafkaErrors.REBALANCE_IN_PROGRESS)) {
            coordinated.heard(
                    context,
                    request.groupId(),
                    request.memberId(),
                    () -> groups.in(
                            request.groupId(), group -> group.leave(request.memberId(), null, System.nanoTime())));
        }
        return error == null ? KafkaErrors.NOT_COORDINATOR : error;
    }

    public CompletableFuture<LeaveGroupResponseData> leave(
            RequestContext context, LeaveGroupRequestData request, short version) {
        short refusal =
                refusalOfChange(context, ConsumerGroupServiceGrpc.getLeaveConsumerGroupMethod(), request.groupId());
        if (refusal != KafkaErrors.NONE) {
            return CompletableFuture.completedFuture(new LeaveGroupResponseData().setErrorCode(refusal));
        }
        String name = request.groupId();
        CompletableFuture<LeaveGroupResponseData> answer = version >= SEVERAL_MEMBERS
                        && !coordinated.storedMembers(name).isEmpty()
                ? removeStored(context, request)
                : groups.change(name, group -> CompletableFuture.completedFuture(leave(group, request, version)));
        // Clients look for the coordinator only after an error of the whole request.
        return answer.exceptionally(failure -> new LeaveGroupResponseData().setErrorCode(KafkaErrors.ofGroup(failure)));
    }

    /** Operators remove the members of the newer protocol with the same request. */
    private CompletableFuture<LeaveGroupResponseData> removeStored(
            RequestContext context, LeaveGroupRequestData request) {
        return coordinated.describe(context, request.groupId()).thenCompose(group -> {
            Map<String, String> byInstance = new HashMap<>();
            Set<String> ids = new HashSet<>();
            for (ConsumerGroupMember member : group.getMembersList()) {
                ids.add(member.getMemberId());
                if (!member.getInstanceId().isEmpty()) {
                    byInstance.put(member.getInstanceId(), member.getMemberId());
                }
            }
            LeaveGroupResponseData response = new LeaveGroupResponseData();
            List<CompletableFuture<Void>> removals = new ArrayList<>();
            for (MemberIdentity one : request.members()) {
                String id =
                        one.memberId().isEmpty() ? byInstance.getOrDefault(one.groupInstanceId(), "") : one.memberId();
                boolean isKnown = ids.remove(id);
                if (isKnown) {
                    removals.add(coordinated.leave(context, request.groupId(), id, false));
                }
                response.members().add(left(one, isKnown ? KafkaErrors.NONE : KafkaErrors.UNKNOWN_MEMBER_ID));
            }
            return GrpcFutures.all(removals).thenApply(ok -> response);
        });
    }

    private static MemberResponse left(MemberIdentity member, short error) {
        return new MemberResponse()
                .setMemberId(member.memberId())
                .setGroupInstanceId(member.groupInstanceId())
                .setErrorCode(error);
    }

    private static LeaveGroupResponseData leave(ClassicGroup group, LeaveGroupRequestData request, short version) {
        LeaveGroupResponseData response = new LeaveGroupResponseData();
        long now = System.nanoTime();
        if (version < SEVERAL_MEMBERS) {
            return response.setErrorCode(group.leave(request.memberId(), null, now));
        }
        request.members()
                .forEach(one ->
                        response.members().add(left(one, group.leave(one.memberId(), one.groupInstanceId(), now))));
        return response;
    }

    /**
     * Admits a commit, and completes when this node knows the members of the group, in all protocols.
     *
     * @return the code of the refusal, or {@link KafkaErrors#NONE}
     */
    CompletableFuture<Short> admitCommit(RequestContext context, String group) {
        return admit(context, ConsumerGroupServiceGrpc.getCommitOffsetsMethod(), group);
    }

    private CompletableFuture<Short> admit(RequestContext context, MethodDescriptor<?, ?> call, String group) {
        short refusal = refusal(context, call, group);
        return refusal != KafkaErrors.NONE
                ? CompletableFuture.completedFuture(refusal)
                : groups.activate(group)
                        .handle((ok, failure) -> failure == null ? KafkaErrors.NONE : KafkaErrors.ofGroup(failure));
    }

    /** Whether a member may commit offsets now, after {@link #admitCommit}: the code of the refusal, or {@link KafkaErrors#NONE}. */
    short mayCommit(OffsetCommitRequestData request) {
        Short error = groups.in(
                request.groupId(),
                group -> group.isFenced(request.memberId(), request.groupInstanceId())
                        ? KafkaErrors.FENCED_INSTANCE_ID
                        : group.mayCommit(request.memberId(), request.generationIdOrMemberEpoch(), System.nanoTime()));
        return error == null ? KafkaErrors.NOT_COORDINATOR : error;
    }
}
