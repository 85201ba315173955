package io.holdfast.cli.mirror;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.holdfast.cli.copy.ClusterLevel;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ClusterDescription;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.StoredBatches;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Another Holdfast cluster. It reads a partition only if that has or just had new records, so idle ones can hibernate. */
final class HoldfastSource implements MirrorSource {
    /** For local records, and as many for those in the source's tier, which can take long. */
    private static final int READS_AT_ONCE = 8;

    private static final int READ_BYTES = 1 << 20;
    private static final long POLL_MS = 20;
    private static final long READ_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final HoldfastClient client;
    private final Supplier<String> clusterId;
    private final ExecutorService readers = Executors.newFixedThreadPool(
            2 * READS_AT_ONCE,
            new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("mirror-read-%d")
                    .build());
    private final BlockingQueue<Chunk> arrived = new LinkedBlockingQueue<>();
    private volatile Map<TopicPartition, Tail> tails = Map.of();
    /** The partitions that are being read, and whether from the tier. */
    private final Map<TopicPartition, Boolean> reading = new HashMap<>();

    /** Only the polling thread uses the fields that are not volatile. */
    private static final class Tail {
        volatile long end;
        volatile long localStart;
        long readNanos = System.nanoTime() - BUSY_NANOS;
        long grewNanos = readNanos;
        boolean wasFull;

        boolean isDue(long offset, long now) {
            return offset < end || wasFull || (now - grewNanos < BUSY_NANOS && now - readNanos > READ_AGAIN_NANOS);
        }
    }

    HoldfastSource(HoldfastClient client) {
        this.client = client;
        clusterId = Suppliers.memoizeWithExpiration(this::checkedClusterId, 1, TimeUnit.MINUTES);
    }

    private String checkedClusterId() {
        ClusterDescription cluster = client.cluster().describe();
        ClusterLevel.check(cluster.featureLevel(), FeatureLevel.FOURTH); // older nodes leave out parts of a topic
        return cluster.id();
    }

    @Override
    public String clusterId() {
        return clusterId.get();
    }

    @Override
    public DescribedTopics describe(TopicChoice choice, Notes notes) throws IOException {
        DescribedTopics topics = DescribedTopics.of(client, choice);
        Map<TopicPartition, Tail> current = new HashMap<>();
        for (MirroredTopic topic : topics.found().values()) {
            for (int p = 0; p < topic.partitions().size(); p++) {
                Tail tail = current.computeIfAbsent(
                        topic.status().partition(p), partition -> tails.getOrDefault(partition, new Tail()));
                tail.end = topic.partitions().get(p).end();
                tail.localStart = topic.partitions().get(p).localStart();
            }
        }
        tails = current;
        return topics;
    }

    @Override
    public List<BackupCut.Offsets> offsets(Notes notes) {
        return client.mirrors().offsets();
    }

    @Override
    public Set<String> activeGroups() {
        return client.consumerGroups().list().stream()
                .filter(group -> group.members() > 0)
                .map(ConsumerGroup::name)
                .collect(Collectors.toSet());
    }

    @Override
    public List<Chunk> poll(Map<TopicPartition, Long> offsets) throws InterruptedException {
        startReads(offsets, false);
        startReads(offsets, true);
        List<Chunk> chunks = new ArrayList<>();
        for (Chunk chunk = arrived.poll(POLL_MS, TimeUnit.MILLISECONDS); chunk != null; chunk = arrived.poll()) {
            ended(chunk);
            chunks.add(chunk);
        }
        return chunks;
    }

    private void startReads(Map<TopicPartition, Long> offsets, boolean inTier) {
        long now = System.nanoTime();
        tails.entrySet().stream()
                .filter(one -> {
                    Long offset = offsets.get(one.getKey());
                    return offset != null
                            && !reading.containsKey(one.getKey())
                            && (offset < one.getValue().localStart) == inTier
                            && one.getValue().isDue(offset, now);
                })
                .sorted(Comparator.comparingLong(one -> one.getValue().readNanos - now))
                .limit(READS_AT_ONCE - Collections.frequency(reading.values(), inTier))
                .forEach(one -> {
                    reading.put(one.getKey(), inTier);
                    readers.execute(() -> arrived.add(tryRead(one.getKey(), offsets.getOrDefault(one.getKey(), 0L))));
                });
    }

    private void ended(Chunk chunk) {
        reading.remove(chunk.partition());
        Tail tail = tails.getOrDefault(chunk.partition(), new Tail());
        tail.readNanos = System.nanoTime();
        tail.wasFull = chunk.batches().stream()
                        .mapToLong(one -> one.bytes().remaining())
                        .sum()
                > READ_BYTES / 4;
        if (chunk.next() > chunk.from()) {
            tail.grewNanos = tail.readNanos;
        }
    }

    private Chunk tryRead(TopicPartition partition, long from) {
        try {
            return read(client, partition, from, READ_BYTES);
        } catch (RuntimeException e) {
            boolean isOutside =
                    e instanceof HoldfastException refusal && refusal.reason() == ErrorReason.OFFSET_OUT_OF_RANGE;
            return new Chunk(partition, from, List.of(), -1, isOutside ? "" : String.valueOf(e.getMessage()));
        }
    }

    static Chunk read(HoldfastClient cluster, TopicPartition partition, long from, int bytesMax) {
        StoredBatches read = cluster.backups().read(partition, from, Long.MAX_VALUE, bytesMax);
        return new Chunk(
                partition,
                from,
                read.batches().stream()
                        .map(one -> new RestoredBatch(
                                new RecordBatch(one.bytes()).baseOffset(),
                                Math.min(one.appendTimeMs(), WallClock.millis()),
                                one.bytes()))
                        .toList(),
                read.nextOffset(),
                "");
    }

    @Override
    public HoldfastClient client() {
        return client;
    }

    @Override
    public void close() {
        readers.shutdownNow();
        client.close();
    }
}
