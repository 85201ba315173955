package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.OpenProducerResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Sends records with rising numbers, such as their positions in a source, to one partition of a topic with {@code deduplicate}. The
 * partition remembers the last number under the producer's name, so a restarted application stores no record twice. Blocks. Not thread-safe.
 * It needs no closing.
 */
public final class NumberedProducer {
    private final UnaryCalls calls;
    private final TopicPartition partition;
    private final Sequence producer;
    private long lastNumber;
    private long nextSequence;
    private boolean hasFailed;

    NumberedProducer(UnaryCalls calls, String name, TopicPartition partition) {
        this.calls = calls;
        this.partition = partition;
        OpenProducerRequest request = OpenProducerRequest.newBuilder()
                .setName(name)
                .setPartition(CommonMessages.toProto(partition))
                .build();
        OpenProducerResponse opened =
                calls.repeat(LogServiceGrpc::newBlockingStub, service -> service.openProducer(request));
        lastNumber = opened.getLastNumber();
        producer = Sequence.newBuilder()
                .setProducerId(opened.getProducerId())
                .setEpoch(opened.getEpoch())
                .setProducerName(name)
                .build();
    }

    /** The highest number that is known to be stored; -1 if there is none. */
    public long lastNumber() {
        return lastNumber;
    }

    /**
     * Stores the records whose numbers are above {@link #lastNumber}, in the order of their numbers. They must fit into one batch.
     *
     * @param byNumber records for the topic of this producer, with numbers of 0 or more. All go to its partition
     * @throws HoldfastException if some may not be stored. Continue with a new producer, after its last number
     */
    public void send(Map<Long, ProducerRecord> byNumber) {
        if (hasFailed) {
            throw new IllegalStateException("open the producer again: an earlier record has failed");
        }
        byNumber.forEach((number, record) -> {
            if (number < 0 || !record.topic().equals(partition.topic())) {
                throw new IllegalArgumentException(
                        "send records for '" + partition.topic() + "', with numbers of 0 or more");
            }
        });
        NavigableMap<Long, ProducerRecord> fresh = new TreeMap<>(byNumber).tailMap(lastNumber, false);
        if (fresh.isEmpty()) {
            return;
        }
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setSequence(producer.toBuilder().setFirstSequence(nextSequence).addAllNumbers(fresh.keySet()))
                .addAllRecords(
                        fresh.values().stream().map(RecordMessages::toProto).toList())
                .build();
        hasFailed = true;
        PublishResponse response = calls.repeat(LogServiceGrpc::newBlockingStub, service -> service.publish(request));
        for (PublishResult result : response.getResultsList()) {
            if (result.hasError()) {
                throw GrpcErrors.of(result.getError()).afterUnknown();
            }
        }
        hasFailed = false;
        nextSequence += fresh.size();
        lastNumber = fresh.lastKey();
    }
}
