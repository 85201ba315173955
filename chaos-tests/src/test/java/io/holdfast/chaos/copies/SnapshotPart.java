package io.holdfast.chaos.copies;

import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.SnapshotAdmin;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.client.TopicPartition;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Snapshots of queue groups. */
final class SnapshotPart implements Part {
    @Override
    public Set<String> components() {
        return Set.of("GroupSnapshots");
    }

    @Override
    public int weight() {
        return 4;
    }

    @Override
    public void change(Step step) {
        SnapshotAdmin admin = step.client().snapshots();
        List<QueueGroup> groups = QueueGroupPart.groups(step.source()).stream()
                .filter(group -> group.name().startsWith(QueueGroupPart.PREFIX))
                .toList();
        switch (step.below(4)) {
            case 0 -> {
                String name = step.pick(admin.list()).name();
                step.say("delete", name);
                admin.delete(name);
            }
            case 1 -> {
                GroupSnapshot snapshot = step.pick(admin.list());
                QueueGroup group = step.pick(groups.stream()
                        .filter(one -> one.topic().equals(snapshot.topic()))
                        .toList());
                step.say("move", group.name(), "to", snapshot.name());
                admin.seek(snapshot.name(), group.name());
            }
            default -> {
                QueueGroup group = step.pick(groups);
                String name = step.unique("snapshot-");
                step.say("create", name, "of", group.topic(), group.name());
                admin.create(
                        name, group.topic(), group.name(), new SnapshotConfig(null, Map.of("by", step.unique("step"))));
            }
        }
    }

    @Override
    public void see(Site site, View view) {
        for (GroupSnapshot one : site.client().snapshots().list()) {
            view.put("settings of " + one.name(), List.of(one.topic(), one.group(), one.expireTime(), one.labels()));
            // A description counts offsets, and so can include aborted records, which a copy lacks.
            view.putAll(
                    "settled offsets of " + one.name(),
                    site.client().backups().exportSnapshot(one.name()).stream().map(Arrays::toString));
            view.putAll(
                    "floors of " + one.name(),
                    site.client().snapshots().describe(one.name()).partitions().stream()
                            .map(part -> part.partition() + ": "
                                    + site.withoutSkip(
                                            TopicPartition.of(one.topic(), part.partition()), part.floor())));
        }
    }
}
