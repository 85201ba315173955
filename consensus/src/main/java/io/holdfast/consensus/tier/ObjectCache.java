package io.holdfast.consensus.tier;

import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.storage.tier.DamagedObjectException;
import io.holdfast.storage.tier.ObjectRange;
import io.holdfast.storage.tier.ObjectStore;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Downloads parts of objects on its own threads, and keeps them in memory for a short time. One for all partitions of a node. Any thread; no
 * call blocks.
 *
 * <p>A download takes its memory before it begins, and waits if there is none. Its bytes then stay until a reader has finished them, or for a
 * second. So more readers than fit take turns, and do not displace each other's bytes before these are read.
 *
 * <p>A reader of several partitions does not wait for a download, and can be slow to come back. So unread bytes stay for minutes if nothing
 * needs their memory. If they go all the same, their next download has {@link Refusal#precedence}.
 */
public final class ObjectCache implements AutoCloseable {
    private static final int THREADS = 16;
    private static final int UNFINISHED_MAX = 1000;
    private static final int INDEXES_MAX = 2 * UNFINISHED_MAX;

    /** Also the time for which readers get the failure of a download, before one of them repeats it. */
    private static final long PROTECTED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Longer than Kafka lets a member of a group pause between two polls, by default. */
    private static final long UNREAD_KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long PRECEDENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long TICK_MS = 100;

    private final MemoryShare memory;
    private final ScheduledExecutorService timer;
    private final LongSupplier clock;
    private final ExecutorService threads = ThreadPools.upTo(THREADS, ThreadPools.daemons("tier-read-%d"));
    private final LongAdder downloadedBytes = new LongAdder();

    /** The least recently used first. */
    private final Map<ObjectRange, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /** The ranges that were dropped before the reader that wanted them came back, with the nanoseconds that their download took. */
    private final Map<ObjectRange, Long> missed = CacheBuilder.newBuilder()
            .maximumSize(INDEXES_MAX)
            .<ObjectRange, Long>build()
            .asMap();

    private final Queue<Entry> awaitingMemory = new ArrayDeque<>();
    private volatile Source source;
    private int unfinished;
    private int indexes;
    private int piecesWithMemory;
    private boolean isTickDue;

    /** Finds the store of the cluster. It may block. */
    public interface Store {
        ObjectStore get() throws IOException;
    }

    /** Like {@link ObjectRange#download}. It may block. */
    public interface Source {
        ByteBuffer download(ObjectRange range) throws IOException;
    }

    /** A read needs both at the same time. So indexes, which are small, neither wait for memory nor make room for pieces. */
    enum Kind {
        INDEX,
        PIECE
    }

    private final class Entry {
        final ObjectRange range;
        final Kind kind;
        final CompletableFuture<Void> done = new CompletableFuture<>();

        @Nullable
        ByteBuffer bytes;

        @Nullable
        Refusal failure;

        final long askedNanos = clock.getAsLong();
        long precedenceNanos;
        long doneNanos;
        /** A reader was refused, and none has got the bytes since. */
        boolean isAwaited;

        boolean isRead;

        Entry(ObjectRange range, Kind kind) {
            this.kind = kind;
            this.range = range;
        }

        boolean isOlderThan(long nanos) {
            return (bytes != null || failure != null) && clock.getAsLong() - doneNanos > nanos;
        }

        boolean isExpired() {
            return isOlderThan(failure != null ? PROTECTED_NANOS : isRead ? KEPT_NANOS : UNREAD_KEPT_NANOS);
        }
    }

    public ObjectCache(Store store, MemoryShare memory, ScheduledExecutorService timer) {
        this(store, memory, timer, System::nanoTime);
    }

    ObjectCache(Store store, MemoryShare memory, ScheduledExecutorService timer, LongSupplier clock) {
        this.clock = clock;
        this.source = range -> range.download(store.get());
        this.memory = memory;
        this.timer = timer;
        memory.onShortage(this::giveBack);
    }

    /** Replaces the way to the store, when the node can reach the other nodes. */
    public void downloadFrom(Source other) {
        source = other;
    }

    /**
     * The caller must not change the bytes.
     *
     * @throws Refusal with {@link Refusal#awaited} while they are being downloaded; DATA_DAMAGED or UNAVAILABLE if that has failed
     */
    synchronized ByteBuffer get(ObjectRange range, Kind kind) {
        Entry entry = entries.get(range);
        if (entry == null) {
            if (unfinished >= UNFINISHED_MAX) {
                throw Refusal.storeFails(
                        "try again later: " + UNFINISHED_MAX + " reads wait for the store of the tier",
                        Duration.ofSeconds(1));
            }
            entry = add(range, kind);
            if (kind == Kind.INDEX) {
                start(entry);
            } else {
                awaitingMemory.add(entry);
                startDownloads();
            }
        }
        if (entry.failure != null) {
            throw entry.failure;
        }
        entry.isAwaited = entry.bytes == null;
        if (entry.bytes == null) {
            throw Refusal.downloading(
                    entry.done, Duration.ofNanos(entry.askedNanos + entry.precedenceNanos - clock.getAsLong()));
        }
        return entry.bytes;
    }

    /** Downloads bytes that a reader will probably need, if half of the memory stays for other readers. Returns them if they are here. */
    synchronized @Nullable ByteBuffer prefetch(ObjectRange range, Kind kind) {
        Entry entry = entries.get(range);
        if (entry == null
                && awaitingMemory.isEmpty()
                && unfinished < THREADS
                && unreadBytes() + range.bytes() <= (memory.used() + memory.available()) / 2
                && makeRoom(range.bytes())) {
            start(add(range, kind));
        }
        return entry == null ? null : entry.bytes;
    }

    /** A reader has no further use for these bytes. */
    synchronized void finished(ObjectRange range) {
        Entry entry = entries.get(range);
        if (entry != null && entry.bytes != null) {
            entry.isRead = true;
            startDownloads();
        }
    }

    public long downloadedBytes() {
        return downloadedBytes.sum();
    }

    private Entry add(ObjectRange range, Kind kind) {
        if (kind == Kind.INDEX) {
            evict(old -> old.kind == Kind.INDEX && old.bytes != null, () -> indexes < INDEXES_MAX);
        }
        Entry entry = new Entry(range, kind);
        Long tookNanos = missed.remove(range);
        if (tookNanos != null) {
            entry.precedenceNanos = Math.min(PRECEDENCE_NANOS_MAX, PROTECTED_NANOS + 2 * tookNanos);
        }
        entries.put(range, entry);
        unfinished++;
        tickLater();
        return entry;
    }

    private long unreadBytes() {
        return entries.values().stream()
                .filter(entry -> !entry.isRead && !entry.isOlderThan(KEPT_NANOS))
                .mapToLong(entry -> entry.range.bytes())
                .sum();
    }

    private void startDownloads() {
        while (!awaitingMemory.isEmpty()
                && makeRoom(awaitingMemory.element().range.bytes())) {
            start(awaitingMemory.remove());
        }
    }

    private boolean makeRoom(int bytes) {
        BooleanSupplier fits = () -> piecesWithMemory == 0 || memory.available() >= bytes;
        evict(entry -> entry.isRead, fits);
        evict(ObjectCache::isUnprotectedPiece, fits);
        if (fits.getAsBoolean()) {
            return true;
        }
        memory.askForMore();
        return false;
    }

    private synchronized void giveBack() {
        evict(entry -> isUnprotectedPiece(entry) || entry.isOlderThan(KEPT_NANOS), () -> false);
    }

    private static boolean isUnprotectedPiece(Entry entry) {
        return entry.kind == Kind.PIECE && (entry.isRead || entry.isOlderThan(PROTECTED_NANOS));
    }

    private void evict(Predicate<Entry> mayGo, BooleanSupplier isEnough) {
        Iterator<Entry> oldest = entries.values().iterator();
        while (oldest.hasNext() && !isEnough.getAsBoolean()) {
            Entry entry = oldest.next();
            if (mayGo.test(entry)) {
                oldest.remove();
                if (entry.bytes != null) {
                    release(entry);
                    if (entry.isAwaited) {
                        missed.put(entry.range, entry.doneNanos - entry.askedNanos);
                    }
                }
            }
        }
    }

    private void release(Entry entry) {
        memory.release(entry.range.bytes());
        count(entry.kind, -1);
    }

    private void count(Kind kind, int change) {
        if (kind == Kind.INDEX) {
            indexes += change;
        } else {
            piecesWithMemory += change;
        }
    }

    private void start(Entry entry) {
        memory.take(entry.range.bytes());
        count(entry.kind, 1);
        ThreadPools.tryExecute(threads, () -> download(entry));
    }

    private void download(Entry entry) {
        ByteBuffer bytes = null;
        Refusal failure = null;
        try {
            bytes = source.download(entry.range);
            downloadedBytes.add(entry.range.bytes());
        } catch (DamagedObjectException e) {
            failure = Refusal.of(ErrorReason.ERROR_REASON_DATA_DAMAGED, String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            failure = Refusal.storeFails(
                    "try again later: the store of the tier fails: " + e.getMessage(),
                    Duration.ofNanos(PROTECTED_NANOS));
        }
        synchronized (this) {
            entry.bytes = bytes;
            entry.failure = failure;
            entry.doneNanos = clock.getAsLong();
            unfinished--;
            if (bytes == null) {
                release(entry);
            }
            startDownloads();
        }
        entry.done.complete(null);
    }

    private void tickLater() {
        if (!isTickDue && !entries.isEmpty() && !threads.isShutdown()) {
            isTickDue = true;
            timer.schedule(this::tick, TICK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void tick() {
        isTickDue = false;
        evict(Entry::isExpired, () -> false);
        startDownloads();
        tickLater();
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
