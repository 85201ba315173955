package io.holdfast.node.request;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for requests that have arrived in part, in all protocols, and ends those that make no progress.
 *
 * <p>All uploads are read up to a level of the share, which is lower for slow ones. Above it, an upload needs a turn, with which it can
 * finish. Prompt and slow uploads, and small and large ones, have separate turns. Any thread; this object's lock guards all uploads.
 */
public final class UploadMemory {
    private static final int SLOW_LEVEL_PERCENT = 35;
    private static final int PROMPT_LEVEL_PERCENT = 45;
    /** Up to here, an upload that proves slow gives up its turn and keeps its bytes. */
    private static final int DEMOTION_LEVEL_PERCENT = 60;
    /** For each of the four lanes. */
    private static final int LANE_PERCENT = 10;

    /** An upload needs no turn for so many bytes, unless the share is full. */
    private static final int FREE_BYTES = 32 << 10;

    private static final int LARGE_BYTES = 2 << 20;
    /** About what an upload adds before it asks again. */
    private static final int READ_BYTES = 64 << 10;

    private final MemoryShare share;
    private final Timer timer;
    private final OwnedBytes held;
    private final Set<Upload> active = new LinkedHashSet<>();
    private final List<Lane> lanes = List.of(new Lane(), new Lane(), new Lane(), new Lane());
    private boolean isTicking;
    private boolean hasRefused;

    /** The connection or call that an upload arrives on. Its methods run under the lock, so they must only start a task. */
    public interface Source {
        /** {@link Upload#mayRead} can have another result. */
        void resume();

        /** The upload makes too little progress, and must be closed. */
        void abort(String why);
    }

    public UploadMemory(MemoryShare share, Timer timer) {
        this.share = share;
        this.timer = timer;
        this.held = new OwnedBytes(share);
    }

    public long used() {
        return share.used();
    }

    /** @param owners gives the owner whenever a request begins */
    public Upload open(Supplier<MemoryOwner> owners, Source source) {
        return new Upload(owners, source);
    }

    private long percent(int percent) {
        return held.capacity() * percent / 100;
    }

    private synchronized void tick() {
        boolean isShort = hasRefused || lanes.stream().anyMatch(lane -> !lane.waiting.isEmpty());
        hasRefused = false;
        long expectedBytes = 0;
        for (Upload upload : List.copyOf(active)) {
            if (upload.awaitsClient) {
                upload.checkProgress(isShort);
            } else if (upload.waitsIn != null && upload.isBelowLevel(expectedBytes)) {
                expectedBytes += READ_BYTES;
                upload.stopWaiting();
                upload.source.resume();
            }
        }
        lanes.forEach(Lane::giveTurns);
        if (isShort) {
            share.askForMore();
        }
        isTicking = false;
        keepTicking();
    }

    private void keepTicking() {
        if (!isTicking && !active.isEmpty()) {
            isTicking = true;
            timer.schedule(this::tick, UploadProgress.TICK.toNanos());
        }
    }

    /** The turns of one kind of upload. */
    private final class Lane {
        final Deque<Upload> waiting = new ArrayDeque<>();
        long turnBytes;
        boolean isNewestNext;

        boolean hasRoomFor(Upload upload) {
            return turnBytes == 0 || turnBytes + upload.missingBytes() <= percent(LANE_PERCENT);
        }

        /** To the oldest and the newest alternately. So none waits forever, and a new client does not wait for a thousand stalled ones. */
        void giveTurns() {
            while (!waiting.isEmpty() && hasRoomFor(isNewestNext ? waiting.getLast() : waiting.getFirst())) {
                Upload next = isNewestNext ? waiting.removeLast() : waiting.removeFirst();
                isNewestNext = !isNewestNext;
                next.waitsIn = null;
                next.beginTurn(this);
                next.source.resume();
            }
        }
    }

    /** The incomplete requests of one connection or call. Only its thread calls. */
    public final class Upload {
        private final Supplier<MemoryOwner> owners;
        private final Source source;
        private MemoryOwner owner;
        private UploadProgress progress = new UploadProgress();
        private int requests;
        private long announcedBytes;
        private long heldBytes;
        private boolean awaitsClient;
        /** Since it was last allowed to read. One that only trickles must not wait, or its progress would never be checked. */
        private boolean hasGrown;

        private boolean wasPrompt;
        private @Nullable Lane waitsIn;
        private @Nullable Turn turn;

        private record Turn(Lane lane, long bytes, long heldBefore, boolean isPrompt) {}

        private Upload(Supplier<MemoryOwner> owners, Source source) {
            this.owners = owners;
            this.source = source;
            this.owner = owners.get();
        }

        /** A request begins. With {@link #mayRead}, it must not become larger than announced. */
        public void begin(long announced) {
            synchronized (UploadMemory.this) {
                announcedBytes += announced;
                if (requests++ == 0) {
                    owner = owners.get();
                    progress = new UploadProgress();
                    active.add(this);
                    keepTicking();
                }
            }
        }

