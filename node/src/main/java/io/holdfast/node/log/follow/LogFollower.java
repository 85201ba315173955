package io.holdfast.node.log.follow;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.ParentPartition;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.v1.ReadResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows partitions for one client, who gets each record once and in the order of its partition, or learns that it was deleted. The
 * partitions take turns. Nothing is read while the client does not read, and what arrives then is dropped and read again later. So a slow
 * client occupies only its offsets. All methods run in {@code inOrder}, and so do those of the sources.
 */
public final class LogFollower {
    private static final long RETRY_MS_MIN = 500;
    private static final int PARTITION_BYTES = 650;

    private final int readsMax;
    private final ConnectionMemory.Account memory;
    private final BooleanSupplier isReady;
    private final Consumer<Refusal> onFailure;
    private final Executor inOrder;
    private final Timer timer;

    private final Set<Partition> followed = new HashSet<>();
    private final Deque<Partition> due = new ArrayDeque<>();
    private final List<Partition> behindParent = new ArrayList<>();

    /** The last result of {@link Source#readable} for each partition. */
    private final Map<Partition, CompletableFuture<Void>> waits = new HashMap<>(2);

    /** Their pages or downloads were dropped. They read next, and no other read begins, because a faster one would win again. */
    private final Set<Partition> owedTurn = new HashSet<>();

    private final ColdTurns<Partition> coldTurns;

    private Duration headStart = Duration.ZERO;

    /** Of the last read. */
    private CompletableFuture<Void> headStartOver = CompletableFuture.completedFuture(null);

    private int reads;
    private boolean isStopped;

    /** One topic: how it is read, and how its records reach the client. */
    public interface Source {
        /** The offset that the client gets next, by partition. The follower and {@link Page#send} advance it. */
        Map<Integer, Long> next();

        @Nullable
        Parent parent(int partition);

        CompletableFuture<Page> page(int partition, long offset);

        /** The first offset that is still stored. */
        CompletableFuture<Long> earliest(int partition);

        /**
         * Completes when the record at the end of the log may have come; at once if {@link #page} waits for it. The follower cancels the
         * future when it leaves the partition.
         */
        CompletableFuture<Void> readable(int partition, long offset);

        /** Says that the log has deleted records before the client got them. {@link #next} is past them already. */
        void sendDeleted(int partition, long fromOffset, long untilOffset);

        /** About the heap for following one partition. */
        default int partitionBytes() {
            return PARTITION_BYTES;
        }
    }

    /**
     * What one read has found.
     *
     * @param send sends the first records or all, and advances {@link Source#next} past them. The others are read again. Null if there
     *     are no records
     * @param done runs when the page has been sent or dropped
     */
    public record Page(
            long nextOffset, long highWatermark, @Nullable Runnable send, Runnable done) {
        public Page(long nextOffset, long highWatermark, @Nullable Runnable send) {
            this(nextOffset, highWatermark, send, () -> {});
        }
    }

    /** A topic whose records reach the client as the API has read them. */
    public interface ResponseSource extends Source {
        /** The context of the client's stream, with the deadline of a read that begins now. */
        RequestContext nextRequest();

        CompletableFuture<ReadResponse> read(RequestContext context, int partition, long offset);

        /** See {@link Page#send}. */
        void send(int partition, ReadResponse response);

        @Override
        default CompletableFuture<Page> page(int partition, long offset) {
            RequestContext context = nextRequest();
            ReadAllowance memory = context.allowance().forNextResponse();
            return read(context.withAllowance(memory), partition, offset)
                    .whenComplete((response, failure) -> {
                        if (failure != null) {
                            memory.close();
                        }
                    })
                    .thenApply(response -> new Page(
                            response.getNextOffset(),
                            response.getHighWatermark(),
                            response.getRecordsCount() == 0 ? null : () -> memory.send(() -> send(partition, response)),
                            memory::close));
        }
    }

    /**
     * The partition from which another one has taken keys.
     *
     * @param endOffset the offset after its last record with these keys; empty until it is known
     */
    public record Parent(int partition, OptionalLong endOffset) {
        /** Null if the partition has taken no keys from another one, or does not exist. */
        public static @Nullable Parent of(TopicRow topic, int partition) {
            if (partition < 0
                    || partition >= topic.getAssignmentsCount()
                    || !topic.getAssignments(partition).hasParent()) {
                return null;
            }
            ParentPartition parent = topic.getAssignments(partition).getParent();
            return new Parent(
                    parent.getPartition(),
                    parent.hasEndOffset() ? OptionalLong.of(parent.getEndOffset()) : OptionalLong.empty());
        }
    }

