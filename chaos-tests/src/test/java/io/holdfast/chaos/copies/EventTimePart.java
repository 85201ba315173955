package io.holdfast.chaos.copies;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;

/** Kafka's search by the timestamps of records, which {@link Step#record} chooses in no order. */
final class EventTimePart implements Part {
    static final long FIRST_MS = 1_700_000_000_000L;
    static final int SPAN_MS = 1_000;

    @Override
    public Set<String> components() {
        return Set.of("TimestampTable");
    }

    @Override
    public int weight() {
        return 0;
    }

    @Override
    public void change(Step step) {}

    @Override
    public void use(Site copy) throws Exception {
        long timeMs = FIRST_MS + SPAN_MS * 3 / 4;
        Map<org.apache.kafka.common.TopicPartition, Long> expected = new HashMap<>();
        copy.commonTopics().stream()
                .filter(topic -> topic.config().compaction() == null)
                .flatMap(topic -> copy.records(topic.name()).stream())
                .filter(record -> record.timestampMs() >= timeMs)
                .forEach(record -> expected.putIfAbsent(
                        new org.apache.kafka.common.TopicPartition(record.topic(), record.partition()),
                        record.offset()));
        try (Admin kafka =
                Admin.create(Map.of("bootstrap.servers", copy.cluster().kafkaAddress(Site.ENTRY_NODE)))) {
            var found = kafka.listOffsets(Maps.transformValues(expected, offset -> OffsetSpec.forTimestamp(timeMs)));
            assertThat(Maps.transformValues(found.all().get(), one -> one.offset()))
                    .isEqualTo(expected);
        }
    }
}
