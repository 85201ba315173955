package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.QueueConfig;
import java.util.ArrayList;
import java.util.List;

/** {@link TestQueues} whose records have append times, sizes and a header. */
final class TestBacklog {
    final TestQueues queues = new TestQueues();
    final FakePartition partition = queues.partition;
    final QueueConfig.Builder config = queues.backlog;

    /** How many records were read from the log. */
    int reads;

    private final List<Stored> records = new ArrayList<>();

    private record Stored(long appendMs, int bytes, List<RecordHeader> headers) {}

    TestBacklog() {
        partition.appendMs = offset -> records.get((int) offset).appendMs;
        partition.valueBytes = offset -> {
            reads++;
            return records.get((int) offset).bytes;
        };
        partition.headers = offset -> records.get((int) offset).headers;
    }

    void append(int count) {
        append(count, 10, List.of());
    }

    void append(int count, String header, Object value) {
        append(count, 10, List.of(new RecordHeader(header, value.toString().getBytes(UTF_8))));
    }

    void appendBytes(int... sizes) {
        for (int size : sizes) {
            append(1, size, List.of());
        }
    }

    private void append(int count, int bytes, List<RecordHeader> headers) {
        for (int i = 0; i < count; i++) {
            records.add(new Stored(partition.wallMs, bytes, headers));
            partition.append("");
        }
        partition.nextEntry();
    }

    /** Lets time pass, and does what the node does regularly. */
    void pass(long ms) {
        partition.wallMs += ms;
        queues.coordinator.sweeps().watch(List.of(GROUP));
    }

    /** Without a sweep. */
    long ready() {
        return queues.coordinator.views().counts(GROUP).getReady();
    }

    List<Long> take(int max) {
        return TestQueues.offsets(queues.acquire(max));
    }

    QueueState state() {
        return QueueState.orUnstarted(partition.table.state(GROUP), 0);
    }

    List<DeadRecord> dead() {
        return state().dead().oldest(Integer.MAX_VALUE);
    }

    /** Offset and reason of each dead record. */
    List<String> deaths() {
        return dead().stream()
                .map(record -> record.getOffset() + " " + record.getReason())
                .toList();
    }
}
