package io.holdfast.node.queue.feed;

import com.google.common.collect.Iterables;
import io.holdfast.consensus.queue.LeasedRecord;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.consensus.queue.StickyKeys;
import io.holdfast.v1.QueueOrder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Decides at the leader when the consumers of a group must move to feeds of their own. Only the tasks of its {@link FeedCoordinator} use it. */
final class StickyFeeds {
    /** The first consumers that have moved wait so long for the others, or they would get keys that they must give up at once. */
    private static final long MOVE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final FeedCoordinator.Context node;
    private final LongSupplier nanoTime;
    private boolean hasSticky;
    private boolean hasShared;
    private long stickySinceNanos;

    StickyFeeds(FeedCoordinator.Context node, LongSupplier nanoTime) {
        this.node = node;
        this.nanoTime = nanoTime;
    }

    /** Tells the queue coordinator whether a feed has a share of the keys. */
    static void report(FeedState feed, boolean isStandby, NonExpiringLeases leases, long groupId) {
        NonExpiringLeases.Holder holder = new NonExpiringLeases.Holder(groupId, feed.member);
        if (feed.isSticky() && feed.attendance.getConsumers() > 0 && !isStandby) {
            leases.attends(holder, FeedSchedulers.selection(feed.attendance.getTerms()));
        } else if (feed.isSticky() || (feed.attendance.getTerms().getDominant() && (isStandby || !feed.isDominant()))) {
            leases.left(holder);
        }
    }

    void consumersChanged(List<FeedState> all) {
        stickySinceNanos = hasSticky ? stickySinceNanos : nanoTime.getAsLong();
        hasSticky = all.stream().anyMatch(feed -> feed.attendance.getConsumers() > 0 && feed.isSticky());
        hasShared = all.stream()
                .anyMatch(feed -> feed.attendance.getConsumers() > 0 && !feed.isSticky() && !feed.isDominant());
    }

    /** @param records that are leased to it */
    boolean mustMove(FeedState feed, List<LeasedRecord> records) {
        if (feed.isSticky() || feed.attendance.getExclusive() || feed.isDominant()) {
            return false;
        }
        QueueOrder order = node.group().getConfig().getOrder();
        return order == QueueOrder.QUEUE_ORDER_STICKY
                || (!QueuePolicy.keepsOrder(order) && (hasSticky || hasMessageGroup(records)));
    }

    private static boolean hasMessageGroup(List<LeasedRecord> records) {
        return Iterables.any(records, leased -> StickyKeys.ofMessageGroup(leased.record()) != StickyKeys.NONE);
    }

    boolean mustWait(FeedState feed) {
        return hasShared && feed.isSticky() && nanoTime.getAsLong() - stickySinceNanos < MOVE_NANOS_MAX;
    }
}
