package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.request.UploadMemory.Upload;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayDeque;
import java.util.Comparator;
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
    /** Up to here, waiting prompt uploads are read a few at a time. Only that shows which of them stay fast. */
    private static final int TRIAL_LEVEL_PERCENT = 55;
    /** Up to here a trial goes on, and an upload that proves slow gives up its turn and keeps its bytes. */
    private static final int DEMOTION_LEVEL_PERCENT = 65;
    /** The prompt uploads of an owner with less do not wait for those of others. */
    private static final int MODEST_OWNER_PERCENT = 4;
    /** For each of the four lanes. */
    private static final int LANE_PERCENT = 9;

    /** An upload needs no turn for so many bytes, unless the share is full. */
    private static final int FREE_BYTES = 32 << 10;

    private static final int LARGE_BYTES = 2 << 20;
    /** A slow upload that sent so much while it seemed prompt has more than its part. */
    private static final int BURST_BYTES = 256 << 10;
    /** About what an upload adds before it asks again. */
    private static final int READ_BYTES = 64 << 10;

    private final MemoryShare share;
    private final Timer timer;
    private final OwnedBytes held;
    private final Set<Upload> active = new LinkedHashSet<>();
    /** Each for small, then for large uploads. */
    private final List<Lane> promptLanes = List.of(new Lane(), new Lane());

    private final List<Lane> slowLanes = List.of(new Lane(), new Lane());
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

    private long percent(int percent) {
        return held.capacity() * percent / 100;
    }

    private synchronized void tick() {
        boolean isShort = hasRefused || anyWaits(promptLanes) || anyWaits(slowLanes);
        hasRefused = false;
        long expectedBytes = 0;
        for (Upload upload : List.copyOf(active)) {
            if (upload.awaitsClient) {
                upload.checkProgress(isShort);
            } else if (upload.waitsIn != null && upload.progress.isSlow() && upload.isBelowLevel(expectedBytes)) {
                expectedBytes += READ_BYTES;
                upload.stopWaiting();
                upload.source.resume();
            }
        }
        slowLanes.forEach(Lane::giveTurns);
        promptLanes.forEach(Lane::giveTurns);
        beginTrials();
        if (isShort) {
            share.askForMore();
        }
        isTicking = false;
        keepTicking();
    }

    private static boolean anyWaits(List<Lane> lanes) {
        return lanes.stream().anyMatch(lane -> !lane.waiting.isEmpty());
    }

    /** If the room does not suffice for all, it ends crawling uploads to make more. */
    private void beginTrials() {
        long room = percent(TRIAL_LEVEL_PERCENT) - held.used();
        long neededBytes = 0;
        for (Lane lane : promptLanes) {
            for (Upload upload : List.copyOf(lane.waiting)) {
                neededBytes += Math.min(upload.missingBytes(), LARGE_BYTES);
                if (neededBytes <= room) {
                    upload.isOnTrial = true;
                    upload.stopWaiting();
                    upload.source.resume();
                }
            }
        }
        if (neededBytes > 0) {
            abortCrawling(neededBytes - room);
        }
    }

    /** Only as far as they hold more than their part. Those first that got the most while they seemed prompt. */
    private void abortCrawling(long bytes) {
        List<Upload> crawling = active.stream()
                .filter(upload -> (upload.awaitsClient || upload.waitsIn != null)
                        && upload.turn == null
                        && upload.progress.isCrawling())
                .sorted(Comparator.comparingLong(upload -> -upload.progress.promptBytes()))
                .toList();
        long crawlingBytes =
                crawling.stream().mapToLong(upload -> upload.heldBytes).sum();
        long freed = 0;
        for (Upload upload : crawling) {
            long kept = percent(upload.hasBurst() ? LANE_PERCENT : SLOW_LEVEL_PERCENT);
            if (freed < Math.min(bytes, crawlingBytes - kept)) {
                freed += upload.heldBytes;
                upload.abort(UploadProgress.TOO_SLOW);
            }
        }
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

        /** One that was fast until the end of its trial comes first. */
        void enter(Upload upload) {
            if (upload.isOnTrial && !upload.progress.isSlow()) {
                waiting.addFirst(upload);
            } else {
                waiting.addLast(upload);
            }
        }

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

        private boolean isOnTrial;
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
                    isOnTrial = false;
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
                progress.add(arrivedBytes, size());
                if (waitsIn == null && hasGrown && missingBytes() > 0 && !isBeingMeasured() && needsTurn()) {
                    Lane lane = lane();
                    if (lane.waiting.isEmpty() && lane.hasRoomFor(this)) {
                        beginTurn(lane);
                    } else {
                        lane.enter(this);
                        waitsIn = lane;
                    }
                }
                awaitsClient = waitsIn == null;
                hasGrown &= !awaitsClient;
                return awaitsClient;
            }
        }

        /** Like {@link #mayRead}, for a protocol that cannot wait and knows no size. It refuses a large or slow request instead. */
        public boolean tryRead(long arrivedBytes) {
            synchronized (UploadMemory.this) {
                progress.add(arrivedBytes, size());
                endTurn();
                if (needsTurn() && lane().hasRoomFor(this)) {
                    beginTurn(lane());
                }
                awaitsClient = !needsTurn() || (!hasBurst() && !progress.isSlow() && share.available() > 0);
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

        private boolean hasBurst() {
            return progress.promptBytes() >= BURST_BYTES;
        }

        private boolean isBeingMeasured() {
            return hasBurst()
                    && progress.isUndecided(size())
                    && held.used() < percent(DEMOTION_LEVEL_PERCENT + LANE_PERCENT);
        }

        private long size() {
            return Math.max(announcedBytes, heldBytes);
        }

        /** Without an announced size, as much again as it has. */
        private long missingBytes() {
            return announcedBytes == 0 ? heldBytes : announcedBytes - heldBytes;
        }

        private Lane lane() {
            return (progress.isSlow() ? slowLanes : promptLanes).get(size() > LARGE_BYTES ? 1 : 0);
        }

        private boolean needsTurn() {
            int freeBytes = share.available() > 0 ? FREE_BYTES : RequestMemory.SMALL_BYTES;
            return turn == null && heldBytes > freeBytes && !isBelowLevel(0);
        }

        private boolean isBelowLevel(long moreBytes) {
            if (progress.isSlow()) {
                return held.fits(owner, moreBytes, percent(SLOW_LEVEL_PERCENT));
            }
            return (held.fits(owner, 0, percent(PROMPT_LEVEL_PERCENT))
                            && lane().waiting.isEmpty())
                    || (isOnTrial && held.used() < percent(DEMOTION_LEVEL_PERCENT))
                    || (held.usedBy(owner) < percent(MODEST_OWNER_PERCENT) && share.available() > 0);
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
            String fault = progress.tick(isShort);
            if (fault != null) {
                abort(fault);
            } else if (turn != null && turn.isPrompt && progress.isSlow()) {
                if (held.used() < percent(DEMOTION_LEVEL_PERCENT)) {
                    endTurn();
                } else if (progress.isCrawling() && !turn.lane.waiting.isEmpty()) {
                    abort(UploadProgress.TOO_SLOW);
                }
            }
        }

        private void abort(String why) {
            awaitsClient = false;
            stopWaiting();
            source.abort(why);
        }
    }
}
