package io.holdfast.client;

import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a topic or one partition of it. Records of one partition are in order, and so are records of one key, even if the topic gets more
 * partitions. When a node fails, the reader continues at another one, without a gap or a repeated record. Not thread-safe.
 */
public final class Reader implements AutoCloseable, Iterable<ReceivedRecord> {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final long ALIVE_CHECK_SECONDS = 2;
    private static final long POLL_MS = 100;

    private final ReaderSettings settings;
    private final RoutingCache routes;
    /** Id of the topic, so that a later topic with the same name is not read. */
    private final long topicId;

    private final StreamMaker maker;
    private final List<PartitionStream> streams = new CopyOnWriteArrayList<>();
    private final SplitGates gates;
    private final Runnable routesChanged;
    private final LinkedBlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
    private final AtomicInteger open = new AtomicInteger();
    private final ScheduledFuture<?> aliveCheck;
    private volatile @Nullable HoldfastException failure;
    private volatile boolean waiting;
    private volatile boolean closed;
    private @Nullable Chunk current;
    private int nextInCurrent;

    Reader(
            ReaderSettings settings,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            TopicAdmin topics,
            TopicCheck check) {
        this.settings = settings;
        this.routes = routes;
        maker = (how, partition, end) ->
                new PartitionStream(how, partition(partition), end, connections, routes, timer, new Arrivals());
        gates = new SplitGates(timer);
        routesChanged = () -> timer.execute(this::discover);
        routes.partitions(settings.topic(), PATIENCE, check::notFound);
        // The routes may be those of a deleted topic with the same name.
        Topic topic = topics.get(settings.topic(), needsAllPartitionsNow(settings));
        topicId = topic.id();
        int partitions = topic.config().partitions();
        Integer only = settings.partition();
        if (only != null && (only < 0 || only >= partitions)) {
            throw HoldfastException.notApplied(
                    ErrorReason.PARTITION_NOT_FOUND,
                    "choose a partition from 0 to " + (partitions - 1) + ": topic '" + settings.topic() + "' has no "
                            + only);
        }
        KeyRanges known = routes.ranges(settings.topic());
        KeyRanges ranges = known.topicId() == topicId ? known : KeyRanges.of(List.of());
        List<Integer> wanted =
                only == null ? IntStream.range(0, partitions).boxed().toList() : List.of(only);
        // The end of a partition is its start while older records of its keys are held back in another one.
        Set<Integer> heldBack = new HashSet<>();
        if (hasEnd(settings)) {
            Position until = Objects.requireNonNullElse(settings.until(), Position.latest());
            Map<Integer, Long> ends = offsets(topics, wanted, until);
            for (int partition : wanted) {
                boolean isHeldBack = until == Position.latest() && ranges.isHeldBack(partition, ends);
                streams.add(maker.make(settings, partition, isHeldBack ? 0 : ends.getOrDefault(partition, 0L)));
            }
        } else {
            if (only == null && settings.from() == Position.latest()) {
                heldBack.addAll(heldBack(topics, ranges));
            }
            // A new partition has no keys yet. It is found when it gets some.
            Set<Integer> withKeys = new HashSet<>(ranges.partitions());
            wanted.stream()
                    .filter(partition -> only != null || withKeys.isEmpty() || withKeys.contains(partition))
                    .forEach(partition -> streams.add(maker.make(
                            heldBack.contains(partition) ? fromEarliest() : settings, partition, Long.MAX_VALUE)));
        }
        open.set(streams.size());
        boolean inOrder = only == null && settings.from() != Position.latest();
        streams.forEach(stream -> gates.add(
                stream, inOrder || heldBack.contains(stream.partition()) ? ranges.splitOff(stream.partition()) : null));
        if (only == null && !hasEnd(settings)) {
            routes.onChange(routesChanged);
            timer.execute(this::discover);
        }
        aliveCheck = timer.scheduleWithFixedDelay(
                () -> streams.forEach(PartitionStream::checkAlive),
                ALIVE_CHECK_SECONDS,
                ALIVE_CHECK_SECONDS,
                TimeUnit.SECONDS);
    }

    private Map<Integer, Long> offsets(TopicAdmin topics, List<Integer> partitions, Position at) {
        List<Long> found =
                topics.offsets(partitions.stream().map(this::partition).toList(), at);
        return IntStream.range(0, partitions.size()).boxed().collect(Collectors.toMap(partitions::get, found::get));
    }

