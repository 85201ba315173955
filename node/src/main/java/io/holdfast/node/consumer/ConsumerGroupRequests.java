package io.holdfast.node.consumer;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupConfigs;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.GroupNames;
import io.holdfast.record.TopicNames;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.SeekTarget;
import io.holdfast.v1.Start;
import java.util.regex.Pattern;

/** Validates requests about consumer groups, and fills in defaults. */
final class ConsumerGroupRequests {

    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]{0," + TopicNames.CHARACTERS_MAX + "}\\*?");

    private static final int TOPICS_MAX = 100;
    private static final int PARTITIONS_MAX = 100_000;
    private static final long SESSION_MS_DEFAULT = 10_000;
    private static final long TIMEOUT_MS_MIN = 1_000;
    private static final long SESSION_MS_MAX = 600_000;
    private static final long REBALANCE_MS_MAX = 3_600_000;
    private static final long WAIT_MS_MAX = 5_000;

    private ConsumerGroupRequests() {}

    static void check(HeartbeatRequest request) {
        GroupNames.checkMember(request.getGroup(), request.getMemberId());
        if (request.getTopicsCount() < 1 || request.getTopicsCount() > TOPICS_MAX) {
            throw Refusal.invalid("subscribe to 1 to " + TOPICS_MAX + " topics or prefixes");
        }
        for (String topic : request.getTopicsList()) {
            if (topic.isEmpty() || !TOPIC.matcher(topic).matches()) {
                throw Refusal.invalid(
                        "subscribe to topics by name, or by prefix with a * at the end: '" + topic + "' is neither");
            }
        }
        GroupNames.checkPlace(request.getInstanceId(), request.getRack());
        if (request.getOwnedCount() > PARTITIONS_MAX) {
            throw Refusal.invalid("report at most " + PARTITIONS_MAX + " owned partitions");
        }
    }

    static void check(CommitOffsetsRequest request) {
        GroupNames.checkMember(request.getGroup(), request.getMemberId());
        if (request.getOffsetsCount() > PARTITIONS_MAX) {
            throw Refusal.invalid("commit at most " + PARTITIONS_MAX + " offsets at once");
        }
        if (request.getOffsetsList().stream().anyMatch(commit -> commit.getOffset() < 0)) {
            throw Refusal.invalid("commit offsets of 0 or more");
        }
    }

    static void check(SeekConsumerGroupRequest request) {
        for (SeekTarget target : request.getTargetsList()) {
            GroupNames.checkMetadata(target.getMetadata());
            if (target.getTo().getAtCase() == Start.AtCase.AT_NOT_SET) {
                throw Refusal.invalid("set the new position: an offset, a time, earliest or latest");
            }
        }
    }

    static long waitMs(HeartbeatRequest request) {
        return Bounds.millis("wait", request.getWait(), 0, WAIT_MS_MAX);
    }

    /** Validates a configuration and fills in the defaults. */
    static ConsumerGroupConfig complete(ConsumerGroupConfig config) {
        if (config.getStart().hasOffset()) {
            throw Refusal.invalid(
                    "start a consumer group at earliest, latest or a time: an offset applies to one partition,"
                            + " so use a seek for it");
        }
        ConsumerGroupConfig.Builder full = config.toBuilder();
        if (config.getStart().getAtCase() == Start.AtCase.AT_NOT_SET) {
            full.setStart(Start.newBuilder().setEarliest(true));
        }
        full.setSessionTimeout(Durations.fromMillis(
                config.hasSessionTimeout()
                        ? Bounds.millis("session_timeout", config.getSessionTimeout(), TIMEOUT_MS_MIN, SESSION_MS_MAX)
                        : SESSION_MS_DEFAULT));
        full.setRebalanceTimeout(Durations.fromMillis(
                config.hasRebalanceTimeout()
                        ? Bounds.millis(
                                "rebalance_timeout", config.getRebalanceTimeout(), TIMEOUT_MS_MIN, REBALANCE_MS_MAX)
                        : ConsumerGroupConfigs.REBALANCE_MS_DEFAULT));
        return full.build();
    }
}
