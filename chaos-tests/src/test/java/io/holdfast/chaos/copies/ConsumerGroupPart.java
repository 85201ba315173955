package io.holdfast.chaos.copies;

import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupAdmin;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Consumer groups and their offsets. */
final class ConsumerGroupPart implements Part {
    private final List<String> groups = new ArrayList<>();
    private final List<String> deleted = new ArrayList<>();

    @Override
    public Set<String> components() {
        return Set.of("ConsumerGroupTable");
    }

    @Override
    public int weight() {
        return 6;
    }

    @Override
    public void change(Step step) {
        ConsumerGroupAdmin admin = step.client().consumerGroups();
        if (groups.size() < 2) {
            String name = step.unique("readers-");
            step.say("create", name);
            admin.create(
                    name,
                    ConsumerGroupConfig.builder()
                            .sessionTimeout(Duration.ofSeconds(10 + step.below(20)))
                            .build());
            groups.add(name);
        }
        String group = step.pick(groups);
        if (step.oneIn(10)) {
            step.say("delete", group);
            admin.delete(group);
            groups.remove(group);
            deleted.add(group);
            return;
        }
        Topic topic = step.topic();
        int partition = step.below(topic.config().partitions());
        long end = step.client().topics().offset(TopicPartition.of(topic.name(), partition), Position.latest());
        long offset = Math.max(0, end - step.below(8));
        step.say("move", group, "in", topic.name(), partition, "to", offset);
        admin.seek(
                group, List.of(new SeekTarget(topic.name(), partition, Position.offset(offset), step.unique("note"))));
    }

    @Override
    public void tidy(Site source, Site mirror) {
        ConsumerGroupAdmin admin = mirror.client().consumerGroups();
        admin.list().stream().map(ConsumerGroup::name).filter(deleted::contains).forEach(admin::delete);
    }

    /** A mirror copies a group with its first offset. */
    @Override
    public void see(Site site, View view) {
        ConsumerGroupAdmin admin = site.client().consumerGroups();
        for (ConsumerGroup group : admin.list()) {
            for (ConsumerGroupDescription.Partition one :
                    admin.describe(group.name()).partitions()) {
                if (one.committed() != null) {
                    view.put("settings of " + group.name(), group.config());
                    // A restore moves an offset before the log to its start, where the group continues in any case.
                    long next = Math.max(one.committed(), one.logStartOffset());
                    view.put(
                            "offset of " + group.name() + " in " + one.partition(),
                            site.withoutSkip(one.partition(), next) + " " + one.metadata());
                }
            }
        }
    }
}
