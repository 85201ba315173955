package io.holdfast.node.subject.live;

import io.holdfast.subject.SubjectFilter;

/** Learns that a subscriber on some node wants the records that are written to topics. */
public interface LogListener {
    /**
     * Runs before the subscription is confirmed, possibly several times for one filter. Any thread; it may use the bus, and must not
     * block. There is no call when interest ends: {@link LiveBus#wantsListed} and {@link LiveBus#wantsByName} tell.
     *
     * @param coversNames whether homes by name count too. This is true for exact filters, and for the wider filters that a node with very
     *     many subscriptions announces in their place
     */
    void wanted(SubjectFilter filter, boolean coversNames);
}
