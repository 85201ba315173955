package io.holdfast.storage.journal;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Does the slow work on the files of a journal, in order, so that the writer does not wait for it. After a step has failed, no further one
 * runs: a later file must not go before an earlier one. The writer adds steps; any thread may ask.
 */
final class FileWorker {
    private final Executor executor;
    private final Disk disk;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile @Nullable IOException failure;
    private volatile boolean isClosing;

    interface Step {
        void run() throws IOException;
    }

    /** The disk of the journal. */
    interface Disk {
        long freeBytes() throws IOException;
    }

    FileWorker(Executor executor, Disk disk) {
        this.executor = executor;
        this.disk = disk;
    }

    /** For steps. */
    long freeBytes() throws IOException {
        return disk.freeBytes();
    }

    void add(Step step) {
        last = last.thenRunAsync(() -> run(step), executor);
    }

    private void run(Step step) {
        if (failure != null) {
            return;
        }
        try {
            step.run();
        } catch (IOException e) {
            failure = e;
        } catch (RuntimeException | Error e) {
            failure = new IOException(e.toString(), e);
        }
    }

    @Nullable
    IOException failure() {
        return failure;
    }

    /** Long steps give up if this is true. */
    boolean isClosing() {
        return isClosing;
    }

    /** Returns when no step runs any more. */
    void finish() {
        isClosing = true;
        last.join();
    }
}
