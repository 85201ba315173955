package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBufAllocator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Limits the memory for requests that have arrived in part, in all protocols. Above a level of the share, uploads spill to files, so none
 * waits for another one. An upload is aborted only if its client is silent, or if the files have no room either. Any thread; this object's
 * lock guards all uploads.
 */
public final class UploadMemory {
    private static final int TICKS_PER_SECOND = 4;
    static final Duration TICK = Duration.ofSeconds(1).dividedBy(TICKS_PER_SECOND);
    private static final int SILENT_SECONDS_MAX = 30;

    /** The rest of the share is for small uploads, and for bytes on their way to and from files. */
    private static final int LEVEL_PERCENT = 50;
    /** Slow uploads spill earlier, so that the others seldom need the disk. */
    private static final int SLOW_LEVEL_PERCENT = 25;
    /** An upload keeps so many bytes in memory, unless the share is full. */
    private static final int KEPT_BYTES = 32 << 10;

    private static final int AHEAD_BYTES_MAX = 2 << 20;
    /** While there is no room, one owner loses an eighth of its bytes in each tick. */
    private static final int EVICTED_PART = 8;

    private final MemoryShare share;
    private final UploadFiles files;
    private final Timer timer;
    private final OwnedBytes held;
    private final Set<Upload> active = new LinkedHashSet<>();
    private boolean isTicking;

    /** The connection or call that an upload arrives on. Its methods can run under the lock, so they must only start a task. */
    public interface Source {
        /** {@link Upload#mayRead} can have another result. */
        void resume();

        /** The upload must be closed. */
        void abort(String why);
    }

    private enum Awaited {
        CLIENT,
        ROOM,
        NODE
    }

    public UploadMemory(MemoryShare share, UploadFiles files, Timer timer) {
        this.share = share;
        this.files = files;
        this.timer = timer;
        this.held = new OwnedBytes(share);
    }

