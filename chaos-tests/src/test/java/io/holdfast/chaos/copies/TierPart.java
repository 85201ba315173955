package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.Settlement;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A topic whose records move to the tier, with trims and a queue group. A copy writes its own objects. */
final class TierPart implements Part {
    private static final String TOPIC = Site.PRIVATE + "tiered";
    private static final String GROUP = "workers";

    private final Set<Long> unsettled = new TreeSet<>();
    private boolean hasTopic;
    private boolean hasGroup;

    @Override
    public Set<String> components() {
        return Set.of("TierTable", "Tier");
    }

    @Override
    public int weight() {
        return 6;
    }

    @Override
    public void change(Step step) {
        HoldfastClient client = step.client();
        TopicPartition partition = TopicPartition.of(TOPIC, 0);
        if (!hasTopic) {
            step.source().run("topic create " + TOPIC + " --partitions 1 --retain-local-bytes 1");
            hasTopic = true;
            write(step);
            await(
                    "an object",
                    PATIENCE,
                    () -> step.source()
                                    .cluster()
                                    .replicas(client, Site.ENTRY_NODE, TOPIC)
                                    .get(0)
                                    .tier()
                                    .objects()
                            > 0);
        } else if (!hasGroup && step.oneIn(3)) {
            step.say("create a queue group of", TOPIC);
            client.queueGroups()
                    .create(
                            TOPIC,
                            GROUP,
                            QueueGroupConfig.builder()
                                    .start(Position.latest())
                                    .unlimitedFailures(true)
                                    .build());
            hasGroup = true;
        } else if (step.oneIn(6)) {
            long before = client.topics().offset(partition, Position.earliest()) + step.below(8);
            step.say("trim", TOPIC, "before", before);
            client.topics().trim(partition, before);
            unsettled.removeIf(offset -> offset < before);
        } else if (hasGroup && step.oneIn(2)) {
            step.say("work on", TOPIC);
            settle(client, 1 + step.below(40), unsettled::remove);
        } else {
            write(step);
        }
    }

    private void write(Step step) {
        step.say("write to", TOPIC);
        Topic topic = step.client().topics().get(TOPIC);
        List<ProducerRecord> records = IntStream.range(0, 20)
                .mapToObj(index -> step.record(topic, index))
                .toList();
        List<RecordPosition> stored = step.source().send(Compression.NONE, records);
        if (hasGroup) {
            stored.forEach(position -> unsettled.add(position.offset()));
        }
    }

    private static void settle(HoldfastClient client, int recordsMax, Consumer<Long> settled) {
        QueueLeases worker = client.queueLeases(TOPIC, GROUP, "worker");
        for (QueueLeases.Leased one : worker.poll(recordsMax, Duration.ZERO, PATIENCE)) {
            worker.settle(one, Settlement.Outcome.ACCEPT, null, "");
            settled.accept(one.record().offset());
        }
    }

    @Override
    public void see(Site site, View view) {
        if (hasTopic) {
            view.put(
                    "settings of " + TOPIC,
                    site.client().topics().get(TOPIC).config().toBuilder()
                            .replicas(0)
                            .build());
            view.putAll(
                    "records of " + TOPIC,
                    site.records(TOPIC).stream()
                            .map(one -> List.of(
                                    one.offset(), one.appendTimeMs(), one.timestampMs(), Site.text(one.value()))));
        }
    }

    @Override
    public void use(Site copy) {
        List<Long> delivered = new ArrayList<>();
        await("the backlog of " + TOPIC, PATIENCE, () -> {
            if (hasGroup) {
                settle(copy.client(), 1000, delivered::add);
            }
            return delivered.size() >= unsettled.size();
        });
        assertThat(delivered).containsExactlyInAnyOrderElementsOf(unsettled);
    }
}
