package io.holdfast.node.log.producer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.NamedProducers;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.node.subject.router.SteppedTime;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.OpenProducerResponse;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Partitions that know their producers, and answer when the test says so. They refuse a batch with a value that begins with "bad". */
public final class FakeHomeLog {
    public static final Refusal NO_ANSWER = new Refusal(
            ErrorReason.ERROR_REASON_UNAVAILABLE, WriteOutcome.WRITE_OUTCOME_UNKNOWN, "no answer", null, Map.of());

    public final List<Call> calls = new ArrayList<>();
    /** Of all partitions, in the order of time. */
    public final List<Record> stored = new ArrayList<>();

    long keysVersion;
    long producers;
    boolean isQuick;

    private final Map<String, ProducerTable> tables = new HashMap<>();
    private final Set<String> messageIds = new HashSet<>();

    public record Call(PublishRequest request, CompletableFuture<PublishResponse> answer) {}

    public NodeBatchSender sender(Timer timer) {
        return new NodeBatchSender(
                batch -> publish(batch.toRequest()).thenApply(PublishResponse::getResultsList),
                () -> CompletableFuture.completedFuture(++producers),
                (topic, partition) -> isQuick,
                timer);
    }

    public static CompletableFuture<OpenProducerResponse> open(OpenProducerRequest request) {
        return CompletableFuture.completedFuture(OpenProducerResponse.newBuilder()
                .setProducerId(NamedProducers.id(request.getName()))
                .setLastNumber(-1)
                .build());
    }

    private CompletableFuture<PublishResponse> publish(PublishRequest request) {
        Call call = new Call(request, new CompletableFuture<>());
        calls.add(call);
        return call.answer;
    }

    public void answerAll(SteppedTime time) {
        for (time.run(); !calls.isEmpty(); time.run()) {
            answer(calls.remove(0));
        }
    }

    public void answer(Call call) {
        CompletableFuture<PublishResponse> result = apply(call.request);
        result.whenComplete((response, refusal) -> {
            if (refusal == null) {
                call.answer.complete(response);
            } else {
                call.answer.completeExceptionally(refusal);
            }
        });
    }

    /** Stores or refuses a batch, and tells nobody. */
    public CompletableFuture<PublishResponse> apply(PublishRequest request) {
        if (request.getRecordsList().stream()
                .anyMatch(record -> record.getValue().toStringUtf8().startsWith("bad"))) {
            return CompletableFuture.failedFuture(Refusal.invalid("a record is bad"));
        }
        ProducerTable table = tables.computeIfAbsent(
                request.getTopic() + "/" + request.getPartition(), partition -> new ProducerTable());
        Sequence sequence = request.getSequence();
        int count = request.getRecordsCount();
        ProducerTable.Verdict verdict = table.decide(
                        sequence.getProducerId(), sequence.getEpoch(), 0, sequence.getFirstSequence(), count)
                .verdict();
        boolean isRepeated = verdict == ProducerTable.Verdict.DUPLICATE;
        if (!isRepeated && verdict != ProducerTable.Verdict.APPEND) {
            return CompletableFuture.failedFuture(Refusal.of(ErrorReason.ERROR_REASON_PRODUCER_FENCED, "fenced"));
        }
        if (!isRepeated && request.getKeysVersion() < keysVersion) {
            return CompletableFuture.failedFuture(Refusal.of(ErrorReason.ERROR_REASON_KEYS_MOVED, "keys moved"));
        }
        if (!isRepeated) {
            table.stored(
                    sequence.getProducerId(),
                    sequence.getEpoch(),
                    0,
                    sequence.getFirstSequence(),
                    count,
                    stored.size(),
                    null,
                    0);
        }
        PublishResponse.Builder response = PublishResponse.newBuilder();
        for (Record record : request.getRecordsList()) {
            response.addResults(store(record, isRepeated).setPartition(request.getPartition()));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private PublishResult.Builder store(Record record, boolean isRepeated) {
        String id = record.getHeadersList().stream()
                .filter(header -> header.getName().equals("holdfast-message-id"))
                .map(header -> header.getValue().toStringUtf8())
                .findFirst()
                .orElse(null);
        if (isRepeated || (id != null && !messageIds.add(id))) {
            return PublishResult.newBuilder().setDuplicate(true);
        }
        if (record.hasDeliverAt()) {
            return PublishResult.newBuilder().setScheduleId("later");
        }
        stored.add(record);
        return PublishResult.newBuilder().setOffset(stored.size() - 1);
    }

    public List<String> values() {
        return stored.stream().map(record -> record.getValue().toStringUtf8()).toList();
    }
}
