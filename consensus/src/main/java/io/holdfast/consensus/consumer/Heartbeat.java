package io.holdfast.consensus.consumer;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupReport;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.SubscribedTopic;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat that is being processed.
 *
 * @param config settings for the group if this heartbeat creates it, including defaults
 * @param topicsMustExist whether to refuse names of topics that do not exist
 * @param takesAtOnce whether the member takes a partition without waiting for its parent or its staged offsets
 * @param receivedMs on the clock of {@link Sessions}
 * @param deadlineNanos time by which to answer even if nothing has changed
 */
record Heartbeat(
        HeartbeatRequest request,
        ConsumerGroupConfig config,
        boolean topicsMustExist,
        boolean takesAtOnce,
        long receivedMs,
        long deadlineNanos) {
    static final int MEMBERS_MAX = 2000;
    private static final Duration JOIN_AGAIN_AFTER = Duration.ofSeconds(1);

    /** The operation that must be written before the heartbeat can be answered; null if there is none. */
    @Nullable
    ConsumerGroupOperation needs(ConsumerGroupTable table, TopicSource topics) {
        ConsumerGroupOperation.Builder operation =
                ConsumerGroupOperation.newBuilder().setGroup(request.getGroup());
        ConsumerGroupState state = table.state(request.getGroup());
        if (state == null) {
            if (!request.getJoin() || !request.hasCreateWith()) {
                throw ConsumerGroupViews.notFound(request.getGroup());
            }
            checkTopics(topics);
            return operation
                    .setCreate(
                            ConsumerGroupCreate.newBuilder().setConfig(config).setNextTopicId(topics.nextTopicId()))
                    .build();
        }
        GroupMember member = state.member(request.getMemberId());
        if (member == null ? !request.getJoin() : member.isAway()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_MEMBER_FENCED,
                    "stop processing and join with a new member id: '" + request.getMemberId()
                            + "' is not a member of consumer group '" + request.getGroup() + "' now");
        }
        if (member == null && state.members().size() >= MEMBERS_MAX) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "wait until other members have left: consumer group '" + request.getGroup()
                            + "' has reached its limit of " + MEMBERS_MAX,
                    JOIN_AGAIN_AFTER);
        }
        if (member == null
                || member.differs(request.getRack(), request.getTopicsList())
                || (takesAtOnce && !member.takesAtOnce())) {
            checkTopics(topics);
            return operation
                    .setJoin(ConsumerGroupJoin.newBuilder()
                            .setMember(request.getMemberId())
                            .setInstance(request.getInstanceId())
                            .setRack(request.getRack())
                            .setTakesAtOnce(takesAtOnce)
                            .addAllTopics(request.getTopicsList()))
                    .build();
        }
        ConsumerGroupReport report = report(state);
        return state.frees(report) ? operation.setReport(report).build() : null;
    }

    private void checkTopics(TopicSource topics) {
        for (String name : request.getTopicsList()) {
            if (topicsMustExist && !name.endsWith("*") && topics.topic(name) == null) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                        "create topic '" + name + "' first: it does not exist");
            }
        }
    }

    private ConsumerGroupReport report(ConsumerGroupState state) {
        ConsumerGroupReport.Builder report = ConsumerGroupReport.newBuilder()
                .setMember(request.getMemberId())
                .setSeenVersion(request.getSeenVersion());
        Map<String, Long> ids = new HashMap<>();
        state.topics().values().forEach(topic -> ids.put(topic.getName(), topic.getTopicId()));
        for (io.holdfast.v1.Ownership owned : request.getOwnedList()) {
            long named = owned.getPartition().getTopicId();
            Long topicId = named == 0 ? ids.get(owned.getPartition().getTopic()) : Long.valueOf(named);
            if (topicId == null || !ids.containsValue(topicId)) {
                report.setOthers(true);
            } else {
                report.addOwned(OwnedPartition.newBuilder()
                        .setTopicId(topicId)
                        .setPartition(owned.getPartition().getPartition())
                        .setOwnershipEpoch(owned.getOwnershipEpoch()));
            }
        }
        return report.build();
    }

    /** The answer; null if nothing has changed and the deadline has not passed. */
    @Nullable
    HeartbeatResponse answer(ConsumerGroupTable table) {
        ConsumerGroupState state = table.state(request.getGroup());
        GroupMember member = state == null ? null : state.member(request.getMemberId());
        boolean isDue = System.nanoTime() - deadlineNanos >= 0;
        if (state == null || member == null || (!isNews(state, member) && !isDue)) {
            return null;
        }
        HeartbeatResponse.Builder answer = HeartbeatResponse.newBuilder()
                .setVersion(state.version())
                .setSessionTimeout(Durations.fromMillis(ConsumerGroupConfigs.sessionMs(state.config())));
        for (Ownership partition : state.heldBy(member.id())) {
            SubscribedTopic topic = state.topics().get(partition.name().topicId());
            if (topic != null) {
                answer.addAssigned(AssignedPartition.newBuilder()
                        .setOwnership(io.holdfast.v1.Ownership.newBuilder()
                                .setPartition(TopicPartition.newBuilder()
                                        .setTopic(topic.getName())
                                        .setTopicId(topic.getTopicId())
                                        .setPartition(partition.name().partition()))
                                .setOwnershipEpoch(partition.epoch()))
                        .setStart(start(state, topic, partition)));
            }
        }
        return answer.build();
    }

    boolean hasNews(ConsumerGroupTable table) {
        ConsumerGroupState state = table.state(request.getGroup());
        GroupMember member = state == null ? null : state.member(request.getMemberId());
        return state != null && member != null && isNews(state, member);
    }

    private boolean isNews(ConsumerGroupState state, GroupMember member) {
        boolean isFirst = request.getSeenVersion() == 0;
        // The leader assigns within milliseconds. Without this wait, a new member would first get no partitions.
        return member.viewVersion() > request.getSeenVersion() && !(isFirst && state.isUnassigned());
    }

    /** The position at which an owner starts to read. */
    static Start start(ConsumerGroupState state, SubscribedTopic topic, Ownership partition) {
        Long committed = partition.committed();
        if (committed != null) {
            return Start.newBuilder().setOffset(committed).build();
        }
        return partition.name().partition() < topic.getEarlyPartitions()
                ? state.config().getStart()
                : Start.newBuilder().setEarliest(true).build();
    }
}
