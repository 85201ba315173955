package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import java.util.List;

/** Finds out that retention has run, by records that it must delete. */
final class RetentionWitness {
    private static final String QUEUE = Site.PRIVATE + "witness-queue";
    private static final String STREAM = Site.PRIVATE + "witness-stream";

    private RetentionWitness() {}

    /** With a partition for each node to lead. Copies get these topics like any other. */
    static void create(Site source) {
        HoldfastClient client = source.client();
        client.topics()
                .create(
                        QUEUE,
                        TopicConfig.builder()
                                .partitions(source.cluster().addresses().size())
                                .settled(SettledRetention.WORK_QUEUE)
                                .subjects(QUEUE) // so that it waits for the search of the sessions too
                                .build());
        client.queueGroups().create(QUEUE, "g", QueueGroupConfig.builder().build());
        client.topics()
                .create(
                        STREAM,
                        TopicConfig.builder().stream(
                                        StreamConfig.builder().recordsMax(1).build())
                                .build());
    }

    static void awaitRound(Site site) {
        HoldfastClient client = site.client();
        for (int p = 0; p < site.cluster().addresses().size(); p++) {
            site.send(ProducerRecord.of(QUEUE, p, null, new byte[1]).withSubject(QUEUE));
        }
        client.queueGroups().seek(QUEUE, "g", List.of(), Position.latest());
        site.send(ProducerRecord.of(STREAM, null, new byte[1]));
        long last = site.send(ProducerRecord.of(STREAM, null, new byte[1])).offset();
        List<Long> ends = client.topics().offsets(QUEUE, Position.latest());
        await(
                "retention",
                PATIENCE,
                () -> client.topics().offsets(QUEUE, Position.earliest()).equals(ends)
                        && client.topics().offsets(STREAM, Position.earliest()).equals(List.of(last)));
    }
}
