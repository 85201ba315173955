package io.holdfast.cli.mirror;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.holdfast.client.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Reads from the source for all partitions, on a thread of its own, while their batches fit into its memory. Any thread. */
final class RecordReader implements AutoCloseable {
    private static final long BYTES_MAX = 24 << 20;
    private static final int CALLS_AT_ONCE = 16;
    private static final long IDLE_MS = 10;

    /** Kafka's consumer reads by name, so after a long pause it could read a topic that was created again. */
    private static final long TRUST_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final MirrorSource source;
    private final SchemaGate schemas;
    private final Map<TopicPartition, PartitionStream> streams = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(
            CALLS_AT_ONCE + 1,
            new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("mirror-%d")
                    .build());
    private final CompletableFuture<Void> reading;
    private volatile long describedNanos = System.nanoTime();
    private volatile boolean isClosed;

    RecordReader(MirrorSource source, SchemaGate schemas) {
        this.source = source;
        this.schemas = schemas;
        reading = CompletableFuture.runAsync(this::run, threads);
    }

    Executor senders() {
        return threads;
    }

    void add(TopicPartition ofSource, PartitionStream stream) {
        streams.put(ofSource, stream);
    }

    /** Call it when the streams fit a new description of the source. Throws if the thread has failed. */
    void confirm() {
        reading.getNow(null);
        describedNanos = System.nanoTime();
        streams.values().removeIf(stream -> stream.failure() != null);
    }

    private void run() {
        try {
            while (!isClosed) {
                Map<TopicPartition, Long> wanted = wanted();
                if (wanted.isEmpty()) {
                    Thread.sleep(IDLE_MS);
                } else {
                    schemas.admit(source.poll(wanted))
                            .forEach(chunk -> Optional.ofNullable(streams.get(chunk.partition()))
                                    .ifPresent(stream -> stream.accept(chunk)));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Map<TopicPartition, Long> wanted() {
        Map<TopicPartition, Long> wanted = new HashMap<>();
        if (System.nanoTime() - describedNanos < TRUST_NANOS
                && streams.values().stream().mapToLong(PartitionStream::bytes).sum() < BYTES_MAX) {
            streams.forEach((partition, stream) -> wanted.put(partition, stream.wantedOffset()));
            wanted.entrySet().removeIf(one -> one.getValue() < 0 || !schemas.isOpen(one.getKey(), one.getValue()));
        }
        return wanted;
    }

    @Override
    public void close() {
        isClosed = true;
        reading.exceptionally(failure -> null).join();
        streams.values().forEach(stream -> stream.stop(""));
        threads.shutdownNow();
    }
}
