package io.holdfast.node.gateway.kafka.log;

import com.google.common.base.Suppliers;
import io.holdfast.consensus.WakeUps;
import io.holdfast.node.gateway.kafka.transaction.TransactionCall;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.log.BatchWriter;
import io.holdfast.node.log.BatchWriter.Outcome;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TransactionRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Translates the batches of one connection for the {@link BatchWriter}. Whatever {@code acks} says, an answer means that a majority has
 * flushed the batch. Called by one thread at a time; answers come on others.
 */
public final class KafkaProduce {
    /** Of one request. Each needs far more memory than the smallest one has bytes. */
    private static final int BATCHES_MAX = 1 << 15;
    /** A request with more would keep the other connections of its thread waiting. */
    private static final int QUICK_BATCHES_MAX = 1 << 10;

    private static final short INVALID_TIMESTAMP = 32;

    private final BatchWriter writer;
    private final PipelinedBatches pipelined;

    public KafkaProduce(KafkaContext gateway) {
        this.writer = gateway.batches();
        this.pipelined = new PipelinedBatches();
    }

    /** Whether {@link #produce} would neither block nor take long. */
    public boolean isQuick(RequestContext context, ProduceRequestData request) {
        if (request.transactionalId() != null) {
            return false;
        }
        int batches = 0;
        for (TopicProduceData topic : request.topicData()) {
            batches += topic.partitionData().size();
            if (batches > QUICK_BATCHES_MAX || topic.partitionData().isEmpty()) {
                return false;
            }
            BatchWriter.QuickCheck check = writer.quickCheck(context, topic.name());
            for (PartitionProduceData partition : topic.partitionData()) {
                if (!(partition.records() instanceof MemoryRecords records)
                        || !check.isQuick(partition.index(), records.buffer())) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Completes with null if the client wants no answer. It does not complete, even with a failure, while the node still uses the records of
     * the request.
     */
    public CompletableFuture<@Nullable ProduceResponseData> produce(
            RequestContext context, ProduceRequestData request, TransactionCall call) {
        Production production = new Production(context, request, call);
        WakeUps.together(production::begin);
        return production.result();
    }

    private record Target(BatchWriter.Topic topic, PipelinedBatches.Topic ofRuns) {}

    /** One request. */
    private final class Production {
        private final RequestContext context;
        private final ProduceRequestData request;
        private final TransactionCall call;
        private final ProduceResponseData response = new ProduceResponseData();
        /** Each completes when a batch has its result in the response. */
        private final List<CompletableFuture<?>> batches = new ArrayList<>();

        Production(RequestContext context, ProduceRequestData request, TransactionCall call) {
            this.context = context;
            this.request = request;
            this.call = call;
        }

        void begin() {
            try {
                for (TopicProduceData topic : request.topicData()) {
                    begin(topic);
                }
            } catch (RuntimeException | Error e) { // the batches that have begun must end first
                batches.add(CompletableFuture.failedFuture(e));
            }
        }

        private void begin(TopicProduceData data) {
            TopicProduceResponse answers = new TopicProduceResponse().setName(data.name());
            response.responses().add(answers);
            // A refused topic is a line in the audit log, so only a batch may look it up.
            Supplier<Target> target = Suppliers.memoize(() -> target(data.name()));
            for (PartitionProduceData partition : data.partitionData()) {
                PartitionProduceResponse answer = new PartitionProduceResponse()
                        .setIndex(partition.index())
                        .setBaseOffset(-1);
                answers.partitionResponses().add(answer);
                if (partition.records() instanceof MemoryRecords records) {
                    store(target, records.buffer(), answer);
                }
            }
        }

        private Target target(String name) {
            BatchWriter.Topic topic = writer.topic(context, name);
            return new Target(topic, PipelinedBatches.Topic.of(name, topic.hasOneReplica()));
        }

        private void store(Supplier<Target> target, ByteBuffer all, PartitionProduceResponse answer) {
            CompletableFuture<?> before = null;
            while (all.hasRemaining() && batches.size() < BATCHES_MAX) {
                int size = RecordBatch.sizeAt(all);
                // What is not a batch is refused as one, with the reason.
                int taken = size < RecordBatch.HEADER_BYTES || size > all.remaining() ? all.remaining() : size;
                ByteBuffer batch = all.slice(all.position(), taken);
                all.position(all.position() + taken);
                CompletableFuture<Outcome> outcome = send(target.get(), answer.index(), batch);
                before = before == null
                        ? outcome.thenAccept(own -> add(answer, batch, own))
                        : outcome.thenAcceptBoth(before, (own, earlier) -> add(answer, batch, own));
                batches.add(before);
            }
            if (all.hasRemaining()) {
                Runnable refuse = () -> answer.setErrorCode(KafkaErrors.INVALID_REQUEST)
                        .setErrorMessage("send at most " + BATCHES_MAX + " batches in a request");
                if (before == null) {
                    refuse.run();
                } else {
                    batches.add(before.thenRun(refuse));
                }
            }
        }

        private CompletableFuture<Outcome> send(Target target, int partition, ByteBuffer bytes) {
            BatchWriter.Topic topic = target.topic;
            RecordBatch batch = new RecordBatch(bytes);
            Sequence sequence = bytes.remaining() < RecordBatch.HEADER_BYTES
                    ? null
                    : KafkaSequences.of(batch, (producerId, epoch) -> topic.nextSequence(partition, producerId, epoch));
            if (sequence == null) {
                return topic.append(partition, bytes, null, null);
            }
            String id = request.transactionalId();
            TransactionRef transaction =
                    id == null ? null : call.transaction(id, sequence.getProducerId(), (short) sequence.getEpoch());
            return pipelined.send(
                    target.ofRuns,
                    partition,
                    sequence,
                    batch.recordCount(),
                    place -> topic.append(partition, bytes, place, transaction));
        }

        /** The answer for a partition has the offset of its first batch, or the last refusal. */
        private void add(PartitionProduceResponse answer, ByteBuffer batch, Outcome outcome) {
            ItemError error = outcome.error();
            if (error != null) {
                short code = outcome.refusesTimestamp() ? INVALID_TIMESTAMP : KafkaErrors.ofBatch(error, batch);
                answer.setErrorCode(request.transactionalId() == null ? code : call.code(error, code))
                        .setErrorMessage(error.getMessage())
                        .setLogStartOffset(0); // without it, a producer that was forgotten repeats the same batch
            } else if (answer.baseOffset() < 0 && answer.errorCode() == KafkaErrors.NONE) {
                answer.setBaseOffset(outcome.firstOffset())
                        .setLogAppendTimeMs(outcome.timestampMs())
                        .setLogStartOffset(0);
            }
        }

        CompletableFuture<@Nullable ProduceResponseData> result() {
            return CompletableFuture.allOf(batches.toArray(CompletableFuture[]::new))
                    .thenApply(ok -> {
                        if (request.acks() != 0) {
                            return response;
                        }
                        if (response.responses().stream()
                                .flatMap(topic -> topic.partitionResponses().stream())
                                .anyMatch(partition -> partition.errorCode() != KafkaErrors.NONE)) {
                            throw new IllegalStateException("a batch was not stored, and the client wants no answers");
                        }
                        return null;
                    });
        }
    }
}
