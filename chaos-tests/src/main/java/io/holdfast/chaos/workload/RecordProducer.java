package io.holdfast.chaos.workload;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.chaos.history.Event;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.ProduceResponse;
import io.holdfast.v1.ProduceResult;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** A client of {@code Produce}. Each attempt goes to a random node. One thread. */
final class RecordProducer implements Workload.Step {
    private static final int KEYS = 16;
    private static final int RECORDS_MAX = 6;
    private static final int ABANDON_ONE_IN = 10;
    private static final int GIVE_UP_ONE_IN = 10;
    private static final int ABANDON_MS_MAX = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RecordWorkload workload;
    private final String keyPrefix;
    private final Set<Long> acknowledged;
    private final List<Waiting> waiting = new ArrayList<>();
    private ByteString producer = ByteString.EMPTY;
    private long sequence;
    private boolean isRetry;

    private record Waiting(long process, String key, long value, long beganNanos) {}

    RecordProducer(RecordWorkload workload, String keyPrefix, Set<Long> acknowledged) {
        this.workload = workload;
        this.keyPrefix = keyPrefix;
        this.acknowledged = acknowledged;
    }

    @Override
    public void take(Random random) {
        if (!isRetry) {
            sequence++;
            addRecords(random);
        }
        // A short timeout leaves an attempt in progress on one node, while its retry goes to another.
        Duration timeout =
                random.nextInt(ABANDON_ONE_IN) == 0 ? Duration.ofMillis(1L + random.nextInt(ABANDON_MS_MAX)) : TIMEOUT;
        try {
            settle(workload.anyNode(random).withDeadlineAfter(timeout).produce(request()));
            isRetry = false;
        } catch (StatusException e) {
            isRetry = random.nextInt(GIVE_UP_ONE_IN) != 0;
            if (!isRetry) {
                completeAll(Event.Type.INFO, Workload.error(e));
            }
        }
        if (timeout.equals(TIMEOUT)) {
            Workload.pause(RecordWorkload.PAUSE_MS);
        }
    }

    @Override
    public boolean isBehind() {
        return isRetry;
    }

    private void addRecords(Random random) {
        int count = 1 + random.nextInt(RECORDS_MAX);
        while (waiting.size() < count) {
            Waiting next = new Waiting(
                    workload.history().newProcess(),
                    keyPrefix + random.nextInt(KEYS),
                    workload.nextValue(),
                    System.nanoTime());
            workload.history().invoke(next.process, KeyOrderChecker.PRODUCE, List.of(next.key, next.value));
            waiting.add(next);
        }
    }

    private ProduceRequest request() {
        ProduceRequest.Builder request = ProduceRequest.newBuilder()
                .setTopic(workload.topic())
                .setProducer(producer)
                .setSequence(sequence)
                .setIsRetry(isRetry);
        for (Waiting one : waiting) {
            request.addRecordsBuilder()
                    .setKey(ByteString.copyFromUtf8(one.key))
                    .setValue(ByteString.copyFromUtf8(Long.toString(one.value)));
        }
        return request.build();
    }

    private void settle(ProduceResponse response) {
        producer = response.getProducer();
        List<Waiting> sent = List.copyOf(waiting);
        waiting.clear();
        for (int i = 0; i < sent.size(); i++) {
            Waiting one = sent.get(i);
            ProduceResult result = response.getResults(i);
            if (result.getSendAgain()) {
                waiting.add(one);
            } else if (result.hasError()) {
                boolean isCertain = result.getError().getOutcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
                complete(
                        one,
                        isCertain ? Event.Type.FAIL : Event.Type.INFO,
                        Map.of("error", result.getError().getMessage()));
            } else {
                complete(
                        one,
                        Event.Type.OK,
                        Map.of("partition", result.getPartition(), "duplicate", result.getDuplicate()));
                acknowledged.add(one.value);
                workload.succeeded(one.beganNanos);
            }
        }
    }

    private void completeAll(Event.Type type, Map<String, ?> more) {
        waiting.forEach(one -> complete(one, type, more));
        waiting.clear();
    }

    private void complete(Waiting one, Event.Type type, Map<String, ?> more) {
        workload.history().complete(one.process, type, KeyOrderChecker.PRODUCE, List.of(one.key, one.value), more);
    }

    /** Without a retry in progress, the records that wait have {@code send_again}, so they must never be stored. */
    @Override
    public void close() {
        completeAll(isRetry ? Event.Type.INFO : Event.Type.FAIL, Map.of());
    }
}
