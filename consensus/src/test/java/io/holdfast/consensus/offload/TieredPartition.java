package io.holdfast.consensus.offload;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.ReplicaLog;
import io.holdfast.consensus.partition.SinglePartition;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.storage.tier.ObjectStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** A partition with a store in memory and a clock that the test moves. The value of each record begins with its offset. */
final class TieredPartition implements Closeable {
    static final String CLUSTER = "cluster";

    final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    final MemoryObjects store = new MemoryObjects(objects);
    final AtomicLong clockMs = new AtomicLong(1_000_000);
    final SinglePartition partition;
    final PartitionReplica replica;
    final ReplicaLog log;

    /** By the first offset of each batch. */
    final NavigableMap<Long, Long> appendMs = new TreeMap<>();

    private final Path uploads;

    TieredPartition(Path folder) throws IOException, InterruptedException {
        uploads = Files.createDirectories(folder.resolve("uploads"));
        partition = new SinglePartition(folder, () -> store, clockMs::get);
        replica = partition.replica();
        log = replica.log();
    }

    void append(int records, int bytes) {
        long first = replica.highWatermark();
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        for (int i = 0; i < records; i++) {
            batch.add(new LogRecord(
                    first + i,
                    null,
                    ByteBuffer.allocate(bytes).putLong(first + i).array(),
                    List.of()));
        }
        appendMs.put(first, clockMs.addAndGet(10));
        replica.writes()
                .append(new BatchAppend(batch.build(), null, BatchAppend.Terms.NONE))
                .join();
    }

    /** Moves all local records that fit into one object. */
    long offload(long objectBytes) throws IOException {
        return upload(store, replica.commands()::commit, objectBytes, replica::stableOffset);
    }

    long upload(ObjectStore through, Consumer<TierCommand> commit, long objectBytes, LongSupplier limit)
            throws IOException {
        Upload.Plan plan = new Upload.Plan() {
            @Override
            public String clusterId() {
                return CLUSTER;
            }

            @Override
            public long objectBytes() {
                return objectBytes;
            }

            @Override
            public long limit() {
                return limit.getAsLong();
            }

            @Override
            public List<Long> queueGroups() {
                return List.of(QUEUE_GROUP);
            }

            @Override
            public void pace(int bytes) {}
        };
        return new Upload(replica, through, commit, plan).run(uploads);
    }

    static final long QUEUE_GROUP = 5;

    /** As after a long time without a fault. */
    void sweepAll() throws IOException {
        Sweep.endOldIntent(replica, replica.commands()::commit, Long.MAX_VALUE);
        Sweep sweep = new Sweep();
        while (sweep.run(replica, store, replica.commands()::commit, Long.MAX_VALUE, CLUSTER::equals)) {
            clockMs.incrementAndGet();
        }
    }

    List<String> listed() {
        return Lists.transform(replica.tier().records().objects(0, Integer.MAX_VALUE), TierObject::getName);
    }

    /** The offsets that a reader gets from the first one on. */
    List<Long> readAll(int bytesMax) {
        List<Long> offsets = new ArrayList<>();
        for (long next = log.firstOffset(); next < replica.highWatermark(); ) {
            long from = next;
            LogSlice slice = downloaded(() -> log.read(from, Long.MAX_VALUE, bytesMax));
            for (LogSlice.Part part : slice.parts()) {
                RecordBatch batch = new RecordBatch(part.bytes());
                assertThat(part.entry().appendMs()).isEqualTo(appendMs.get(batch.baseOffset()));
                batch.forEachStored(0, (delta, record) -> {
                    assertThat(ByteBuffer.wrap(record.value()).getLong()).isEqualTo(batch.baseOffset() + delta);
                    if (batch.baseOffset() + delta >= from) {
                        offsets.add(batch.baseOffset() + delta);
                    }
                });
            }
            next = slice.nextOffset();
        }
        return offsets;
    }

    void assertEachOffsetOnceFrom(long first, int bytesMax) {
        assertThat(log.firstOffset()).isEqualTo(first);
        assertThat(readAll(bytesMax))
                .isEqualTo(
                        LongStream.range(first, replica.highWatermark()).boxed().toList());
        assertThat(log.count(0, Long.MAX_VALUE)).isEqualTo(RecordCount.exactly(replica.highWatermark() - first));
    }

    static <T> T downloaded(Supplier<T> read) {
        while (true) {
            try {
                return read.get();
            } catch (Refusal e) {
                CompletableFuture<Void> download = Refusal.awaited(e);
                if (download == null) {
                    throw e;
                }
                download.join();
            }
        }
    }

    @Override
    public void close() throws IOException {
        partition.close();
    }
}
