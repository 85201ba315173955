package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.OffsetSearch;
import io.holdfast.protocols.kafka.ServedPartitions;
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

/** Tells Kafka's consumers where a leader epoch ends: with the log, since a topic has only one. Any thread. */
public final class KafkaEpochs {
    private final ServedPartitions partitions;

    public KafkaEpochs(ServedPartitions partitions) {
        this.partitions = partitions;
    }

    /** Whether a client names a current epoch that the partition has not reached. */
    static boolean isAhead(int asked, int current) {
        return current != TopicView.NO_EPOCH && asked > current;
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

    /** The end must include all records, also those of open transactions. A consumer takes an end before its position for lost records. */
    private CompletableFuture<EpochEndOffset> end(
            RequestContext context, String topic, OffsetForLeaderPartition asked, EpochEndOffset answer) {
        TopicPartition partition = TopicPartition.newBuilder()
                .setTopic(topic)
                .setPartition(asked.partition())
                .build();
        OffsetSearch search;
        try {
            search = partitions.toSearch(context, partition, true, false);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        int current = search.topic().leaderEpoch();
        if (isAhead(asked.currentLeaderEpoch(), current)) {
            return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_LEADER_EPOCH));
        }
        if (asked.leaderEpoch() >= 0 && asked.leaderEpoch() < current) { // of a deleted topic with this name
            return CompletableFuture.completedFuture(
                    answer.setLeaderEpoch(asked.leaderEpoch()).setEndOffset(0));
        }
        int epoch = current == TopicView.NO_EPOCH ? asked.leaderEpoch() : current;
        return search.end().thenApply(end -> answer.setLeaderEpoch(epoch).setEndOffset(end));
    }
}
