package io.holdfast.node.queue.feed;

import io.holdfast.node.message.ConsumerOptions;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Knows at the leader which feed has a dominant consumer, for which the others wait. Only the tasks of its {@link FeedCoordinator} use it. */
final class DominantFeed {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final FeedExecutor serial;
    private final Predicate<FeedState> holdsRecords;
    private final Runnable handedOver;

    private @Nullable FeedState current;
    private int handovers;

    /** @param handedOver runs when feeds that had to wait may take records */
    DominantFeed(FeedExecutor serial, Predicate<FeedState> holdsRecords, Runnable handedOver) {
        this.serial = serial;
        this.holdsRecords = holdsRecords;
        this.handedOver = handedOver;
    }

    /** Returns whether the dominant feed has changed. Only a higher priority replaces one that stays, because the clocks of nodes differ. */
    boolean consumersChanged(List<FeedState> all) {
        FeedState before = current;
        FeedState best = all.stream()
                .filter(FeedState::isDominant)
                .min(Comparator.comparing(feed -> feed.attendance.getCandidate(), FeedStates.NEXT_ACTIVE))
                .orElse(null);
        if (before != null && !before.isDominant()) {
            handovers++;
            awaitReturns(before, serial.nanoTime());
        } else if (before != null && best != null && priority(best) <= priority(before)) {
            return false;
        }
        current = best;
        return best != before;
    }

    private static int priority(FeedState feed) {
        return feed.attendance.getCandidate().getPriority();
    }

    private void awaitReturns(FeedState former, long sinceNanos) {
        serial.schedule(
                () -> {
                    if (serial.nanoTime() - sinceNanos < ConsumerOptions.HANDOVER_MAX.toNanos()
                            && (!former.busy.isDone() || holdsRecords.test(former))) {
                        awaitReturns(former, sinceNanos);
                    } else {
                        handovers--;
                        handedOver.run();
                    }
                },
                CHECK_NANOS);
    }

    boolean isStandby(FeedState feed) {
        return current != null && current != feed;
    }

    boolean mustWait(FeedState feed) {
        return handovers > 0 || isStandby(feed);
    }
}
