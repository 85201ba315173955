package io.holdfast.cli.backup;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.record.WallClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot of a queue group in a backup.
 *
 * @param expireTime ISO 8601
 * @param states by partition: which offsets are settled
 */
record GroupSnapshotPart(
        String name, String topic, String group, String expireTime, Map<String, String> labels, List<byte[]> states) {

    /** Reads all snapshots. One that expires or is deleted meanwhile is left out. */
    static List<GroupSnapshotPart> read(HoldfastClient client) throws StaleCutException {
        List<GroupSnapshotPart> parts = new ArrayList<>();
        for (GroupSnapshot one : client.backups().snapshots()) {
            try {
                parts.add(new GroupSnapshotPart(
                        one.name(),
                        one.topic(),
                        one.group(),
                        one.expireTime().toString(),
                        new TreeMap<>(one.labels()),
                        client.backups().exportSnapshot(one.name())));
            } catch (HoldfastException e) {
                if (e.isRetryable()) {
                    throw new StaleCutException(
                            "the state of snapshot " + one.name() + " is not known: " + e.getMessage());
                }
                if (!Deletions.explain(e)) {
                    throw e;
                }
            }
        }
        return parts;
    }

    /**
     * Restores the snapshots of the chosen topics, after their records. A topic with a new name gets none, because the name of a snapshot
     * is unique in the cluster, and the original may still be there.
     *
     * @param groups notes the failures
     */
    static void restore(HoldfastClient client, RestoreChoice choice, GroupRestore groups) {
        Snapshot source = choice.positions();
        List<GroupSnapshotPart> parts = source == null ? null : source.groupSnapshots();
        for (GroupSnapshotPart part : parts == null ? List.<GroupSnapshotPart>of() : parts) {
            if (part.topic.equals(choice.topics().get(part.topic))) {
                groups.attempt("snapshot " + part.name, List.of(part.topic), () -> part.restore(client));
            }
        }
    }

    private void restore(HoldfastClient client) {
        Instant expires = Instant.parse(expireTime);
        // With more states than partitions, it belonged to an earlier topic of this name.
        if (!expires.isAfter(WallClock.now())
                || states.size() > client.topics().get(topic).config().partitions()) {
            return;
        }
        try {
            client.backups().restoreSnapshot(name, topic, group, new SnapshotConfig(expires, labels), states);
        } catch (HoldfastException e) {
            boolean wasRestored = e.reason() == ErrorReason.SNAPSHOT_EXISTS
                    && client.snapshots().get(name).topic().equals(topic);
            if (!wasRestored) {
                throw e;
            }
        }
    }
}
