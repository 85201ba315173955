package io.holdfast.protocols.jms;

import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.LinkCredit;

/** A message that a {@link JmsConsumer} has sent to its client. On the event loop. */
public final class JmsDelivery {
    private final HeldMessage held;
    private final LinkCredit credit;
    private Runnable whenEnded = () -> {};
    private boolean isEnlisted;
    private boolean isLetGo;
    private boolean hasEnded;

    JmsDelivery(HeldMessage held, LinkCredit credit) {
        this.held = held;
        this.credit = credit;
    }

    /** How often the queue has given it out before. */
    public int redeliveries() {
        return Math.max(0, held.deliveryCount() - 1);
    }

    /** Runs the task when the delivery is settled, or its transaction begins to commit. */
    public void whenEnded(Runnable task) {
        whenEnded = task;
    }

    /** If a transaction has accepted the message, it only makes the message return after a rollback. */
    public void settle(Verdict verdict) {
        if (isEnlisted) {
            isLetGo = true;
        } else if (!hasEnded) {
            handOver().settle(verdict);
        }
    }

    /** Like {@link Verdict#REJECT}, with a cause for the dead letter, which can be empty. */
    public void reject(String cause) {
        if (isEnlisted) {
            isLetGo = true;
        } else if (!hasEnded) {
            handOver().reject(cause);
        }
    }

    /** The caller settles the result. */
    public HeldMessage handOver() {
        if (!hasEnded) {
            hasEnded = true;
            credit.settling();
            whenEnded.run();
        }
        return held;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** False if it is a part of a transaction already. */
    boolean enlist() {
        boolean isFree = !isEnlisted;
        isEnlisted = true;
        return isFree;
    }

    void delist() {
        isEnlisted = false;
        if (isLetGo) {
            settle(Verdict.REQUEUE);
        }
    }
}
