package io.holdfast.node.gateway.kafka.group;

import com.google.common.collect.Maps;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.group.ClassicMember.Joining;
import io.holdfast.node.gateway.kafka.group.ClassicMember.Protocol;
import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.node.gateway.kafka.wire.FindCoordinatorResponses;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayGroups;
import io.holdfast.protocols.kafka.GatewayGroups.Interest;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.MemberMemory;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TopicPartition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Knows the members of the groups of Kafka's consumers that this node coordinates: those whose shard it leads. Any thread.
 */
public final class KafkaGroups implements GatewayGroups.Members, AutoCloseable {
    private static final long TICK_MS = 100;
    private static final int SESSION_MS_MAX = 1_800_000;
    /** Of all groups of this node together. */
    private static final long BYTES_MAX = 64 << 20;

    private static final short MEMBER_ID_FIRST = 4;
    private static final short SEVERAL_MEMBERS = 3;
    private static final short TYPE_NULLABLE = 7;
    private static final short SKIPS_ASSIGNMENT = 9;
    /** Generations begin at the seconds since then, so that a new coordinator counts from higher ones than the last. */
    private static final Instant GENERATIONS_SINCE = Instant.parse("2026-01-01T00:00:00Z");

    private final GatewayGroups coordinated;
    private final MemberMemory memory;
    private final Map<String, ClassicGroup> groups = new HashMap<>();
    private final EmptyGroups emptied = new EmptyGroups();
    private final RepeatedTask ticks;

    public KafkaGroups(KafkaContext gateway) {
        this.coordinated = gateway.groups();
        this.memory = gateway.memberMemory();
        coordinated.setOutsideMembers(this, this::interests);
        this.ticks =
                new RepeatedTask(this::tick, () -> !groups.isEmpty(), TICK_MS, gateway.executor(), gateway.timer());
    }

    @Override
    public synchronized Set<String> groups() {
        return Set.copyOf(Maps.filterValues(groups, group -> !group.isEmpty()).keySet());
    }

    @Override
    public boolean hasMembers(String group) {
        return view(group) != null;
    }

    @Override
    public Map<ConsumerGroupMember, List<TopicPartition>> members(String group) {
        ClassicGroup.View view = view(group);
        return view == null ? Map.of() : ClassicAssignments.of(view);
    }

    private synchronized List<Interest> interests() {
        return groups.values().stream().flatMap(ClassicGroup::interests).toList();
    }

    private synchronized void tick() {
        long now = System.nanoTime();
        groups.entrySet().removeIf(entry -> {
            ClassicGroup group = entry.getValue();
            // Others can have joined while the first member here did.
            if (!coordinated.isCoordinatedHere(entry.getKey())
                    || !coordinated.storedMembers(entry.getKey()).isEmpty()) {
                group.close();
                return true;
            }
            String type = group.protocolType();
            group.tick(now);
            rememberIfEmptied(entry.getKey(), group, type);
            return group.isEmpty();
        });
        memory.set(groups.entrySet().stream()
                .mapToLong(group -> group.getKey().length() + group.getValue().heapBytes())
                .sum());
    }

    /** Runs an action on a group, one at a time; null if another node coordinates it. */
    private synchronized <T> @Nullable T in(String name, Function<ClassicGroup, T> action) {
        if (!coordinated.isCoordinatedHere(name)) {
            return null;
        }
        ClassicGroup group = groups.computeIfAbsent(
                name, key -> new ClassicGroup((int) GENERATIONS_SINCE.until(WallClock.now(), ChronoUnit.SECONDS)));
        String type = group.protocolType();
        T result = action.apply(group);
        rememberIfEmptied(name, group, type);
        return result;
    }

    /** @param typeBefore the protocol type of the group before a change; empty if it had no members */
    private void rememberIfEmptied(String name, ClassicGroup group, String typeBefore) {
        if (!group.isEmpty()) {
            emptied.remove(name);
        } else if (!typeBefore.isEmpty() && !coordinated.isStored(name)) {
            emptied.add(name, typeBefore, System.nanoTime());
        }
    }

    /** The groups that recently lost their last member and are not stored, by name. */
    synchronized Map<String, ClassicGroup.View> emptyViews() {
        return emptied.views(System.nanoTime(), name -> !coordinated.isCoordinatedHere(name));
    }

    /** Forgets one of {@link #emptyViews}; false if the group is not among them. */
    synchronized boolean forgetEmpty(String name) {
        return emptied.remove(name);
    }

    /** The groups that have members, by name. */
    synchronized Map<String, ClassicGroup.View> views() {
        Map<String, ClassicGroup.View> views = new HashMap<>();
        groups.forEach((name, group) -> {
            if (!group.isEmpty()) {
                views.put(name, group.view());
            }
        });
        return views;
    }

    /** A group that has members; null if it has none here. */
    synchronized ClassicGroup.@Nullable View view(String name) {
        ClassicGroup group = groups.get(name);
        return group == null || group.isEmpty() ? null : group.view();
    }

    /** Whether a member of a group may subscribe to a topic. */
    synchronized boolean isRead(String name, String topic) {
        ClassicGroup group = groups.get(name);
        return group != null && group.mayRead(topic);
    }

