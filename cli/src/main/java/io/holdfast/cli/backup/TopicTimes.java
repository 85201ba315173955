package io.holdfast.cli.backup;

import io.holdfast.client.ClusterEvent;
import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When topics were created and deleted since the backup before, in Unix milliseconds by name. The times come from the cluster's events, so
 * old ones can be missing.
 *
 * @param created the last creation
 * @param deleted the first deletion
 */
record TopicTimes(Map<String, Long> created, Map<String, Long> deleted) {
    private static final Pattern EVENT = Pattern.compile("topic (\\S+) was (created: .*|deleted)");

    /** @param earlier oldest first */
    static TopicTimes read(HoldfastClient client, List<Snapshot> earlier, Instant until) {
        Instant since = earlier.isEmpty()
                ? Instant.EPOCH
                : earlier.get(earlier.size() - 1).completed();
        TopicTimes times = new TopicTimes(new TreeMap<>(), new TreeMap<>());
        for (ClusterEvent event : client.cluster().events(0, Duration.ZERO)) {
            Matcher text = EVENT.matcher(event.text());
            if (!text.matches() || event.time().isBefore(since) || event.time().isAfter(until)) {
                continue;
            }
            if (text.group(2).equals("deleted")) {
                times.deleted.putIfAbsent(text.group(1), event.time().toEpochMilli());
            } else {
                times.created.put(text.group(1), event.time().toEpochMilli());
            }
        }
        return times;
    }

    /** Empty if the backup has none. */
    static TopicTimes in(Snapshot backup) {
        return Objects.requireNonNullElse(backup.topicTimes(), new TopicTimes(Map.of(), Map.of()));
    }

    boolean isCreatedAfter(String topic, Instant time) {
        return created.getOrDefault(topic, Long.MIN_VALUE) > time.toEpochMilli();
    }

    boolean isDeletedBefore(String topic, Instant time) {
        return deleted.getOrDefault(topic, Long.MAX_VALUE) < time.toEpochMilli();
    }
}