    private record Partition(Source source, int number) {
        long next() {
            return source.next().getOrDefault(number, 0L);
        }
    }

    /**
     * @param readsMax reads in progress at once
     * @param memory counts the partitions until {@link #stop}
     * @param isReady whether the client takes more; call {@link #resume} when it becomes true
     * @param onFailure gets the reason why following cannot continue, once
     */
    public LogFollower(
            int readsMax,
            ConnectionMemory.Account memory,
            BooleanSupplier isReady,
            Consumer<Refusal> onFailure,
            Executor inOrder,
            Timer timer) {
        this.readsMax = readsMax;
        this.coldTurns = new ColdTurns<>(readsMax, due::add);
        this.memory = memory;
        this.isReady = isReady;
        this.onFailure = onFailure;
        this.inOrder = inOrder;
        this.timer = timer;
    }

    /** For a client that takes one page at a time: the next read begins only when the last one has ended, or has lasted so long. */
    public void giveReadsHeadStart(Duration time) {
        headStart = time;
    }

    /** Follows a partition from the next {@link #resume} on, unless it does so already. Without memory for it, following fails. */
    public void add(Source source, int partition) {
        Partition added = new Partition(source, partition);
        if (isStopped || followed.contains(added)) {
            return;
        }
        try {
            memory.take(source.partitionBytes());
        } catch (Refusal noMemory) {
            end(noMemory);
            return;
        }
        followed.add(added);
        due.add(added);
    }

    /** Stops following a topic for good. */
    public void remove(Source source) {
        int before = followed.size();
        followed.removeIf(partition -> partition.source == source);
        memory.release((long) (before - followed.size()) * source.partitionBytes());
        due.removeIf(partition -> partition.source == source);
        owedTurn.removeIf(partition -> partition.source == source);
        behindParent.removeIf(partition -> partition.source == source);
        coldTurns.removeIf(partition -> partition.source == source);
        headStartOver.complete(null); // no step of a removed partition runs
        cancelUnusedWaits();
    }

    public void stop() {
        isStopped = true;
        memory.release(followed.stream()
                .mapToLong(partition -> partition.source.partitionBytes())
                .sum());
        followed.clear();
        cancelUnusedWaits();
    }

    private void cancelUnusedWaits() {
        Map<Partition, CompletableFuture<Void>> unused = new HashMap<>(waits);
        unused.keySet().removeAll(followed);
        waits.keySet().retainAll(followed);
        unused.values().forEach(wait -> wait.cancel(false));
    }

    /** Reads what is due. Call it also when the parents of partitions may have changed. */
    public void resume() {
        if (isStopped || !isReady.getAsBoolean()) {
            return;
        }
        behindParent.removeIf(partition -> mayRead(partition.source, partition.number) && due.add(partition));
        while (!due.isEmpty() && isTurnOf(due.element())) {
            Partition partition = due.remove();
            if (!mayRead(partition.source, partition.number)) {
                endTurn(partition);
                behindParent.add(partition);
            } else if (owedTurn.contains(partition) || coldTurns.admit(partition)) {
                read(partition);
            }
        }
    }

    private boolean isTurnOf(Partition partition) {
        return reads < readsMax && headStartOver.isDone() && (owedTurn.isEmpty() || owedTurn.contains(partition));
    }

    private void keepTurn(Partition partition) {
        owedTurn.add(partition);
        due.addFirst(partition);
    }

    private void endTurn(Partition partition) {
        owedTurn.remove(partition);
        coldTurns.endTurn(partition);
    }

    /** A partition that has taken keys from another one waits for the older records of these keys, in all its ancestors. */
    private static boolean mayRead(Source source, int partition) {
        return firstToRead(source, partition) == partition;
    }

    /** The oldest ancestor that a partition waits for, or else the partition itself. */
    public static int firstToRead(Source source, int partition) {
        int first = partition;
        for (Parent parent = source.parent(partition); parent != null; parent = source.parent(parent.partition)) {
            Long reached = source.next().get(parent.partition);
            if (reached != null && (parent.endOffset.isEmpty() || reached < parent.endOffset.getAsLong())) {
                first = parent.partition;
            }
        }
        return first;
    }

    private void read(Partition partition) {
        long offset = partition.next();
        reads++;
        CompletableFuture<Void> over = new CompletableFuture<>();
        if (!headStart.isZero()) {
            headStartOver = over;
        }
        CompletableFuture<Page> read = FutureFailures.caught(() -> partition.source.page(partition.number, offset));
        if (!headStart.isZero() && !read.isDone()) {
            after(partition, () -> delay(headStart.toMillis()), false, (ok, failure) -> over.complete(null));
        }
        after(partition, () -> read, true, (page, failure) -> {
            over.complete(null);
            if (failure == null) {
                received(partition, offset, page);
            } else {
                failed(partition, Errors.ofRead(failure));
            }
        });
    }

