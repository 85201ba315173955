package io.holdfast.consensus.partition;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.internal.v1.CheckpointEnd;
import io.holdfast.internal.v1.CheckpointStart;
import io.holdfast.internal.v1.FetchCheckpointRequest;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.FileChunk;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.StoredRow;
import io.holdfast.internal.v1.StoredRows;
import io.holdfast.storage.log.CheckpointFiles.OpenFile;
import io.holdfast.storage.log.CheckpointFiles.OpenSegment;
import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DamagedLogException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends checkpoints to other replicas. The files and rows that a checkpoint names never change, so the leader continues to write while it
 * sends them. The leader takes no new checkpoint during a short transfer, nor until the receiver has caught up. Its Raft log therefore still
 * holds the entries that follow the checkpoint.
 *
 * <p>During a long transfer, or under a heavy load, that log would grow too much. The leader then takes checkpoints again, and tells the
 * receiver to copy what has changed since. Any thread.
 */
final class CheckpointTransfers {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int CHUNK_ROWS = 10_000;

    /** A transfer whose files take longer does not hold back checkpoints any more. Its rows do not count, because each transfer has all. */
    static final long SHORT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** After this time, a transfer is tried again, because the damaged records may have been trimmed. */
    static final long AFTER_DAMAGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LongSupplier nanoTime;
    private final Set<Outgoing> running = ConcurrentHashMap.newKeySet();
    private final CatchUp catchUp = new CatchUp();
    private volatile @Nullable Damage damage;

    CheckpointTransfers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Whether no short transfer is running and no receiver is still catching up; see {@link CatchUp#isOver}. */
    boolean isIdle(long applied, long[] followers) {
        return running.stream().noneMatch(Outgoing::needsLog)
                && catchUp.isOver(applied, followers, nanoTime.getAsLong());
    }

    /** The transfers so far do not hold back checkpoints any more. */
    void stopWaiting() {
        running.forEach(Outgoing::overtake);
        catchUp.end();
    }

    /**
     * Begins a transfer, which closes the checkpoint.
     *
     * @throws DamagedLogException if a transfer has just met damage; receivers ask again at once, and would copy all before it each time
     */
    Outgoing open(FetchCheckpointRequest request, StoredCheckpoint stored) throws IOException {
        Damage found = damage;
        if (found != null && nanoTime.getAsLong() - found.atNanos < AFTER_DAMAGE_NANOS) {
            stored.close();
            throw new DamagedLogException(found.what);
        }
        Outgoing outgoing = new Outgoing(request, stored);
        running.add(outgoing);
        return outgoing;
    }

    private record Damage(String what, long atNanos) {}

    /** A checkpoint that is being sent. */
    final class Outgoing implements Closeable {
        private final FetchCheckpointRequest request;
        private final StoredCheckpoint stored;
        private final long beganNanos = nanoTime.getAsLong();
        private boolean hasSentFilesInTime;
        private boolean isComplete;
        private boolean isOvertaken;

        private Outgoing(FetchCheckpointRequest request, StoredCheckpoint stored) {
            this.request = request;
            this.stored = stored;
        }

        /** Whether the Raft log must keep the entries after this checkpoint. */
        private synchronized boolean needsLog() {
            return !isOvertaken && (hasSentFilesInTime || nanoTime.getAsLong() - beganNanos <= SHORT_NANOS_MAX);
        }

        private synchronized void sentFiles() {
            hasSentFilesInTime = needsLog();
        }

        private synchronized void overtake() {
            isOvertaken = true;
        }

        private synchronized boolean isComplete() {
            return isComplete && !isOvertaken;
        }

        /** Returns false if the receiver must copy what has changed since. */
        private synchronized boolean complete() {
            isComplete = needsLog();
            return isComplete;
        }

        /** @throws DamagedLogException if something does not match its checksum; it is not sent then */
        void send(Consumer<FetchCheckpointResponse> to) throws IOException {
            try {
                sendAll(to);
            } catch (DamagedLogException e) {
                damage = new Damage(String.valueOf(e.getMessage()), nanoTime.getAsLong());
                throw e;
            }
        }

        private void sendAll(Consumer<FetchCheckpointResponse> to) throws IOException {
            PartitionCheckpoint checkpoint = stored.checkpoint();
            Map<String, Long> copied = new HashMap<>();
            if (request.getLogFolder().equals(checkpoint.getLogFolder())) {
                request.getCopiedFilesList().forEach(file -> copied.put(file.getFile(), file.getBytes()));
            }
            to.accept(FetchCheckpointResponse.newBuilder()
                    .setStart(CheckpointStart.newBuilder().setPartition(checkpoint))
                    .build());
            for (OpenSegment segment : stored.files().segments()) {
                segment.verify(copied.getOrDefault(segment.data().name(), 0L));
                for (OpenFile file : segment.files()) {
                    long there = copied.getOrDefault(file.name(), 0L);
                    if (there < file.bytes() || there == 0) {
                        sendFile(file, there, to);
                    }
                }
            }
            sentFiles();
            sendRows(to);
            to.accept(FetchCheckpointResponse.newBuilder()
                    .setEnd(CheckpointEnd.newBuilder().setOutdated(!complete()))
                    .build());
        }

        private void sendRows(Consumer<FetchCheckpointResponse> to) throws IOException {
            StoredRows.Builder chunk = StoredRows.newBuilder();
            int[] bytes = {0};
            stored.readRows((key, value) -> {
                bytes[0] += key.remaining() + value.length;
                chunk.addRows(StoredRow.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key))
                        .setValue(UnsafeByteOperations.unsafeWrap(value)));
                if (bytes[0] >= CHUNK_BYTES || chunk.getRowsCount() >= CHUNK_ROWS) {
                    to.accept(
                            FetchCheckpointResponse.newBuilder().setRows(chunk).build());
                    chunk.clear();
                    bytes[0] = 0;
                }
            });
            to.accept(FetchCheckpointResponse.newBuilder().setRows(chunk).build());
        }

        private void sendFile(OpenFile file, long from, Consumer<FetchCheckpointResponse> to) throws IOException {
            long position = from;
            while (position < file.bytes() || position == 0) {
                ByteBuffer data = file.read(position, CHUNK_BYTES);
                to.accept(FetchCheckpointResponse.newBuilder()
                        .setChunk(FileChunk.newBuilder()
                                .setFile(file.name())
                                .setPosition(position)
                                .setCrc(Checksums.crc32c(data))
                                .setData(UnsafeByteOperations.unsafeWrap(data)))
                        .build());
                position += data.limit();
                if (data.limit() == 0) {
                    return;
                }
            }
        }

        @Override
        public void close() throws IOException {
            stored.close();
            if (isComplete()) { // the receiver of a failed transfer has nothing to continue from
                long now = nanoTime.getAsLong();
                catchUp.begin(now - beganNanos, now);
            }
            running.remove(this);
        }
    }
}
