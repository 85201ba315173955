package io.holdfast.node.response;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.response.MemoryWaiters.Waiter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which client gets memory for a response, and evicts clients that keep it from others. Each {@link SizeClass} has a part of its
 * own, so small responses never wait for large ones. Any thread. Its lock guards the whole package; it calls no client while it holds it.
 */
public final class ResponseBudget {
    /** Less is not worth a read. */
    public static final int GRANT_BYTES_MIN = 4 << 10;

    /** The largest response of the smallest class. */
    public static final int SMALL_BYTES = 32 << 10;

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A client is slow if a response waits for it this long. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Nobody is evicted for a shorter wait. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemoryShare share;
    final Executor executor;
    final Timer timer;
    private final List<SizeClass> classes;
    private final AtomicBoolean isShareShort = new AtomicBoolean();

    /** The oldest first. */
    private final Set<ResponseProgress> transfers = new LinkedHashSet<>();

    private boolean isCheckDue;

    /** @param executor continues those who have waited; must not run them on the calling thread */
    public ResponseBudget(MemoryShare share, Executor executor, Timer timer) {
        this.share = share;
        this.executor = executor;
        this.timer = timer;
        this.classes = List.of(
                new SizeClass(SMALL_BYTES, 2, share),
                new SizeClass(512 << 10, 1, share),
                new SizeClass(4 << 20, 2, share),
                new SizeClass(Long.MAX_VALUE, 3, share));
        share.onShortage(() -> isShareShort.set(true));
    }

    /** @param owner names the port and the user, which together cannot take all memory. Must not take a lock */
    public ResponseRecipient recipient(Supplier<String> owner) {
        return new ResponseRecipient(this, owner);
    }

    synchronized @Nullable Reservation tryReserve(ResponseRecipient recipient, long bytesMin, long bytesMax) {
        long least = least(bytesMin, bytesMax);
        SizeClass own = classOf(least);
        SizeClass best = own;
        long bytes = 0;
        for (int i = 0; i < classes.size() && bytes < Math.max(least, bytesMax); i++) {
            long offer = classes.get(i).offer(least, bytesMax);
            if (offer > bytes) {
                best = classes.get(i);
                bytes = offer;
            }
        }
        Reservation granted = bytes == 0 ? null : best.tryReserve(recipient, bytes);
        if (granted == null) {
            granted = own.tryReserve(recipient, least);
        }
        if (granted != null) {
            recipient.unservedSinceNanos.remove(own);
        }
        return granted;
    }

    private static long least(long bytesMin, long bytesMax) {
        return Math.max(bytesMin, Math.min(bytesMax, GRANT_BYTES_MIN));
    }

    SizeClass classOf(long bytes) {
        int index = 0;
        while (classes.get(index).responseBytesMax < bytes) {
            index++;
        }
        return classes.get(index);
    }

    synchronized CompletableFuture<Reservation> reserve(ResponseRecipient recipient, long bytesMin, long bytesMax) {
        Reservation atOnce = tryReserve(recipient, bytesMin, bytesMax);
        if (atOnce != null) {
            return CompletableFuture.completedFuture(atOnce);
        }
        long bytes = least(bytesMin, bytesMax);
        SizeClass own = classOf(bytes);
        long since = recipient.unservedSinceNanos.computeIfAbsent(own, first -> timer.nanoTime());
        Waiter waiter = new Waiter(recipient, own.account(recipient), bytes, since, new CompletableFuture<>());
        waiter.granted().whenComplete((granted, failure) -> {
            if (failure != null) {
                withdraw(waiter);
            }
        });
        own.enqueue(waiter);
        own.serve(this::grant);
        checkLater();
        return waiter.granted();
    }

    private synchronized void withdraw(Waiter waiter) {
        waiter.account().sizeClass().remove(waiter);
    }

    /** A reservation has grown or shrunk. */
    void changed(long bytes) {
        if (bytes > 0) {
            share.take(bytes);
        } else if (bytes < 0) {
            share.release(-bytes);
            serve();
        }
    }

