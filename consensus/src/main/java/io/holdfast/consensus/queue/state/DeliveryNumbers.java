package io.holdfast.consensus.queue.state;

import io.holdfast.internal.v1.GrantedRange;
import io.holdfast.internal.v1.QueueResult;

/** Numbers the deliveries of a group that consumes a stream. Replicated state; not thread-safe. */
public final class DeliveryNumbers {
    private long last;
    private long deliveredUntil;

    DeliveryNumbers(long last, long deliveredUntil) {
        this.last = last;
        this.deliveredUntil = deliveredUntil;
    }

    /** Gives the records of a new lease their numbers, in the order of their offsets. */
    void leased(QueueResult.Builder result) {
        result.setFirstDelivery(last + 1);
        for (GrantedRange granted : result.getGrantedList()) {
            last += granted.getRange().getTo() - granted.getRange().getFrom();
            deliveredUntil = Math.max(deliveredUntil, granted.getRange().getTo());
        }
    }

    /** Takes back the last numbers, if the newest lease releases its last records. */
    void released(StatusRange run) {
        if (run.to() == deliveredUntil) {
            last -= run.length();
            deliveredUntil = run.from();
        }
    }

    void restart(long offset) {
        deliveredUntil = offset;
    }

    public long last() {
        return last;
    }

    /** The offset after the highest one that was delivered. */
    public long deliveredUntil() {
        return deliveredUntil;
    }
}
