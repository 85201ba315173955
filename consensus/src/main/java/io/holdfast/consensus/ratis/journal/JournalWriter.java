package io.holdfast.consensus.ratis.journal;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.WakeUps;
import io.holdfast.consensus.ratis.LoopTurn;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.log.Pause;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The thread that changes a journal. All changes that arrive during one flush share the next. Ratis interrupts its own threads, which would
 * close the files, so another thread reads for them. Reads do not wait for the flush of entries. Any thread.
 */
final class JournalWriter implements JournalHealth.Owner, Closeable {
    private static final int BATCH_BYTES = 2 << 20;
    private static final long UPKEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Its lock is held for each use but the flush. */
    private final Journal journal;

    private final Change upkeep;
    private final Consumer<Throwable> onFailure;
    /** The memory budget limits it, because it counts each entry until the entry is applied. */
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();

    private final Thread thread;
    private final Runnable wakeUp;
    private final Executor reader = ThreadPools.upTo(1, new DefaultThreadFactory("raft-journal-read", true));
    private volatile @Nullable Throwable stoppedBy;

    /** A failure stops the journal. */
    interface Change {
        void make(Journal journal) throws IOException;
    }

    interface Read<T> {
        T from(Journal journal) throws IOException;
    }

    private record Queued(Change change, CompletableFuture<Void> flushed) {}

    /** @param upkeep runs twice a second, when everything is flushed */
    JournalWriter(Journal journal, Change upkeep, Consumer<Throwable> onFailure, Executor workers) {
        this.journal = journal;
        this.upkeep = upkeep;
        this.onFailure = onFailure;
        this.thread = new LoopThread("raft-journal", this::run, workers);
        this.wakeUp = () -> LockSupport.unpark(thread);
        thread.setDaemon(true);
        thread.start();
    }

    /** @param flushed is completed when the change is on disk, in the order of the changes. What depends on it must not block */
    void submit(Change change, CompletableFuture<Void> flushed) {
        queue.add(new Queued(change, flushed));
        WakeUps.wake(wakeUp);
        failIfStopped(queue);
    }

    /** Returns when this change and all earlier ones are on disk. */
    void write(Change change) throws IOException {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        submit(change, flushed);
        wakeUp.run(); // also if this thread collects its wake-ups
        await(flushed);
    }

    /** Runs something that writes nothing, after all earlier changes. Returns when those are on disk. */
    <T> T call(Read<T> read) throws IOException {
        CompletableFuture<T> result = new CompletableFuture<>();
        write(same -> complete(result, read));
        return await(result);
    }

    /** Runs something that writes nothing, and reads only entries that are flushed. */
    <T> T read(Read<T> read) throws IOException {
        CompletableFuture<T> result = new CompletableFuture<>();
        reader.execute(() -> complete(result, read));
        return await(result);
    }

    private <T> void complete(CompletableFuture<T> result, Read<T> read) {
        synchronized (journal) {
            try {
                result.complete(read.from(journal));
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        }
    }

    @Override
    public <T> T ask(Function<Journal, T> question) throws IOException {
        return call(question::apply);
    }

    @Override
    public Journal journal() {
        return journal;
    }

    private static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (CompletionException e) {
            Throwable cause = FutureFailures.of(e);
            Throwables.throwIfInstanceOf(cause, Error.class); // a lack of memory is no damage
            throw cause instanceof IOException io ? io : new IOException(cause.getMessage(), cause);
        }
    }

    private void run() {
        Queue<Queued> batch = new ArrayDeque<>();
        long upkeepNanos = System.nanoTime() + UPKEEP_NANOS;
        try {
            while (stoppedBy == null) {
                if (queue.isEmpty()) {
                    LockSupport.parkNanos(upkeepNanos - System.nanoTime());
                }
                long began = System.nanoTime();
                if (!queue.isEmpty()) {
                    writeBatch(batch);
                }
                if (System.nanoTime() - upkeepNanos >= 0) {
                    synchronized (journal) {
                        upkeep.make(journal);
                    }
                    upkeepNanos = System.nanoTime() + UPKEEP_NANOS;
                }
                Pause.LOOP.since(began);
            }
        } catch (IOException | RuntimeException | Error e) {
            stoppedBy = e;
            onFailure.accept(e);
        } finally {
            failIfStopped(batch);
            failIfStopped(queue);
        }
    }

    private void writeBatch(Queue<Queued> batch) throws IOException {
        synchronized (journal) {
            Queued next;
            while (journal.unflushedBytes() < BATCH_BYTES && (next = queue.poll()) != null) {
                batch.add(next);
                if (stoppedBy != null) { // another thread may have refused an earlier change
                    return;
                }
                next.change.make(journal);
            }
        }
        journal.flush();
        journal.seal();
        LoopTurn.run(() -> {
            while (!batch.isEmpty()) {
                batch.remove().flushed.complete(null);
            }
        });
    }

    private void failIfStopped(Queue<Queued> changes) {
        Throwable cause = stoppedBy;
        Queued next;
        while (cause != null && (next = changes.poll()) != null) {
            next.flushed.completeExceptionally(cause);
        }
    }

    @Override
    public void close() throws IOException {
        stoppedBy = new ClosedChannelException();
        LockSupport.unpark(thread);
        Uninterruptibles.joinUninterruptibly(thread);
        synchronized (journal) {
            journal.close();
        }
    }
}
