package io.holdfast.chaos.awkward;

import java.time.Duration;

/**
 * The settings of a topic that every protocol has. Null is not set.
 *
 * @param keepTombstones set if and only if the topic is compacted
 * @param segmentMs one of Kafka's settings without effect
 */
record Settings(
        Duration retainFor,
        Long retainBytes,
        Duration keepTombstones,
        Integer maxMessageBytes,
        boolean stampAppendTime,
        Duration timestampAfterMax,
        String segmentMs) {
    static final String SEGMENT_MS = "segment.ms";
}
