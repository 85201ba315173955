package io.holdfast.client;

import io.holdfast.client.grpc.QueueMessages;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PollResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A member of a queue group that leases records and settles them. It holds at most {@code prefetch} unsettled records, and about 16 MiB of
 * records that {@link #poll} has not returned yet. It extends the leases of these records. If no thread polls for the poll timeout of the
 * settings, it releases them to other members. The caller extends the leases of records that {@link #poll} has returned, or uses a {@link
 * QueueWorker}. Thread-safe: several threads can poll and settle.
 */
public final class QueueConsumer implements AutoCloseable {
    private static final long CHECK_MS = 50;
    /** How often a waiting poll checks whether a node can answer. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Limit of the records that wait for {@link #poll}. One response may exceed it. */
    static final long BUFFER_BYTES_MAX = 16 << 20;

    static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    /** A worker can give up a record that has waited this long for its handler. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final QueueSettings settings;
    /** Null for a fixed prefetch. */
    private final @Nullable PrefetchWindow window;

    private final QueueStream stream;
    private final SendLedger ledger;
    private final HeldSettlements settlements;
    private final RoutingCache routes;
    private final long begunNanos = System.nanoTime();
    private final LinkedBlockingQueue<QueueDelivery> buffer = new LinkedBlockingQueue<>();
    private final WaitingRuns runs = new WaitingRuns();
    private final Warning unsettled = new Warning("a record may come again, because it was not settled");
    private final BufferRoom bytes = new BufferRoom(BUFFER_BYTES_MAX);
    /** Records that are leased here and not settled, including buffered ones. */
    private final Set<QueueDelivery> held = ConcurrentHashMap.newKeySet();
    /** Records whose leases are being extended. */
    private final Set<QueueDelivery> extending = ConcurrentHashMap.newKeySet();

    /** Credit that the server has not got yet. Below 0 after the prefetch has shrunk. */
    private final AtomicInteger room = new AtomicInteger();

    /** Changes under the lock of the stream. */
    private volatile int prefetch;

    private volatile int roomWorthSaying;
    private final ScheduledFuture<?> checks;
    private volatile @Nullable HoldfastException failure;
    private final Closing closer = new Closing();
    private final AtomicBoolean finishing = new AtomicBoolean();
    private volatile boolean closing;
    private final AtomicInteger polling = new AtomicInteger();
    private volatile long polledNanos = System.nanoTime();
    /** Whether no thread polls, so that no records are leased. */
    private volatile boolean paused;

    QueueConsumer(
            QueueSettings settings,
            @Nullable PrefetchWindow window,
            boolean takesRuns,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Callbacks callbacks,
            SendLedger ledger) {
        this.settings = settings;
        this.routes = routes;
        this.ledger = ledger;
        this.window = window;
        prefetch = window == null ? settings.prefetch() : window.resize(begunNanos);
        roomWorthSaying = Math.max(1, prefetch / 8);
        stream = new QueueStream(settings, connections, routes, timer, callbacks, new QueueStream.Listener() {
            @Override
            public void deliveries(PollResponse response) {
                take(response);
            }

            @Override
            public int creditAtStart() {
                int free = prefetch - held.size();
                int credit = closing || paused ? 0 : Math.max(0, free);
                room.set(free - credit);
                return credit;
            }

            @Override
            public boolean takesRuns() {
                return takesRuns;
            }

            @Override
            public long bytesAtStart() {
                return bytes.tellAgain();
            }

            @Override
            public void failed(HoldfastException why) {
                failure = why;
            }
        });
        settlements = new HeldSettlements(ledger, stream, callbacks);
        stream.start();
        checks = timer.scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private void take(PollResponse response) {
        List<QueueDelivery> all = new ArrayList<>();
        for (Delivery delivery : response.getDeliveriesList()) {
            QueueDelivery leased =
                    new QueueDelivery(this, RecordMessages.fromProto(settings.topic(), delivery.getRecord()), delivery);
            held.add(leased);
            bytes.add(leased.sizeInBytes());
            all.add(leased);
        }
        runs.add(all).forEach(this::offer);
    }

    private void offer(QueueDelivery delivery) {
        if (closing || paused) {
            release(delivery);
        } else {
            buffer.add(delivery);
        }
    }

    private void release(QueueDelivery unread) {
        taken(unread);
        unread.release();
    }

    /** Called when a record leaves the buffer. */
    private void taken(QueueDelivery delivery) {
        stream.credit(0, bytes.remove(delivery.sizeInBytes()));
    }

    /**
     * Returns the next record; null if none arrives in time.
     *
     * @throws HoldfastException if records of the group can no longer be consumed, or if no node has answered for some seconds. In the
     *     second case, a later poll may return records
     */
    public @Nullable QueueDelivery poll(Duration timeout) {
        polling.incrementAndGet();
        try {
            if (paused) {
                resume();
            }
            QueueDelivery next = await(Timeouts.deadline(timeout));
            if (next != null) {
                taken(next);
                next.returned(ledger.receive());
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        } finally {
            polledNanos = System.nanoTime();
            polling.decrementAndGet();
        }
    }

    private @Nullable QueueDelivery await(long deadline) throws InterruptedException {
        while (true) {
            HoldfastException why = failure == null ? hindrance() : failure;
            long left = why == null ? deadline - System.nanoTime() : 0;
            QueueDelivery next = buffer.poll(Math.min(left, LOOK_NANOS), TimeUnit.NANOSECONDS);
            if (next == null && why != null) {
                throw why;
            }
            if (next != null && next.hasEnded(System.nanoTime())) {
                drop(next);
            } else if (next != null || left <= 0) {
                return next;
            }
        }
    }

    /** The lease of a record has ended before a poll returned it. Another member may have it. */
    private void drop(QueueDelivery unread) {
        taken(unread);
        settled(unread);
        runs.removeRunOf(unread).forEach(this::release);
    }

    private boolean isAbandoned() {
        return polling.get() == 0
                && System.nanoTime() - polledNanos > settings.pollTimeout().toNanos();
    }

    /** Releases buffered records to other members. */
    private void pause() {
        boolean begins = !paused;
        paused = true;
        if (isAbandoned()) {
            if (begins && !closing) {
                stream.withdrawCredit(); // otherwise the node would lease the released records to this consumer again
            }
            releaseBuffered();
        } else {
            resume(); // a poll has started, and may not have noticed the pause
        }
    }

    private void resume() {
        paused = false;
        if (!closing) {
            sendCredit();
        }
    }

    private void sendCredit() {
        stream.credit(Math.max(0, room.getAndUpdate(free -> Math.min(0, free))), 0);
    }

    private void releaseBuffered() {
        runs.removeRuns(any -> true).forEach(this::release);
        QueueDelivery unread = buffer.poll();
        while (unread != null) {
            release(unread);
            unread = buffer.poll();
        }
    }

    CompletableFuture<Void> settle(Settlement settlement) {
        return stream.settle(QueueMessages.toProto(settlement));
    }

    /** Ends a lease. The run of its record continues only after an accept in time. */
    CompletableFuture<Void> settle(QueueDelivery delivery, Settlement settlement) {
        long now = System.nanoTime();
        QueueDelivery next = settlement.outcome() == Settlement.Outcome.ACCEPT && !delivery.hasEnded(now)
                ? runs.removeNext(delivery)
                : null;
        CompletableFuture<Void> result = settlements.add(delivery, settlement, next);
        if (next == null) {
            runs.removeRunOf(delivery).forEach(this::release);
        } else {
            offer(next);
        }
        return result.whenComplete((ok, why) -> {
            if (why != null) {
                unsettled.log(why instanceof CompletionException ? why.getCause() : why);
                runs.removeRunOf(delivery).forEach(this::release);
            } else if (window != null) {
                window.settlementTook(System.nanoTime() - now);
            }
            settled(delivery);
        });
    }

    /** Called when a record is settled or lost. Sends credit for several records at a time, but before the server has none left. */
    void settled(QueueDelivery delivery) {
        if (!held.remove(delivery) || closing) {
            return;
        }
        int free = room.incrementAndGet();
        if (!paused && (free >= roomWorthSaying || held.isEmpty())) {
            sendCredit();
        }
    }

    private void check() {
        stream.checkAlive();
        if (window != null) {
            resize(window.resize(System.nanoTime()));
        }
        if (isAbandoned()) {
            pause(); // also if it is paused, because a record may have arrived at the same moment
        } else if (!paused && !closing && (held.isEmpty() || window != null)) {
            sendCredit(); // a stream that started during the pause has no credit
        }
        long now = System.nanoTime();
        checkRuns(now);
        settlements.records().forEach(delivery -> extendIfDue(delivery, now));
        for (QueueDelivery delivery : buffer) {
            if (delivery.isHalfOver(now) && !delivery.canBeExtended() && buffer.remove(delivery)) {
                release(delivery);
            } else {
                extendIfDue(delivery, now);
            }
        }
        for (QueueDelivery delivery : held) {
            if (delivery.isOver(now)) {
                settled(delivery); // the caller did not settle it, and its lease has expired
            }
        }
    }

    /** Also releases the buffer to other members if the handlers have become too slow for it. */
    private void resize(int size) {
        synchronized (stream) {
            room.addAndGet(size - prefetch);
            prefetch = size;
        }
        roomWorthSaying = Math.max(1, size / 8);
        QueueDelivery oldest = buffer.peek();
        if (oldest != null && buffer.size() > size && System.nanoTime() - oldest.arrivedNanos() > WAIT_NANOS_MAX) {
            stream.withdrawCredit();
            releaseBuffered();
        }
    }

    /** Slow runs must not use up the prefetch while a thread could process other keys. */
    private void checkRuns(long nowNanos) {
        boolean needsRoom = polling.get() > 0 && (held.size() + roomWorthSaying > prefetch || bytes.isNearlyFull());
        runs.removeRuns(waiting -> (needsRoom && nowNanos - waiting.arrivedNanos() > WAIT_NANOS_MAX)
                        || waiting.hasEnded(nowNanos)
                        || (waiting.isHalfOver(nowNanos) && !waiting.canBeExtended()))
                .forEach(this::release);
        runs.all().forEach(waiting -> extendIfDue(waiting, nowNanos));
    }

    /** Extends a lease if half of it is over and it can be extended. */
    void extendIfDue(QueueDelivery delivery, long nowNanos) {
        if ((!delivery.isSettled() || settlements.records().contains(delivery))
                && delivery.isHalfOver(nowNanos)
                && delivery.canBeExtended()
                && extending.add(delivery)) {
            delivery.extend().whenComplete((ok, why) -> {
                extending.remove(delivery);
                if (why != null && delivery.canBeExtended()) {
                    runs.removeRunOf(delivery).forEach(this::release);
                    if (buffer.remove(delivery)) {
                        drop(delivery);
                    }
                }
            });
        }
    }

    /** Why no records arrive, while the stream continues to try: no node answers, or the next records are damaged. */
    @Nullable
    HoldfastException hindrance() {
        HoldfastException damage = stream.lastingDamage();
        return damage != null ? damage : routes.noneAnswers(begunNanos);
    }

    QueueSettings settings() {
        return settings;
    }

    boolean isClosed() {
        return closer.isDone();
    }

    /** Number of records that are leased here and not settled. */
    public int heldCount() {
        return held.size();
    }

    /** Leases no more records, and releases those that {@link #poll} has not returned. The others can still be settled. */
    void finish() {
        if (finishing.compareAndSet(false, true)) {
            closing = true;
            stream.withdrawCredit(); // otherwise the node would lease the released records to this consumer again
        }
        releaseBuffered();
    }

    /** Waits until the results of the accepted records are stored, or until the deadline. */
    void awaitHeldAccepts(long deadline) throws InterruptedException {
        settlements.await(deadline);
    }

    /** @throws HoldfastException if the records must not be accepted: see {@link SendLedger#resultsOf} */
    void awaitResultsOf(List<QueueDelivery> deliveries) {
        deliveries.forEach(delivery -> ledger.awaitResultsOf(delivery.input()));
    }

    /** Its handler still runs when the consumer is closed. The lease expires by itself, so that no other member has the record meanwhile. */
    void leave(QueueDelivery running) {
        held.remove(running);
    }

    /**
     * Returns all records to the group, and waits a few seconds until the nodes have confirmed it. Records that {@link #poll} has not
     * returned are available to other members at once. Those that it has returned, but that were not settled, count as failed: they are
     * delivered again after the retry delay of the group. If several threads have such records, only those of the calling thread and of
     * ended threads count as failed.
     */
    @Override
    public void close() {
        close(CLOSE_PATIENCE);
    }

    /** The same as {@link #close()}, but it waits for the nodes for this time. */
    public void close(Duration timeout) {
        Thread caller = Thread.currentThread();
        closer.close(() -> end(caller, Timeouts.deadline(timeout)));
    }

    private void end(Thread caller, long deadline) {
        finish();
        List<QueueDelivery> forgotten =
                held.stream().filter(QueueDelivery::isForgotten).toList();
        boolean isShared =
                forgotten.stream().map(QueueDelivery::taker).distinct().count() > 1;
        for (QueueDelivery delivery : forgotten) {
            Thread taker = delivery.taker();
            if (isShared && taker != null && taker != caller && taker.isAlive()) {
                delivery.release();
            } else {
                delivery.retry(null, "its consumer was closed before it settled the record");
            }
        }
        try {
            settlements.await(deadline);
            while (stream.isBusy() && failure == null && System.nanoTime() - deadline < 0) {
                Thread.sleep(2);
                releaseBuffered(); // a record may have arrived at the moment when the consumer was closed
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        checks.cancel(false);
        stream.close();
    }
}
