package io.holdfast.node.gateway.kafka.log;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.node.gateway.BatchStream;
import io.holdfast.node.gateway.BatchTargets;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.transaction.TransactionCall;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TopicPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Writes the batches of one connection, through a {@link BatchStream}. Whatever {@code acks} says, an answer means that a majority
 * has flushed the batch. Called by one thread at a time; answers come on others.
 */
public final class KafkaProduce {
    /** Of one request. Each needs far more memory than the smallest one has bytes. */
    private static final int BATCHES_MAX = 1 << 15;

    private static final short INVALID_TIMESTAMP = 32;

    private final GatewayOperations operations;
    private final KafkaSequences sequences;
    private final PipelinedBatches pipelined;
    private @Nullable BatchStream stream;
    /** How many more batches the current request may have. */
    private int batchesLeft;

    /** Of the current request. */
    private @Nullable RequestContext context;

    public KafkaProduce(GatewayContext gateway) {
        BatchTargets targets = gateway.partitions().newTargets();
        this.operations = gateway.operations();
        this.sequences = new KafkaSequences(
                (partition, producerId, epoch) -> targets.nextSequence(context(), partition, producerId, epoch));
        this.pipelined = PipelinedBatches.of(
                gateway.catalog(), partition -> targets.hasOneReplica(context(), partition.getTopic()));
    }

    private RequestContext context() {
        return Objects.requireNonNull(context);
    }

    /** Completes with null if the client wants no answer. */
    public CompletableFuture<@Nullable ProduceResponseData> produce(
            RequestContext context, ProduceRequestData request, TransactionCall call) {
        this.context = context;
        ProduceResponseData response = new ProduceResponseData();
        List<CompletableFuture<PartitionProduceResponse>> partitions = new ArrayList<>();
        batchesLeft = BATCHES_MAX;
        for (TopicProduceData topic : request.topicData()) {
            TopicProduceResponse answers = new TopicProduceResponse().setName(topic.name());
            response.responses().add(answers);
            for (PartitionProduceData partition : topic.partitionData()) {
                partitions.add(store(topic.name(), partition, request.transactionalId(), call)
                        .thenApply(stored -> {
                            synchronized (answers) {
                                answers.partitionResponses().add(stored);
                            }
                            return stored;
                        }));
            }
        }
        return CompletableFuture.allOf(partitions.toArray(CompletableFuture[]::new))
                .thenApply(ok -> {
                    if (request.acks() != 0) {
                        return response;
                    }
                    if (partitions.stream().anyMatch(one -> one.join().errorCode() != KafkaErrors.NONE)) {
                        throw new IllegalStateException("a batch was not stored, and the client wants no answers");
                    }
                    return null;
                });
    }

    private CompletableFuture<PartitionProduceResponse> store(
            String topic, PartitionProduceData partition, @Nullable String transactionalId, TransactionCall call) {
        PartitionProduceResponse answer =
                new PartitionProduceResponse().setIndex(partition.index()).setBaseOffset(-1);
        if (!(partition.records() instanceof MemoryRecords records)) {
            return CompletableFuture.completedFuture(answer);
        }
        TopicPartition target = TopicPartition.newBuilder()
                .setTopic(topic)
                .setPartition(partition.index())
                .build();
        CompletableFuture<PartitionProduceResponse> result = CompletableFuture.completedFuture(answer);
        ByteBuffer all = records.buffer().duplicate();
        while (all.hasRemaining()) {
            if (batchesLeft == 0) {
                return result.thenApply(before -> before.setErrorCode(KafkaErrors.INVALID_REQUEST)
                        .setErrorMessage("send at most " + BATCHES_MAX + " batches in a request"));
            }
            batchesLeft--;
            int size = RecordBatch.sizeAt(all);
            // What is not a batch is refused as one, with the reason.
            int taken = size < RecordBatch.HEADER_BYTES || size > all.remaining() ? all.remaining() : size;
            ByteBuffer batch = all.slice(all.position(), taken);
            all.position(all.position() + taken);
            result = result.thenCombine(
                    send(target, batch, transactionalId, call),
                    (before, next) -> next.hasError()
                            ? refused(before, batch, next.getError(), transactionalId == null ? null : call)
                            : add(before, next.getStored()));
        }
        return result;
    }

    private CompletableFuture<PublishStreamResponse> send(
            TopicPartition target, ByteBuffer batch, @Nullable String transactionalId, TransactionCall call) {
        PublishStreamRequest.Builder request =
                PublishStreamRequest.newBuilder().setPartition(target).setBatch(UnsafeByteOperations.unsafeWrap(batch));
        Sequence sequence = batch.remaining() < RecordBatch.HEADER_BYTES ? null : sequences.of(target, batch);
        if (sequence != null && transactionalId != null) {
            request.setTransaction(
                    call.transaction(transactionalId, sequence.getProducerId(), (short) sequence.getEpoch()));
        }
        return sequence == null
                ? stream().publish(request)
                : pipelined.send(
                        target,
                        sequence,
                        new RecordBatch(batch).recordCount(),
                        place -> stream().publish(request.setSequence(place)));
    }

    private BatchStream stream() {
        if (stream == null) {
            stream = new BatchStream(operations, context().withSmallWindow());
        }
        return stream;
    }

    /** @param call null outside of a transaction */
    private static PartitionProduceResponse refused(
            PartitionProduceResponse before, ByteBuffer batch, ItemError error, @Nullable TransactionCall call) {
        short code = BatchStream.refusesTimestamp(error) ? INVALID_TIMESTAMP : KafkaErrors.ofBatch(error, batch);
        return before.setErrorCode(call == null ? code : call.code(error, code))
                .setErrorMessage(error.getMessage())
                .setLogStartOffset(0); // without it, a producer that was forgotten repeats the same batch
    }

    private static PartitionProduceResponse add(PartitionProduceResponse before, BatchStored stored) {
        return before.baseOffset() >= 0 || before.errorCode() != KafkaErrors.NONE
                ? before
                : before.setBaseOffset(
                                stored.getOffsetUnknown() ? -1 : stored.getFirstOffset() - stored.getAlreadyStored())
                        .setLogAppendTimeMs(
                                stored.hasRecordTimestamp() ? Headers.millis(stored.getRecordTimestamp()) : -1)
                        .setLogStartOffset(0);
    }

    /** Ends the stream when all batches have their result. */
    public void close() {
        if (stream != null) {
            stream.close();
        }
    }
}
