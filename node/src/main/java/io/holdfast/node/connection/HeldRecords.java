package io.holdfast.node.connection;

import java.util.List;
import java.util.function.Predicate;

/** The messages that one consumer has got and not settled, as their owner knows them. Any thread; no method blocks. */
public interface HeldRecords {
    int UNKNOWN = -1;

    /** Where a message is stored. An id is 0 if it does not apply, or if the other one implies it. */
    record Place(long topicId, long groupId, int partition, long offset) {
        /** Of a message that is only in memory. */
        public static final Place NONE = new Place(0, 0, 0, 0);
    }

    /** @param sinceMs when the consumer got it, by {@link io.holdfast.record.WallClock} */
    record Entry(Place place, long sinceMs) {}

    /** Can be {@link #UNKNOWN}. */
    int count();

    List<Entry> oldest(Predicate<Place> isWanted, int countMax);

    /** The owner adds each message that the consumer settles. */
    SampledCount settled();

    /** The consumer has left the registry. */
    default void unlisted() {}
}
