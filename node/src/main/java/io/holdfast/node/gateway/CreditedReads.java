package io.holdfast.node.gateway;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Follows one partition for a connection, with its permissions and memory, as far as the client gives credit. It can repeat the records
 * that the client has not acknowledged. Nothing is stored. On the event loop.
 */
public final class CreditedReads {
    private static final int PAGE_RECORDS = 1_000;
    private static final int PAGE_BYTES = 256 << 10;
    private static final long WAIT_SECONDS = 8;

    private final CommandConnection connection;
    private final GatewayOperations operations;
    private final TopicPartition partition;
    private final ToIntFunction<StoredRecord> receiver;
    private final LogFollower follower;
    private @Nullable Cursor cursor;
    private ReaderPosition position = new ReaderPosition(0);
    private long credit;

    /** @param receiver passes a record to {@link OutgoingBytes#delivery}, and returns the credit that it has spent */
    public CreditedReads(
            CommandConnection connection,
            GatewayOperations operations,
            TopicPartition partition,
            ToIntFunction<StoredRecord> receiver,
            Consumer<Refusal> onFailure) {
        connection.socket().takeMemory(ReaderPosition.BYTES_MAX);
        this.connection = connection;
        this.operations = operations;
        this.partition = partition;
        this.receiver = receiver;
        Timer timer = (task, nanos) -> connection.schedule(Duration.ofNanos(nanos), task);
        follower = new LogFollower(
                1, connection.context().connection(), () -> credit > 0, onFailure, connection.loop(), timer);
    }

    public void start(long offset) {
        position = new ReaderPosition(offset);
        moveTo(offset);
    }

    public void acknowledge(long offset, boolean isCumulative) {
        position.acknowledge(offset, isCumulative);
    }

    public long firstUnacknowledged() {
        return position.firstUnacknowledged();
    }

    /** No offsets stand for all that are not acknowledged. */
    public void redeliver(List<Long> offsets) {
        moveTo(position.redeliver(offsets));
    }

    /** The receiver gets nothing of a read that began before. */
    private void moveTo(long offset) {
        endCursor();
        cursor = new Cursor(offset);
        follower.add(cursor, partition.getPartition());
        follower.resume();
    }

    public void grant(int records) {
        credit += records;
        follower.resume();
    }

    /** Reads nothing more, until a redelivery. */
    public void halt() {
        endCursor();
        cursor = null;
    }

    /** Call it once. */
    public void close() {
        connection.socket().releaseMemory(ReaderPosition.BYTES_MAX);
        endCursor();
        follower.stop();
    }

    private void endCursor() {
        if (cursor != null) {
            follower.remove(cursor);
            cursor.ended.complete(null);
        }
    }

    private final class Cursor implements LogFollower.Source {
        private final Map<Integer, Long> next = new HashMap<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Cursor(long offset) {
            next.put(partition.getPartition(), offset);
        }

        @Override
        public Map<Integer, Long> next() {
            return next;
        }

        @Override
        public LogFollower.@Nullable Parent parent(int number) {
            return null;
        }

        /** Delivers before it completes: the connection waits for room before the read, and no credit is ever taken back. */
        @Override
        public CompletableFuture<LogFollower.Page> page(int number, long offset) {
            ReadRequest request = ReadRequest.newBuilder()
                    .setPartition(partition)
                    .setStart(Start.newBuilder().setOffset(offset))
                    .setRecordsMax((int) Math.min(credit, PAGE_RECORDS))
                    .setBytesMax(PAGE_BYTES)
                    .setWait(Durations.fromSeconds(WAIT_SECONDS))
                    .build();
            CompletableFuture<LogFollower.Page> page = new CompletableFuture<>();
            return connection
                    .deliverResult(
                            context -> operations.call(context.until(ended), LogServiceGrpc.getReadMethod(), request),
                            ReadResponse::getSerializedSize,
                            response -> page.complete(deliver(response)))
                    .thenCompose(ok -> page);
        }

        private LogFollower.Page deliver(ReadResponse response) {
            for (StoredRecord record : response.getRecordsList()) {
                if (ended.isDone() || credit <= 0) {
                    return new LogFollower.Page(record.getOffset(), response.getHighWatermark(), null);
                }
                if (position.take(record.getOffset())) {
                    credit -= receiver.applyAsInt(record);
                }
            }
            return new LogFollower.Page(response.getNextOffset(), response.getHighWatermark(), null);
        }

        @Override
        public CompletableFuture<Long> earliest(int number) {
            return operations
                    .offsets(
                            connection.context(),
                            List.of(partition),
                            Start.newBuilder().setEarliest(true))
                    .thenApply(offsets -> offsets.get(0));
        }

        @Override
        public CompletableFuture<Void> readable(int number, long offset) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void sendDeleted(int number, long fromOffset, long untilOffset) {
            // The receiver sees the gap in the offsets.
        }
    }
}
