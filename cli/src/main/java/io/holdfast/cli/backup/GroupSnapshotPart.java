package io.holdfast.cli.backup;

import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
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

    GroupSnapshot snapshot() {
        return new GroupSnapshot(name, topic, group, Instant.EPOCH, Instant.parse(expireTime), labels);
    }
}
