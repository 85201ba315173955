package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas of a partition keep exactly the acknowledged batches. */
class JournalPartitionTest {
    private static final long PRODUCER = 42;
    /** Three in the command, one beside the command, and one larger than Ratis' buffer. */
    private static final int[] SIZES = {10, 2_000, 60_000, 140_000, 2 * PartitionNode.ENTRY_BYTES_MAX};

    private final long seed = Seeds.first();
    private final Random random = new Random(seed);
    private final List<PartitionNode> nodes = new ArrayList<>();
    private final List<HashCode> acknowledged = new ArrayList<>();
    private final AtomicInteger copies = new AtomicInteger();

    @TempDir
    Path folder;

    private enum Event {
        CHECKPOINT,
        NEW_LEADER,
        RESTART,
        REPLACED_ENTRIES,
        COPY
    }

    @AfterEach
    void stop() throws IOException {
        for (PartitionNode node : nodes) {
            node.stop();
        }
    }

    @Test
    void shouldKeepTheSameRecordsOnAllReplicas() throws Exception {

        startAll();
        append(SIZES);
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        events.addAll(List.of(Event.NEW_LEADER, Event.RESTART, Event.REPLACED_ENTRIES));
        Collections.shuffle(events, random);

        for (Event event : events) {
            System.out.println(event);
            append(someSizes());
            happen(event);
            append(someSizes());
            assertSameEverywhere();
        }

        stop();
        for (PartitionNode node : nodes) {
            node.start();
        }
        append(SIZES);
        assertSameEverywhere();
    }

    private void startAll() throws IOException {
        List<Peer> peers = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new Peer(id, "i", "127.0.0.1:" + RaftTrio.freePort()))
                .toList();
        for (Peer peer : peers) {
            nodes.add(new PartitionNode(folder.resolve("node-" + peer.nodeId()), peer, peers, (from, request, part) -> {
                nodes.get(from - 1).replica.sendCheckpoint(request, part);
                copies.incrementAndGet();
            }));
        }
        for (PartitionNode node : nodes) {
            node.start();
        }
    }

    private void happen(Event event) throws Exception {
        PartitionNode any = nodes.get(random.nextInt(nodes.size()));
        switch (event) {
            case CHECKPOINT -> any.replica.lifecycle().machine().checkpoint();
            case NEW_LEADER -> leadWith(any);
            case RESTART -> {
                any.stop();
                append(someSizes());
                any.start();
            }
            case REPLACED_ENTRIES -> replaceEntriesOf(any);
            case COPY -> makeCopy(nodes.get(2));
        }
    }

    private void leadWith(PartitionNode node) throws InterruptedException {
        RaftTrio.await(() -> {
            PartitionNode leader = leader();
            if (leader != null && leader != node) {
                succeeds(leader.replica.group().transferLeadership(node.self, Duration.ofSeconds(5)));
            }
            return node.replica.group().isReadyLeader();
        });
    }

    /** The node appends entries that no other one gets. The others then continue without it. */
    private void replaceEntriesOf(PartitionNode node) throws Exception {
        leadWith(node);
        node.replica.leads();
        List<PartitionNode> others = nodes.stream().filter(one -> one != node).toList();
        for (PartitionNode other : others) {
            other.stop();
        }
        long end = node.replica.group().logEnd().index();
        List<CompletableFuture<?>> lost = new ArrayList<>();
        for (int size : new int[] {SIZES[random.nextInt(3)], SIZES[4], SIZES[0]}) {
            lost.add(node.replica.writes().append(new BatchAppend(batch(size, -1), null, BatchAppend.Terms.NONE)));
        }
        RaftTrio.await(() -> node.replica.group().logEnd().index() > end
                || !node.replica.group().isLeader());
        node.stop();
        for (PartitionNode other : others) {
            other.start();
        }
        append(someSizes());
        node.start();
        assertThat(lost).noneMatch(append -> append.isDone() && !append.isCompletedExceptionally());
    }

    /** Keeps the node away until the others have dropped entries that it needs. */
    private void makeCopy(PartitionNode node) throws Exception {
        for (int before = copies.get(); copies.get() == before; ) {
            node.stop();
            for (int entry = 0; entry < 25; entry++) {
                append(new int[] {30_000});
            }
            for (PartitionNode other : nodes) {
                if (other != node) {
                    succeeds(other.replica.group().checkpoint());
                    RaftTrio.await(other::isJournalShort);
                }
            }
            append(someSizes());
            node.start();
            assertSameEverywhere();
        }
    }

    private int[] someSizes() {
        return random.ints(1 + random.nextInt(5), 0, SIZES.length)
                .map(choice -> SIZES[choice])
                .toArray();
    }

    /** Sends all batches at once, and repeats them until a leader has acknowledged all. */
    private void append(int[] sizes) throws InterruptedException {
        List<BatchAppend> appends = new ArrayList<>();
        for (int size : sizes) {
            int sequence = acknowledged.size();
            ByteBuffer batch = batch(size, sequence);
            acknowledged.add(hash(batch));
            appends.add(
                    new BatchAppend(batch, new BatchAppend.Sequence(PRODUCER, 0, sequence), BatchAppend.Terms.NONE));
        }
        RaftTrio.await(() -> {
            PartitionNode leader = leader();
            if (leader == null) {
                return false;
            }
            leader.replica.leads();
            List<BatchAppend> missing = appends.stream()
                    .filter(append -> append.sequence().first() >= leader.replica.highWatermark())
                    .toList();
            return succeeds(CompletableFuture.allOf(
                    missing.stream().map(leader.replica.writes()::append).toArray(CompletableFuture<?>[]::new)));
        });
    }

    /** @param sequence negative for a batch without a producer */
    private ByteBuffer batch(int size, int sequence) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        if (sequence >= 0) {
            batch.producer(PRODUCER, 0, sequence);
        }
        batch.add(new LogRecord(0, null, value, List.of()));
        return batch.build();
    }

    private PartitionNode leader() {
        return nodes.stream()
                .filter(node -> node.replica.group().isReadyLeader())
                .findAny()
                .orElse(null);
    }

    private static boolean succeeds(CompletableFuture<?> attempt) {
        return attempt.handle((result, failure) -> failure == null)
                .completeOnTimeout(false, 10, TimeUnit.SECONDS)
                .join();
    }

    private void assertSameEverywhere() throws InterruptedException {
        for (PartitionNode node : nodes) {
            PartitionReplica replica = node.replica;
            RaftTrio.await(() -> replica.damage() != null || replica.highWatermark() >= acknowledged.size());
            assertThat(replica.damage()).isNull();
            List<HashCode> stored = new ArrayList<>();
            while (stored.size() < replica.highWatermark()) {
                replica.log()
                        .read(stored.size(), Long.MAX_VALUE, 1 << 20)
                        .parts()
                        .forEach(part -> stored.add(hash(part.bytes())));
            }
            assertThat(stored).as("the batches on %s", node.self).isEqualTo(acknowledged);
        }
    }

    /** Without the header, into which a read writes the offset and the term. */
    private static HashCode hash(ByteBuffer batch) {
        return Hashing.murmur3_128().hashBytes(batch.slice().position(RecordBatch.HEADER_BYTES));
    }
}
