package io.holdfast.consensus.offload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.storage.tier.DamagedObjectException;
import io.holdfast.storage.tier.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Uploads and sweeps run on a real replica. Between any two of their steps other things happen, also the whole work of a later leader. The
 * store and the commands fail, take effect late, or lose their answers. Downloads stall, end early or have wrong bytes. The disk needs the
 * space of moved records, and a slow reader follows.
 */
class TierSimulationTest {
    private static final int STEPS = 150;
    private static final int LEADERS_AT_ONCE_MAX = 3;

    private final List<Runnable> lateInStore = new ArrayList<>();
    private final List<TierCommand> lateCommands = new ArrayList<>();

    /** When each unfinished upload began. A sweep waits longer than an upload takes. */
    private final Deque<Long> uploadsSinceMs = new ArrayDeque<>();

    /** The objects of which the store has sent other bytes. */
    private final Set<String> wrongAnswers = new HashSet<>();

    private TieredPartition tier;
    private SplittableRandom random;
    private long first;
    private long slowReaderAt;
    private int depth;
    private int moved;

    static LongStream seeds() {
        return LongStream.of(Seeds.many(4)).limit(Math.max(4, Seeds.count(4) / 25));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepEachOffsetReadableOnceAndLeaveNoGarbage(long seed, @TempDir Path folder) throws Exception {
        random = new SplittableRandom(seed);
        try (TieredPartition partition = new TieredPartition(folder)) {
            tier = partition;
            for (int step = 0; step < STEPS; step++) {
                act();
                check();
            }
            lateInStore.forEach(Runnable::run);
            lateCommands.forEach(tier.replica.commands()::commit);
            tier.sweepAll();

            check();
            assertThat(tier.objects.keySet()).containsExactlyInAnyOrderElementsOf(tier.listed());
            assertThat(tier.replica.tier().status().getGarbageObjects()).isZero();
            assertThat(moved).as("objects that were listed").isPositive();
        }
    }

    private void act() {
        depth++;
        try {
            switch (random.nextInt(20)) {
                case 0, 1, 2, 3, 4 -> tier.append(1 + random.nextInt(4), random.nextInt(6) == 0 ? 200_000 : 100);
                case 5, 6, 7, 8, 9 -> upload();
                case 10 -> trim();
                case 11, 12 -> sweep();
                case 13, 14 -> deliverSomethingLate();
                case 15, 16 -> readSlowly();
                case 17, 18 -> freeSpace();
                default -> restart();
            }
        } catch (DamagedObjectException e) {
            assertThat(wrongAnswers.remove(e.getMessage().replaceFirst(".*memory:(\\S+).*", "$1")))
                    .as("only a wrong answer is a mismatch: " + e)
                    .isTrue();
        } catch (IOException | UncheckedIOException e) {
            assertThat(e).as("only injected faults").hasMessageContaining("injected");
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            depth--;
        }
    }

    private void meanwhile() {
        while (depth < LEADERS_AT_ONCE_MAX && random.nextInt(4) == 0) {
            act();
            check();
        }
    }

    private void upload() throws IOException {
        uploadsSinceMs.addLast(tier.clockMs.get());
        try {
            long limit = random.nextLong(tier.log.localStart(), tier.replica.stableOffset() + 1);
            long bytes = tier.upload(faultyStore(), this::commit, random.nextBoolean() ? 200 : 2 << 20, () -> {
                meanwhile();
                return limit;
            });
            moved += bytes > 0 ? 1 : 0;
        } finally {
            uploadsSinceMs.removeLast();
        }
    }

    private void trim() {
        long end = random.nextInt(4) == 0 ? tier.replica.highWatermark() : tier.log.localStart();
        first = random.nextLong(first, end + 1);
        assertThat(tier.replica.commands().trim(first).join()).isEqualTo(first);
    }

    private void readSlowly() {
        long from = Math.max(first, slowReaderAt);
        if (from < tier.replica.highWatermark()) {
            LogSlice slice = TieredPartition.downloaded(() -> tier.log.read(from, Long.MAX_VALUE, 1));
            assertThat(slice.batches().getFirst().baseOffset()).isLessThanOrEqualTo(from);
            assertThat(slice.nextOffset()).isGreaterThan(from);
            slowReaderAt = slice.nextOffset();
        }
    }

    private void freeSpace() throws IOException {
        tier.replica.compaction().dropTrimmed(1);
        tier.replica.compaction().rewrite(Long.MAX_VALUE, () -> false);
    }

    private void sweep() throws IOException {
        lateInStore.forEach(Runnable::run); // an hour passes
        lateInStore.clear();
        long beforeMs = Objects.requireNonNullElse(uploadsSinceMs.peekFirst(), tier.clockMs.incrementAndGet());
        tier.clockMs.incrementAndGet();
        Sweep.endOldIntent(tier.replica, this::commit, beforeMs);
        new Sweep().run(tier.replica, faultyStore(), this::commit, beforeMs, TieredPartition.CLUSTER::equals);
    }

    private void deliverSomethingLate() {
        if (!lateInStore.isEmpty() && random.nextBoolean()) {
            lateInStore.remove(random.nextInt(lateInStore.size())).run();
        } else if (!lateCommands.isEmpty()) {
            tier.replica.commands().commit(lateCommands.remove(random.nextInt(lateCommands.size())));
        }
    }

    private void restart() throws IOException, InterruptedException {
        if (random.nextInt(3) == 0) {
            tier.partition.hibernate();
            check();
            tier.partition.open();
        }
    }

    private ObjectStore faultyStore() {
        return new MemoryObjects(tier.objects) {
            @Override
            void change(Runnable effect) throws IOException {
                faulty(effect, () -> lateInStore.add(effect));
            }

            @Override
            public InputStream read(String name, long position, long bytes) throws IOException {
                faulty(() -> {}, () -> {});
                return faultyBody(name, super.read(name, position, bytes).readAllBytes());
            }
        };
    }

    private InputStream faultyBody(String name, byte[] body) {
        int at = random.nextInt(body.length);
        if (random.nextInt(12) == 0) {
            wrongAnswers.add(name);
            body[at] ^= 1;
        }
        InputStream stall = new InputStream() {
            @Override
            public int read() throws IOException {
                faulty(() -> {}, () -> {});
                return -1;
            }
        };
        return new SequenceInputStream(Collections.enumeration(List.of(
                new ByteArrayInputStream(body, 0, at), stall, new ByteArrayInputStream(body, at, body.length))));
    }

    private void commit(TierCommand command) {
        try {
            faulty(() -> tier.replica.commands().commit(command), () -> lateCommands.add(command));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void faulty(Runnable now, Runnable later) throws IOException {
        meanwhile();
        int fault = random.nextInt(24);
        if (fault == 0) {
            later.run();
        } else if (fault != 1) {
            now.run();
        }
        meanwhile();
        if (fault <= 2) {
            throw new IOException(
                    "injected: " + List.of("late", "failed", "lost answer").get(fault));
        }
    }

    private void check() {
        assertThat(tier.objects.keySet()).as("the store has all listed objects").containsAll(tier.listed());
        tier.assertEachOffsetOnceFrom(first, 1 << random.nextInt(21));
        long end = tier.replica.highWatermark();
        if (first < end) {
            long offset = random.nextLong(first, end);
            Map.Entry<Long, Long> batch = tier.appendMs.floorEntry(offset);
            long expected = Math.max(first, batch.getKey());
            assertThat(TieredPartition.downloaded(() -> tier.log.offsetAt(batch.getValue())))
                    .isEqualTo(expected);
            assertThat(tier.log.lowerBoundAt(batch.getValue())).isBetween(first, expected);
            assertThat(tier.log.count(offset, end)).isEqualTo(RecordCount.exactly(end - offset));
            assertThat(tier.log.recordsEnd(offset + 1)).isEqualTo(offset + 1);
        }
    }
}
