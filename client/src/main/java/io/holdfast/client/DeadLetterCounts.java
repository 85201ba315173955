package io.holdfast.client;

import java.time.Instant;
import java.util.List;

/**
 * The dead letters of a group by reason, including those that were redriven.
 *
 * @param topic name of the dead-letter topic
 * @param reasons most frequent first; at most 1,000
 * @param otherLetters number of dead letters whose reasons did not fit into the list
 */
public record DeadLetterCounts(String topic, List<Reason> reasons, long otherLetters) {
    /**
     * The dead letters whose reasons differ only in numbers.
     *
     * @param pattern the reason with {@code <n>} for each number
     * @param reason the reason if all of them have the same one, otherwise the pattern
     * @param first the earliest of their last failures
     * @param last the latest of them
     */
    public record Reason(String pattern, String reason, long letters, Instant first, Instant last) {}
}
