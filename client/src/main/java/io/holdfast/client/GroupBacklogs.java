package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The remaining work of groups, as of the last ten seconds.
 *
 * @param groups by topic and name
 * @param missingNodes nodes that did not answer: the work in the partitions that they lead is missing
 */
public record GroupBacklogs(List<Backlog> groups, List<Integer> missingNodes) {

    /**
     * What a group has not finished in a topic.
     *
     * @param isQueue whether it is a queue group, and not a consumer group
     * @param oldestAge time since the oldest of the records was appended; null if there are none
     * @param deadLetters those of a queue group that were neither redriven nor purged
     * @param finishedPerSecond null if it is unknown
     * @param displayName see {@link QueueGroup}
     * @param stalledFor the longest time for which a partition has had a backlog, and nothing has left it
     */
    public record Backlog(
            boolean isQueue,
            String topic,
            String group,
            long records,
            @Nullable Duration oldestAge,
            long deadLetters,
            @Nullable Double finishedPerSecond,
            String displayName,
            Duration stalledFor) {}
}
