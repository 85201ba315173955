package io.holdfast.protocols.nats;

import io.holdfast.subject.Subject;

/**
 * The reply subjects of a connection's last requests. "No responders" reaches all subscriptions of a reply subject, but NATS sends it only
 * to the client that asked. It keeps hashes, so another client gets it in very rare cases. Any thread.
 */
final class RecentRequests {
    private static final int KEPT = 1_024;

    private int[] hashes = {};
    private long count;

    synchronized void add(Subject replyTo) {
        if (count == 0) {
            hashes = new int[KEPT];
        }
        hashes[(int) (count++ % KEPT)] = replyTo.hashCode();
    }

    synchronized boolean contains(Subject replyTo) {
        int hash = replyTo.hashCode();
        for (long number = count - 1; number >= Math.max(0, count - KEPT); number--) {
            if (hashes[(int) (number % KEPT)] == hash) {
                return true;
            }
        }
        return false;
    }
}