    private void serve() {
        for (SizeClass sizeClass : classes) {
            sizeClass.serve(this::grant);
        }
    }

    private void grant(Waiter waiter, Reservation granted) {
        waiter.recipient().unservedSinceNanos.remove(waiter.account().sizeClass());
        unlessStopping(() -> executor.execute(() -> {
            if (!waiter.granted().complete(granted)) {
                granted.close();
            }
        }));
    }

    ResponseProgress began(Reservation reservation, SizeClass sizeClass, ResponseSink sink) {
        ResponseProgress transfer = new ResponseProgress(reservation, sizeClass, sink, timer.nanoTime());
        transfers.add(transfer);
        checkLater();
        return transfer;
    }

    void ended(ResponseProgress transfer) {
        transfers.remove(transfer);
        transfer.reservation.recipient().hasRead(transfer.reservation.bytes(), timer.nanoTime());
    }

    private void checkLater() {
        if (!isCheckDue && (!transfers.isEmpty() || classes.stream().anyMatch(SizeClass::hasWaiters))) {
            isCheckDue = true;
            unlessStopping(() -> timer.schedule(this::check, CHECK_NANOS));
        }
    }

    private static void unlessStopping(Runnable submit) {
        try {
            submit.run();
        } catch (RejectedExecutionException expected) {
            // The node is stopping, and closes all connections.
        }
    }

    private void check() {
        try {
            long now = timer.nanoTime();
            List<ResponseProgress> slow = slowTransfers(now);
            slow.forEach(transfer -> transfer.measure(now));
            boolean isShort = isShareShort.getAndSet(false);
            for (SizeClass sizeClass : classes) {
                evict(
                        sizeClass,
                        slow.stream().filter(one -> one.sizeClass == sizeClass).toList(),
                        isShort,
                        now);
            }
        } finally {
            synchronized (this) {
                serve(); // other shares may have freed memory
                isCheckDue = false;
                checkLater();
            }
        }
    }

    private synchronized List<ResponseProgress> slowTransfers(long now) {
        List<ResponseProgress> slow = transfers.stream()
                .takeWhile(one -> now - one.beganNanos >= SLOW_NANOS)
                .toList();
        slow.forEach(transfer -> transfer.reservation.recipient().readsSlowly(now));
        return slow;
    }

    /** Very slow clients keep half of a class, so that some finish. They lose the rest only to clients that may be faster. */
    private void evict(SizeClass sizeClass, List<ResponseProgress> slow, boolean isShort, long now) {
        long keptMax = keptBytesMax(sizeClass);
        long wanted = isShort ? Long.MAX_VALUE : awaitedBytes(sizeClass, true, now);
        long freed = 0;
        for (ResponseProgress transfer : slow) {
            if (freed < wanted && transfer.isStalled(now)) {
                freed += transfer.reservation.bytes();
                transfer.sink.evict();
            }
        }
        wanted = awaitedBytes(sizeClass, false, now);
        long kept = 0;
        for (ResponseProgress transfer : slow) {
            long bytes = transfer.reservation.bytes();
            if (freed >= wanted || transfer.isStalled(now) || !transfer.isVerySlow(now)) {
                continue;
            }
            if (kept + bytes <= keptMax) {
                kept += bytes;
                transfer.reservation.detachFromOwner();
            } else {
                freed += bytes;
                transfer.sink.evict();
            }
        }
    }

    private synchronized long keptBytesMax(SizeClass sizeClass) {
        return sizeClass.usableBytes() / 2;
    }

    private synchronized long awaitedBytes(SizeClass sizeClass, boolean alsoBySlow, long now) {
        return sizeClass
                .waiters()
                .filter(one -> now - one.sinceNanos() >= PATIENCE_NANOS && (alsoBySlow || !one.recipient().isSlow))
                .mapToLong(Waiter::bytes)
                .sum();
    }
}