        /** Whether to allocate a request before it arrives, which saves a copy: for a client that was prompt, while there is much room. */
        public boolean mayAllocateAhead(int bytes) {
            return wasPrompt && bytes <= LARGE_BYTES && share.used() + bytes < share.guaranteedBytes() / 4;
        }

        public void add(long bytes) {
            synchronized (UploadMemory.this) {
                heldBytes += bytes;
                hasGrown |= bytes > 0;
                held.add(owner, bytes);
            }
        }

        /** Whether a further request at the same time must be refused. A turn is meant for those that had begun. */
        public boolean isTooLarge() {
            return heldBytes > share.bytesMax() / 2 || share.used() > share.bytesMax();
        }

        /**
         * Whether to read on. If not, the upload waits for {@link Source#resume}.
         *
         * @param arrivedBytes since the last call
         */
        public boolean mayRead(long arrivedBytes) {
            if (requests == 0) {
                return true;
            }
            synchronized (UploadMemory.this) {
                progress.add(arrivedBytes);
                if (waitsIn == null && hasGrown && missingBytes() > 0 && needsTurn()) {
                    Lane lane = lane();
                    if (lane.waiting.isEmpty() && lane.hasRoomFor(this)) {
                        beginTurn(lane);
                    } else {
                        lane.waiting.add(this);
                        waitsIn = lane;
                    }
                }
                awaitsClient = waitsIn == null;
                hasGrown &= !awaitsClient;
                return awaitsClient;
            }
        }

        /** Like {@link #mayRead}, for a protocol that cannot wait and knows no size. It refuses the request instead. */
        public boolean tryRead(long arrivedBytes) {
            synchronized (UploadMemory.this) {
                progress.add(arrivedBytes);
                endTurn();
                if (needsTurn() && lane().hasRoomFor(this)) {
                    beginTurn(lane());
                }
                awaitsClient = !needsTurn();
                hasRefused |= !awaitsClient;
                return awaitsClient;
            }
        }

        /** The node stops reading until {@link #mayRead}. Only if the client is the cause, this time counts against its progress. */
        public void pause(boolean isCausedByClient) {
            if (requests > 0) {
                synchronized (UploadMemory.this) {
                    awaitsClient = isCausedByClient;
                    stopWaiting();
                }
            }
        }

        /** A request is complete or given up. The arguments are those of {@link #begin}, and the sum of {@link #add}. */
        public void end(long announced, long added) {
            synchronized (UploadMemory.this) {
                add(-added);
                announcedBytes -= announced;
                if (--requests == 0) {
                    active.remove(this);
                    wasPrompt = !progress.isSlow();
                    awaitsClient = false;
                    stopWaiting();
                }
                Turn own = turn;
                if (own != null && heldBytes <= own.heldBefore / 2) {
                    endTurn();
                    own.lane.giveTurns();
                }
            }
        }

        private long size() {
            return Math.max(announcedBytes, heldBytes);
        }

        /** Without an announced size, as much again as it has. */
        private long missingBytes() {
            return announcedBytes == 0 ? heldBytes : announcedBytes - heldBytes;
        }

        private Lane lane() {
            return lanes.get((progress.isSlow() ? 2 : 0) + (size() > LARGE_BYTES ? 1 : 0));
        }

        private boolean needsTurn() {
            int freeBytes = share.available() > 0 ? FREE_BYTES : RequestMemory.SMALL_BYTES;
            return turn == null && heldBytes > freeBytes && !isBelowLevel(0);
        }

        private boolean isBelowLevel(long moreBytes) {
            return held.fits(owner, moreBytes, percent(progress.isSlow() ? SLOW_LEVEL_PERCENT : PROMPT_LEVEL_PERCENT));
        }

        private void beginTurn(Lane lane) {
            turn = new Turn(lane, missingBytes(), heldBytes, !progress.isSlow());
            lane.turnBytes += missingBytes();
        }

        private void endTurn() {
            if (turn != null) {
                turn.lane.turnBytes -= turn.bytes;
                turn = null;
            }
        }

        private void stopWaiting() {
            if (waitsIn != null) {
                waitsIn.waiting.remove(this);
                waitsIn = null;
            }
        }

        private void checkProgress(boolean isShort) {
            if (turn != null && turn.isPrompt && progress.isSlow() && held.used() < percent(DEMOTION_LEVEL_PERCENT)) {
                endTurn();
            }
            long awaitedBytes = turn != null && turn.isPrompt && !turn.lane.waiting.isEmpty() ? size() : 0;
            String fault = progress.tick(isShort, awaitedBytes);
            if (fault != null) {
                awaitsClient = false;
                source.abort(fault);
            }
        }
    }
}
