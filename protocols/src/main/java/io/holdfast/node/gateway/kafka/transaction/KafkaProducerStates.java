package io.holdfast.node.gateway.kafka.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.ProducerView;
import io.holdfast.v1.ExpireTransactionRequest;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TransactionServiceGrpc;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;

/**
 * Shows Kafka's tools the producers of the partitions that this node leads, and aborts their transactions. It works on one partition of a
 * request after the other. Any thread.
 */
public final class KafkaProducerStates {
    private final KafkaContext gateway;

    public KafkaProducerStates(KafkaContext gateway) {
        this.gateway = gateway;
    }

    public CompletableFuture<DescribeProducersResponseData> describe(
            RequestContext context, DescribeProducersRequestData request) {
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        Set<TopicPartition> named = new HashSet<>();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (TopicRequest topic : request.topics()) {
            TopicResponse answers = new TopicResponse().setName(topic.name());
            response.topics().add(answers);
            for (int partition : topic.partitionIndexes()) {
                done = done.thenCompose(ok -> producers(context, topic.name(), partition, named))
                        .thenApply(found -> new PartitionResponse()
                                .setActiveProducers(found.stream()
                                        .map(KafkaProducerStates::state)
                                        .toList()))
                        .exceptionally(failure -> new PartitionResponse()
                                .setErrorCode(KafkaErrors.ofRead(failure))
                                .setErrorMessage(KafkaErrors.message(failure)))
                        .thenApply(answer -> answers.partitions().add(answer.setPartitionIndex(partition)));
            }
        }
        return done.thenApply(ok -> response);
    }

    /** @param named the earlier partitions of the request. Each can have thousands of producers */
    private CompletableFuture<List<ProducerView>> producers(
            RequestContext context, String topic, int index, Set<TopicPartition> named) {
        TopicPartition partition =
                TopicPartition.newBuilder().setTopic(topic).setPartition(index).build();
        if (!named.add(partition)) {
            throw Refusal.invalid("name each partition only once");
        }
        return gateway.partitions().producers(context, partition);
    }

    private static ProducerState state(ProducerView producer) {
        ProducerView.Open open = producer.open();
        return new ProducerState()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setLastSequence((int) (producer.nextSequence() - 1) & Integer.MAX_VALUE)
                .setLastTimestamp(producer.lastMs())
                .setCoordinatorEpoch(-1)
                .setCurrentTxnStartOffset(open == null ? -1 : open.firstOffset());
    }

    /**
     * Kafka aborts a transaction only in the named partition. Here it expires as a whole, so that no part of it can be committed. As in Kafka,
     * it is no error if the transaction has ended.
     */
    public CompletableFuture<WriteTxnMarkersResponseData> abort(
            RequestContext context, WriteTxnMarkersRequestData request) {
        WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
        Set<TopicPartition> named = new HashSet<>();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (WritableTxnMarker marker : request.markers()) {
            WritableTxnMarkerResult result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            response.markers().add(result);
            for (WritableTxnMarkerTopic topic : marker.topics()) {
                WritableTxnMarkerTopicResult answers = new WritableTxnMarkerTopicResult().setName(topic.name());
                result.topics().add(answers);
                for (int partition : topic.partitionIndexes()) {
                    done = done.thenCompose(ok -> producers(context, topic.name(), partition, named))
                            .thenCompose(found -> abort(context, marker, found))
                            .exceptionally(
                                    failure -> KafkaErrors.ofCoordinator(failure, KafkaErrors.NOT_LEADER_OR_FOLLOWER))
                            .thenApply(code -> answers.partitions()
                                    .add(new WritableTxnMarkerPartitionResult()
                                            .setPartitionIndex(partition)
                                            .setErrorCode(code)));
                }
            }
        }
        return done.thenApply(ok -> response);
    }

    private CompletableFuture<Short> abort(
            RequestContext context, WritableTxnMarker marker, List<ProducerView> producers) {
        if (marker.transactionResult()) {
            throw Refusal.invalid("only its producer can commit a transaction");
        }
        for (ProducerView producer : producers) {
            ProducerView.Open open = producer.open();
            if (producer.id() == marker.producerId() && open != null) {
                return producer.epoch() == marker.producerEpoch()
                        ? expire(context, open)
                        : CompletableFuture.completedFuture(KafkaErrors.INVALID_PRODUCER_EPOCH);
            }
        }
        return CompletableFuture.completedFuture(KafkaErrors.NONE);
    }

    private CompletableFuture<Short> expire(RequestContext context, ProducerView.Open open) {
        ExpireTransactionRequest request = ExpireTransactionRequest.newBuilder()
                .setId(open.transactionalId())
                .setNumber(open.number())
                .build();
        return gateway.operations()
                .call(context, TransactionServiceGrpc.getExpireTransactionMethod(), request)
                .thenApply(expired -> KafkaErrors.NONE);
    }
}
