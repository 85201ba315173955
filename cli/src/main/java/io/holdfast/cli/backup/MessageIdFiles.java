package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Pages;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The message ids that a restore cannot read from the records of a backup. Each partition that has such ids has a file. */
record MessageIdFiles(BackupFolder folder) {
    /**
     * Call it during the hold and before the cut. The cut then has passed the record of each id, and has the records of all other ids.
     *
     * @return see {@link Snapshot#messageIds}
     */
    Map<String, ItemsPart> write(HoldfastClient client, String id, BackupStore.Hold hold) throws IOException {
        Map<String, ItemsPart> parts = new LinkedHashMap<>();
        for (Topic topic : new ReadableTopics(client).ofUsers()) {
            try {
                for (int p = 0; p < topic.config().partitions(); p++) {
                    String key = key(topic.id(), p);
                    ItemsPart part = folder.messageIds(id, key)
                            .write(Pages.messageIds(client, topic, p).iterator(), hold);
                    if (part != null) {
                        parts.put(key, part);
                    }
                }
            } catch (HoldfastException e) {
                // A partial backup can have a topic that its user may not read, if that topic is empty.
                if (!Deletions.explain(e) && e.reason() != ErrorReason.PERMISSION_DENIED) {
                    throw e;
                }
            }
        }
        return parts;
    }

    /** @throws IOException if a file of the topic is missing or damaged */
    void check(Snapshot backup, TopicPart topic) throws IOException {
        for (int p = 0; p < topic.partitions().size(); p++) {
            String key = key(topic.topicId(), p);
            ItemsPart part = part(backup, key);
            if (part != null) {
                folder.messageIds(backup.id(), key).check(part);
            }
        }
    }

    Stream<byte[]> read(Snapshot backup, long topicId, int partition) {
        String key = key(topicId, partition);
        return folder.messageIds(backup.id(), key).read(part(backup, key));
    }

    private static @Nullable ItemsPart part(Snapshot backup, String key) {
        Map<String, ItemsPart> parts = backup.messageIds();
        return parts == null ? null : parts.get(key);
    }

    private static String key(long topicId, int partition) {
        return topicId + "-" + partition;
    }
}
