package io.holdfast.cli.copy;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.record.WallClock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives read-only topics the snapshots of their originals. The snapshots of a group that reads the copy stay. */
record SnapshotCopy(HoldfastClient client, Original original, CopyFailures failures) {
    void run(List<CopiedTopic> topics) {
        ListMultimap<String, GroupSnapshot> wanted = Multimaps.index(original.snapshots(), GroupSnapshot::topic);
        ListMultimap<String, GroupSnapshot> present =
                Multimaps.index(client.backups().snapshots(), GroupSnapshot::topic);
        for (CopiedTopic topic : topics) {
            Map<String, GroupSnapshot> known =
                    new HashMap<>(Maps.uniqueIndex(present.get(topic.name()), GroupSnapshot::name));
            for (GroupSnapshot one : wanted.get(topic.name())) {
                GroupSnapshot copy = known.remove(one.name());
                attempt(topic, one, () -> copy(topic, one, copy));
            }
            known.values().stream()
                    .filter(one -> !isOfOwnGroup(topic.to(), one))
                    .forEach(one -> attempt(topic, one, () -> delete(topic, one)));
        }
    }

    /** A snapshot can expire or be deleted at any time. */
    private void attempt(CopiedTopic topic, GroupSnapshot snapshot, Runnable step) {
        failures.attempt(topic.name(), "snapshot " + snapshot.name(), () -> {
            try {
                step.run();
            } catch (HoldfastException e) {
                if (e.reason() != ErrorReason.SNAPSHOT_NOT_FOUND
                        && snapshot.expireTime().isAfter(WallClock.now())) {
                    throw e;
                }
            }
        });
    }

    /** Only a promotion compares the states, because that activates the partitions. */
    private void copy(CopiedTopic topic, GroupSnapshot one, @Nullable GroupSnapshot copy) {
        boolean looksSame = copy != null
                && copy.group().equals(one.group())
                && copy.expireTime().equals(one.expireTime())
                && copy.labels().equals(one.labels());
        if (looksSame && !topic.isPromoting()) {
            return;
        }
        List<byte[]> states = original.states(one);
        if (looksSame
                && Arrays.deepEquals(
                        states.toArray(),
                        client.backups().exportSnapshot(one.name()).toArray())) {
            return;
        }
        if (copy != null) {
            delete(topic, copy);
        }
        client.backups()
                .restoreSnapshot(
                        one.name(),
                        one.topic(),
                        one.group(),
                        new SnapshotConfig(one.expireTime(), one.labels()),
                        states);
    }

    private void delete(CopiedTopic topic, GroupSnapshot snapshot) {
        client.mirrors().checkRole(topic.to().status());
        client.snapshots().delete(snapshot.name());
    }

    private static boolean isOfOwnGroup(MirroredTopic copy, GroupSnapshot snapshot) {
        return !copy.status().queueGroups().contains(snapshot.group())
                && copy.queueGroups().stream()
                        .anyMatch(one -> one.group().name().equals(snapshot.group()));
    }
}