    private void received(Partition partition, long offset, Page page) {
        endTurn(partition);
        if (page.send == null) {
            partition.source.next().put(partition.number, page.nextOffset);
        } else if (isReady.getAsBoolean()) {
            page.send.run();
        } else {
            keepTurn(partition);
            return;
        }
        long next = partition.next();
        if (next >= page.highWatermark) {
            coldTurns.markLocal(partition);
            after(partition, () -> readable(partition, next), false, (ok, failure) -> due.add(partition));
        } else if (page.nextOffset == offset) {
            readLater(partition, null);
        } else {
            due.add(partition);
        }
    }

    private CompletableFuture<Void> readable(Partition partition, long offset) {
        if (!followed.contains(partition)) { // the last page has ended the client's reads
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> wait = partition.source.readable(partition.number, offset);
        waits.put(partition, wait);
        return wait;
    }

    private void failed(Partition partition, Refusal refusal) {
        CompletableFuture<Void> download = refusal.download();
        if (download != null) {
            readAfter(partition, download, !refusal.precedence().isZero());
            return;
        }
        switch (refusal.reason()) {
            case ERROR_REASON_TOPIC_NOT_FOUND,
                    ERROR_REASON_TOPIC_DELETED,
                    ERROR_REASON_PERMISSION_DENIED,
                    ERROR_REASON_UNAUTHENTICATED,
                    ERROR_REASON_INVALID_REQUEST -> end(refusal);
            case ERROR_REASON_OFFSET_OUT_OF_RANGE -> skipDeleted(partition, refusal);
            default -> {
                if (refusal.cure() == Cure.NEW_LOGIN || IntactReplicas.isDamagedEverywhere(refusal)) {
                    end(refusal);
                } else {
                    readLater(partition, refusal.retryAfter());
                }
            }
        }
    }

    private void readAfter(Partition partition, CompletableFuture<Void> download, boolean hasPrecedence) {
        coldTurns.markCold(partition);
        if (hasPrecedence) {
            owedTurn.add(partition);
            after(partition, () -> download, false, (ok, failure) -> due.addFirst(partition));
        } else {
            owedTurn.remove(partition);
            after(partition, () -> download, false, (ok, failure) -> due.add(partition));
        }
    }

    private void skipDeleted(Partition partition, Refusal refusal) {
        reads++;
        after(partition, () -> partition.source.earliest(partition.number), true, (first, failure) -> {
            long next = partition.next();
            if (failure != null) {
                readLater(partition, null);
            } else if (first <= next) {
                end(refusal); // the position is beyond the end of the log
            } else if (isReady.getAsBoolean()) {
                endTurn(partition);
                partition.source.next().put(partition.number, first);
                partition.source.sendDeleted(partition.number, next, first);
                due.add(partition);
            } else {
                keepTurn(partition);
            }
        });
    }

    private void readLater(Partition partition, @Nullable Duration delay) {
        endTurn(partition);
        long millis = Math.max(RETRY_MS_MIN, delay == null ? 0 : delay.toMillis());
        after(partition, () -> delay(millis), false, (ok, failure) -> due.add(partition));
    }

    private CompletableFuture<Void> delay(long millis) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        timer.schedule(() -> over.complete(null), TimeUnit.MILLISECONDS.toNanos(millis));
        return over;
    }

    /** Runs a step with the result of some work, if the partition is still followed then. */
    private <T> void after(
            Partition partition,
            Supplier<CompletableFuture<T>> work,
            boolean isRead,
            BiConsumer<T, @Nullable Throwable> step) {
        FutureFailures.caught(work)
                .whenCompleteAsync(
                        (value, failure) -> {
                            reads -= isRead ? 1 : 0;
                            try {
                                if (!isStopped && followed.contains(partition)) {
                                    step.accept(value, failure);
                                }
                                resume();
                            } catch (RuntimeException e) {
                                // The offsets may be ahead of what was sent. The client continues from what it has.
                                end(Errors.ofRead(e));
                            } finally {
                                if (value instanceof Page page) {
                                    page.done.run();
                                }
                            }
                        },
                        inOrder);
    }

    private void end(Refusal refusal) {
        if (!isStopped) {
            isStopped = true;
            onFailure.accept(refusal);
        }
    }
}