    /** Why a client may not be in a group; {@link KafkaErrors#NONE} if it may. */
    short refusal(RequestContext context, MethodDescriptor<?, ?> call, String group) {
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
            coordinated.admitAmong(context, call, () -> interestsOf(group));
            return KafkaErrors.NONE;
        } catch (Refusal e) {
            return KafkaErrors.ofGroup(e);
        }
    }

    private synchronized List<Interest> interestsOf(String name) {
        ClassicGroup group = groups.get(name);
        return group == null ? List.of() : group.interests().toList();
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
        CompletableFuture<ClassicGroup.Joined> joined = in(request.groupId(), group -> {
            CompletableFuture<ClassicGroup.Joined> round = join(request.groupId(), group, request.memberId(), said);
            group.setInterest(said.memberId(), interest);
            return round;
        });
        return joined != null
                ? joined
                : CompletableFuture.completedFuture(
                        ClassicGroup.Joined.failed(KafkaErrors.NOT_COORDINATOR, said.memberId()));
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
        long bytes = groups.values().stream().mapToLong(ClassicGroup::bytes).sum();
        short refusal = group.isFenced(memberId, said.instanceId())
                ? KafkaErrors.FENCED_INSTANCE_ID
                : group.isFullFor(said) || bytes + said.bytes() > BYTES_MAX || !memory.tryGrow(group.growthBy(said))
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
        CompletableFuture<ClassicGroup.Synced> synced = in(
                request.groupId(),
                group -> group.isFenced(request.memberId(), request.groupInstanceId())
                        ? CompletableFuture.completedFuture(ClassicGroup.Synced.failed(KafkaErrors.FENCED_INSTANCE_ID))
                        : sync(group, request, assignments));
        if (synced == null) {
            return CompletableFuture.completedFuture(
                    new SyncGroupResponseData().setErrorCode(KafkaErrors.NOT_COORDINATOR));
        }
        return synced.thenApply(one -> new SyncGroupResponseData()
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

    public HeartbeatResponseData heartbeat(RequestContext context, HeartbeatRequestData request) {
        short refusal = refusal(context, ConsumerGroupServiceGrpc.getHeartbeatMethod(), request.groupId());
        if (refusal != KafkaErrors.NONE) {
            return new HeartbeatResponseData().setErrorCode(refusal);
        }
        Short error = in(
                request.groupId(),
                group -> group.isFenced(request.memberId(), request.groupInstanceId())
                        ? KafkaErrors.FENCED_INSTANCE_ID
                        : group.heartbeat(request.memberId(), request.generationId(), System.nanoTime()));
        if (error != null && (error == KafkaErrors.NONE || error == KafkaErrors.REBALANCE_IN_PROGRESS)) {
            coordinated.heard(
                    context,
                    request.groupId(),
                    request.memberId(),
                    () -> leave(request.groupId(), request.memberId(), null));
        }
        return new HeartbeatResponseData().setErrorCode(error == null ? KafkaErrors.NOT_COORDINATOR : error);
    }

    public LeaveGroupResponseData leave(RequestContext context, LeaveGroupRequestData request, short version) {
        LeaveGroupResponseData response = new LeaveGroupResponseData();
        short refusal =
                refusalOfChange(context, ConsumerGroupServiceGrpc.getLeaveConsumerGroupMethod(), request.groupId());
        if (refusal != KafkaErrors.NONE) {
            return response.setErrorCode(refusal);
        }
        if (!coordinated.isCoordinatedHere(
                request.groupId())) { // clients look for the coordinator only after an error of the whole request
            return response.setErrorCode(KafkaErrors.NOT_COORDINATOR);
        }
        if (version < SEVERAL_MEMBERS) {
            response.setErrorCode(leave(request.groupId(), request.memberId(), null));
        } else {
            request.members()
                    .forEach(one -> response.members()
                            .add(new MemberResponse()
                                    .setMemberId(one.memberId())
                                    .setGroupInstanceId(one.groupInstanceId())
                                    .setErrorCode(leave(request.groupId(), one.memberId(), one.groupInstanceId()))));
        }
        return response;
    }

    private short leave(String name, String memberId, @Nullable String instanceId) {
        Short error = in(name, group -> group.leave(memberId, instanceId, System.nanoTime()));
        return error == null ? KafkaErrors.NOT_COORDINATOR : error;
    }

    /** Whether a member may commit offsets now: the code of the refusal, or {@link KafkaErrors#NONE}. */
    short mayCommit(RequestContext context, OffsetCommitRequestData request) {
        short refusal = refusal(context, ConsumerGroupServiceGrpc.getCommitOffsetsMethod(), request.groupId());
        if (refusal != KafkaErrors.NONE) {
            return refusal;
        }
        Short error = in(
                request.groupId(),
                group -> group.isFenced(request.memberId(), request.groupInstanceId())
                        ? KafkaErrors.FENCED_INSTANCE_ID
                        : group.mayCommit(request.memberId(), request.generationIdOrMemberEpoch(), System.nanoTime()));
        return error == null ? KafkaErrors.NOT_COORDINATOR : error;
    }

    @Override
    public void close() {
        ticks.close();
    }
}
