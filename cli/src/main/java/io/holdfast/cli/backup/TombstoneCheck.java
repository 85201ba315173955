package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.client.Compaction;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Refuses a backup if tombstones may be missing. A key that is in an earlier backup may have been deleted since, and compaction may have
 * removed its tombstone. A restore would then bring the key back.
 */
final class TombstoneCheck {
    /** Default of the nodes for topics that do not set it. */
    private static final Duration KEEP_TOMBSTONES = Duration.ofDays(7);

    /** By the id of the topic. */
    private final Map<Long, Saved> last = new HashMap<>();

    private record Saved(Snapshot backup, TopicPart topic) {}

    /** @param earlier oldest first */
    TombstoneCheck(List<Snapshot> earlier) {
        earlier.forEach(backup -> backup.topics().forEach(part -> last.put(part.topicId(), new Saved(backup, part))));
    }

    /** The settings in the last backup count too, because they can have applied until now. */
    void check(Topic topic) throws IOException {
        Saved before = last.get(topic.id());
        if (before == null) {
            return;
        }
        Duration interval = Duration.between(before.backup.instant(), WallClock.now());
        if (Stream.of(SavedTopic.settings(before.topic), topic.config())
                .anyMatch(config -> config.compaction() != null && interval.compareTo(keepTombstones(config)) >= 0)) {
            throw new IOException("use a new folder: the last backup in this one, of " + before.backup.time()
                    + ", is older than the tombstones of topic " + topic.name()
                    + ", so deletions may be missing."
                    + " Back up more often, or keep tombstones for longer (--keep-tombstones)");
        }
    }

    static Duration keepTombstones(TopicConfig config) {
        Compaction compaction = config.compaction();
        return Objects.requireNonNullElse(compaction == null ? null : compaction.keepTombstones(), KEEP_TOMBSTONES);
    }
}