    /** A reader that accepts any replica must start without a leader, so it does not ask. */
    private List<Integer> heldBack(TopicAdmin topics, KeyRanges ranges) {
        if (ranges.parents().isEmpty() || settings.mode().equals(ReadMode.any())) {
            return List.of();
        }
        Map<Integer, Long> latest = offsets(topics, ranges.parents(), Position.latest());
        return ranges.partitions().stream()
                .filter(partition -> ranges.isHeldBack(partition, latest))
                .toList();
    }

    private ReaderSettings fromEarliest() {
        return settings.toBuilder().from(Position.earliest()).build();
    }

    private static boolean hasEnd(ReaderSettings settings) {
        return settings.until() != null || !settings.follow();
    }

    /** A reader without an end finds further partitions later. One with an end would finish without their records. */
    private static boolean needsAllPartitionsNow(ReaderSettings settings) {
        return hasEnd(settings)
                && settings.partition() == null
                && !settings.mode().equals(ReadMode.any());
    }

    private TopicPartition partition(int partition) {
        return new TopicPartition(settings.topic(), partition, topicId);
    }

    private interface StreamMaker {
        PartitionStream make(ReaderSettings how, int partition, long end);
    }

    /** Adds partitions that the topic has got since the reader started. */
    private synchronized void discover() {
        KeyRanges ranges = routes.ranges(settings.topic());
        if (ranges.topicId() != topicId) {
            return; // the streams report that the topic was deleted
        }
        for (int partition : ranges.partitions()) {
            if (!closed && streams.stream().noneMatch(stream -> stream.partition() == partition)) {
                PartitionStream stream = maker.make(fromEarliest(), partition, Long.MAX_VALUE);
                streams.add(stream);
                open.incrementAndGet();
                gates.add(stream, ranges.splitOff(partition));
            }
        }
    }

    /**
     * The next record. Null if none arrives in time, or if the reader {@link #isFinished}.
     *
     * @throws HoldfastException if a partition cannot be read any further
     */
    public @Nullable ReceivedRecord poll(Duration timeout) {
        long deadline = Timeouts.deadline(timeout);
        while (true) {
            Chunk chunk = current;
            if (chunk != null && nextInCurrent < chunk.records().size()) {
                return chunk.records().get(nextInCurrent++);
            }
            if (chunk != null) {
                chunk.from().used(chunk);
                current = null;
            }
            boolean finished = open.get() == 0; // read first, because chunks are offered before the end is reported
            Chunk next = chunks.poll();
            if (next == null) {
                HoldfastException error = failure;
                if (error != null) {
                    throw error;
                }
                long left = Math.min(deadline - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(POLL_MS));
                if (finished || closed || left <= 0) {
                    return null;
                }
                next = await(left);
            }
            if (next != null) {
                current = next;
                nextInCurrent = 0;
            }
        }
    }

    private @Nullable Chunk await(long nanos) {
        waiting = true;
        try {
            return chunks.poll(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        } finally {
            waiting = false;
        }
    }

    /** Whether {@link #poll} has returned all records up to the end. False after a failure, which {@code poll} throws. */
    public boolean isFinished() {
        Chunk chunk = current;
        return open.get() == 0
                && failure == null
                && chunks.isEmpty()
                && (chunk == null || nextInCurrent >= chunk.records().size());
    }

    private final class Arrivals implements PartitionStream.Sink {
        @Override
        public void offer(Chunk chunk) {
            chunks.add(chunk); // limited by the credit
            gates.progress();
        }

        @Override
        public void ended(PartitionStream from, @Nullable HoldfastException error) {
            if (error != null) {
                failure = error;
            }
            open.decrementAndGet();
            gates.ended(from.partition());
        }

        @Override
        public boolean isWaiting() {
            return waiting;
        }
    }

    /** Blocks for each record until the end. A reader that follows the topic has no end until it is closed. */
    @Override
    public Iterator<ReceivedRecord> iterator() {
        return new Iterator<>() {
            private @Nullable ReceivedRecord ready;

            @Override
            public boolean hasNext() {
                while (ready == null && !closed && !isFinished()) {
                    ready = poll(Duration.ofSeconds(1));
                }
                return ready != null;
            }

            @Override
            public ReceivedRecord next() {
                if (!hasNext() || ready == null) {
                    throw new NoSuchElementException();
                }
                ReceivedRecord record = ready;
                ready = null;
                return record;
            }
        };
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        routes.forget(routesChanged);
        aliveCheck.cancel(false);
        streams.forEach(PartitionStream::close);
    }
}
