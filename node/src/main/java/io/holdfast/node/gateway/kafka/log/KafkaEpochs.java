package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.log.LeaderEpochs;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;

/** Tells consumers where a leader epoch ends: with the log, since a topic has only one ({@link LeaderEpochs}). Any thread. */
public final class KafkaEpochs {
    private final NodeContext node;
    private final GatewayOperations operations;

    public KafkaEpochs(NodeContext node, GatewayOperations operations) {
        this.node = node;
        this.operations = operations;
    }

    /** Whether a client names a current epoch that the partition has not reached. */
    static boolean isAhead(int asked, int current) {
        return current != LeaderEpochs.NONE && asked > current;
    }

    public CompletableFuture<OffsetForLeaderEpochResponseData> ends(
            RequestContext context, OffsetForLeaderEpochRequestData request) {
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        List<CompletableFuture<EpochEndOffset>> lookups = new ArrayList<>();
        for (OffsetForLeaderTopic topic : request.topics()) {
            OffsetForLeaderTopicResult answers = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            response.topics().add(answers);
            for (OffsetForLeaderPartition asked : topic.partitions()) {
                EpochEndOffset answer = new EpochEndOffset().setPartition(asked.partition());
                answers.partitions().add(answer);
                lookups.add(end(context, topic.topic(), asked, answer)
                        .exceptionally(failure -> answer.setErrorCode(KafkaErrors.ofLookup(failure))));
            }
        }
        return GrpcFutures.all(lookups).thenApply(ok -> response);
    }

    /** The end must include all committed records. A consumer takes an end before its position for lost records. */
    private CompletableFuture<EpochEndOffset> end(
            RequestContext context, String topic, OffsetForLeaderPartition asked, EpochEndOffset answer) {
        TopicPartition partition = TopicPartition.newBuilder()
                .setTopic(topic)
                .setPartition(asked.partition())
                .build();
        try {
            node.access().check(context, "LookupOffsets", Need.topic(Action.ACTION_DESCRIBE, topic));
            LedReplicas.find(node.state(), partition);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        int current = LeaderEpochs.of(node.state().image().topic(topic));
        if (isAhead(asked.currentLeaderEpoch(), current)) {
            return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_LEADER_EPOCH));
        }
        if (asked.leaderEpoch() >= 0 && asked.leaderEpoch() < current) { // of a deleted topic with this name
            return CompletableFuture.completedFuture(
                    answer.setLeaderEpoch(asked.leaderEpoch()).setEndOffset(0));
        }
        int epoch = current == LeaderEpochs.NONE ? asked.leaderEpoch() : current;
        return KafkaOffsetLookup.end(operations, context, partition)
                .thenApply(end -> answer.setLeaderEpoch(epoch).setEndOffset(end));
    }
}