    /** The refusal for content that only further commands could free. */
    public static Refusal exhausted() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "send fewer messages at once: the node has no memory for more that are incomplete or not committed");
    }

    public long used() {
        return share.used();
    }

    /** @param owners gives the owner whenever a request begins */
    public Upload open(Supplier<MemoryOwner> owners, Source source) {
        return new Upload(owners, source);
    }

    private void keepTicking() {
        if (!isTicking && !active.isEmpty()) {
            isTicking = true;
            timer.schedule(this::tick, TICK.toNanos());
        }
    }

    private synchronized void tick() {
        isTicking = false;
        keepTicking();
        files.measureLater();
        active.forEach(Upload::tick);
        if (active.stream().anyMatch(upload -> upload.awaited == Awaited.ROOM)) {
            share.askForMore();
            evict();
        }
    }

    /** Aborts uploads of the owner who holds most, first those that have waited longest for their clients. */
    private void evict() {
        List<Upload> ofOwner = new ArrayList<>(Collections.max(
                active.stream().collect(Collectors.groupingBy(one -> one.owner)).values(),
                Comparator.comparingLong(UploadMemory::bytesOf)));
        ofOwner.sort(Comparator.<Upload>comparingLong(one -> -one.clientTicks).thenComparingLong(Upload::bytes));
        long missing = bytesOf(ofOwner) / EVICTED_PART;
        for (Upload upload : ofOwner) {
            if (missing > 0 && upload.bytes() > RequestMemory.SMALL_BYTES) {
                missing -= upload.bytes();
                upload.abort("the node has no memory or disk space for more incomplete requests");
            }
        }
    }

    private static long bytesOf(List<Upload> uploads) {
        return uploads.stream().mapToLong(Upload::bytes).sum();
    }

    /** The incomplete requests of one connection or call. Only its event loop calls the public methods. */
    public final class Upload {
        private final Supplier<MemoryOwner> owners;
        private final Source source;
        private final List<UploadBuffer> requests = new ArrayList<>(2);
        private MemoryOwner owner;
        private Awaited awaited = Awaited.NODE;
        private CompletableFuture<Void> spilled = CompletableFuture.completedFuture(null);
        private long memoryBytes;
        private long fileBytes;
        private long ticks;
        /** The ticks in which the node was ready to read. */
        private long clientTicks;

        private long silentTicks;
        private boolean wasPrompt;

        private Upload(Supplier<MemoryOwner> owners, Source source) {
            this.owners = owners;
            this.source = source;
            this.owner = owners.get();
        }

        /** Begins a request of at most this size. */
        public UploadBuffer begin(ByteBufAllocator allocator, int bytesMax) {
            UploadBuffer request = new UploadBuffer(this, files, allocator, bytesMax);
            synchronized (UploadMemory.this) {
                if (memoryBytes == 0) {
                    owner = owners.get();
                }
                requests.add(request);
                active.add(this);
                keepTicking();
            }
            return request;
        }

        /** Whether to allocate a request before it arrives, which saves a copy: for a client that was prompt, while there is much room. */
        public boolean mayAllocateAhead(int bytes) {
            return wasPrompt && bytes <= AHEAD_BYTES_MAX && share.used() + bytes < share.guaranteedBytes() / 4;
        }

        /** Whether a further request at the same time must be refused. */
        public boolean isTooLarge() {
            synchronized (UploadMemory.this) {
                return bytes() > share.bytesMax() / 2;
            }
        }

        /** Whether it has taken more than a second. */
        public boolean isSlow() {
            synchronized (UploadMemory.this) {
                return ticks > TICKS_PER_SECOND;
            }
        }

        /**
         * Whether to read on. If not, the upload waits for {@link Source#resume}.
         *
         * @param hasProgress whether bytes have arrived since the last call
         */
        public boolean mayRead(boolean hasProgress) {
            if (requests.isEmpty()) {
                return true;
            }
            synchronized (UploadMemory.this) {
                if (hasProgress) {
                    silentTicks = 0;
                }
                if (!spilled.isDone()) {
                    awaited = Awaited.NODE;
                } else if (exceeds(isSlow() ? SLOW_LEVEL_PERCENT : LEVEL_PERCENT) && files.hasRoomFor(memoryBytes)) {
                    awaited = Awaited.NODE;
                    spilled = CompletableFuture.allOf(
                            requests.stream().map(UploadBuffer::spill).toArray(CompletableFuture<?>[]::new));
                    spilled.thenRun(source::resume);
                } else {
                    awaited = lacksRoom() ? Awaited.ROOM : Awaited.CLIENT;
                }
                return awaited == Awaited.CLIENT;
            }
        }

        private boolean exceeds(int levelPercent) {
            return memoryBytes > (share.available() > 0 ? KEPT_BYTES : RequestMemory.SMALL_BYTES)
                    && !held.fits(owner, 0, held.capacity() * levelPercent / 100);
        }

        /** The only upload may have any size, so that none is refused forever. */
        private boolean lacksRoom() {
            return exceeds(LEVEL_PERCENT) && !files.hasRoomFor(memoryBytes) && active.size() > 1;
        }

        /** The node stops reading until {@link #mayRead}. Only if the client is the cause, this time counts as silence. */
        public void pause(boolean isCausedByClient) {
            if (!requests.isEmpty()) {
                synchronized (UploadMemory.this) {
                    awaited = isCausedByClient ? Awaited.CLIENT : Awaited.NODE;
                }
            }
        }

        void countMemory(long bytes) {
            synchronized (UploadMemory.this) {
                memoryBytes += bytes;
                held.add(owner, bytes);
            }
        }

        void countFile(long bytes) {
            synchronized (UploadMemory.this) {
                fileBytes += bytes;
                files.count(bytes);
            }
        }

        private long bytes() {
            return memoryBytes + fileBytes;
        }

        void end(UploadBuffer request) {
            synchronized (UploadMemory.this) {
                requests.remove(request);
                if (requests.isEmpty()) {
                    active.remove(this);
                    wasPrompt = !isSlow();
                    awaited = Awaited.NODE;
                    ticks = 0;
                    clientTicks = 0;
                    silentTicks = 0;
                }
            }
        }

        private void tick() {
            ticks++;
            if (awaited == Awaited.CLIENT) {
                clientTicks++;
                if (++silentTicks > SILENT_SECONDS_MAX * TICKS_PER_SECOND) {
                    abort("no byte of an incomplete request has arrived for " + SILENT_SECONDS_MAX + " s");
                }
            } else if (awaited == Awaited.ROOM && !lacksRoom()) {
                awaited = Awaited.NODE;
                source.resume();
            }
        }

        void abort(String why) {
            source.abort(why);
        }
    }
}
