package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.ProduceResponse;
import io.holdfast.v1.ProduceResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The producer's side of RecordService, with each step open to tests. A record "k:v" has the key k, and all of the text as its value. */
final class RecordProducer {
    private final RunningCluster cluster;
    private final String topic;
    private ByteString token = ByteString.EMPTY;
    private long sequence;

    RecordProducer(RunningCluster cluster, String topic) {
        this.cluster = cluster;
        this.topic = topic;
        accept(call(1, next(List.of())));
    }

    static Record record(String text) {
        return Record.newBuilder()
                .setKey(ByteString.copyFromUtf8(keyOf(text)))
                .setValue(ByteString.copyFromUtf8(text))
                .build();
    }

    private static String keyOf(String text) {
        return text.substring(0, text.indexOf(':'));
    }

    static List<String> numbered(int from, int until) {
        return IntStream.range(from, until)
                .mapToObj(i -> "k" + i % 50 + ":" + i)
                .toList();
    }

    static List<Record> records(List<String> texts) {
        return texts.stream().map(RecordProducer::record).toList();
    }

    static List<String> texts(List<StoredRecord> records) {
        return records.stream()
                .map(one -> one.getRecord().getValue().toStringUtf8())
                .toList();
    }

    static Map<String, List<String>> byKey(List<String> texts) {
        return texts.stream().collect(Collectors.groupingBy(RecordProducer::keyOf));
    }

    static boolean isRepeatable(Throwable failure) {
        return Errors.refusal(failure).retryAfter() != null;
    }

    ProduceRequest next(List<Record> records) {
        return ProduceRequest.newBuilder()
                .setTopic(topic)
                .setProducer(token)
                .setSequence(++sequence)
                .addAllRecords(records)
                .build();
    }

    ProduceResponse retry(int node, ProduceRequest request) {
        return call(node, request.toBuilder().setIsRetry(true).build());
    }

    ProduceResponse call(int node, ProduceRequest request) {
        long end = System.nanoTime() + RunningCluster.PATIENCE.toNanos();
        ProduceRequest.Builder attempt = request.toBuilder();
        while (true) {
            try {
                return RecordServiceGrpc.newBlockingStub(cluster.channel(node)).produce(attempt.build());
            } catch (StatusRuntimeException e) {
                if (!isRepeatable(e) || System.nanoTime() - end > 0) {
                    throw e;
                }
                attempt.setIsRetry(attempt.getIsRetry() || e.getStatus().getCode() == io.grpc.Status.Code.UNKNOWN);
            }
        }
    }

    List<ProduceResult> accept(ProduceResponse response) {
        token = response.getProducer();
        return response.getResultsList();
    }

    static List<Record> left(List<Record> records, List<ProduceResult> results) {
        return IntStream.range(0, records.size())
                .filter(i -> results.get(i).getSendAgain())
                .mapToObj(records::get)
                .toList();
    }

    void store(List<Record> records) {
        for (List<Record> left = records; !left.isEmpty(); ) {
            List<ProduceResult> results = accept(call(1, next(left)));
            assertThat(results).noneMatch(ProduceResult::hasError);
            left = left(left, results);
        }
    }
}
