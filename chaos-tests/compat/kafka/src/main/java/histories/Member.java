package histories;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A consumer that commits only when it is told to, and remembers what happens to its partitions. */
final class Member implements ConsumerRebalanceListener, AutoCloseable {
    final KafkaConsumer<String, String> consumer;
    final boolean isStatic;
    private final List<String> events = new ArrayList<>();

    Member(Map<String, Object> group, String name, boolean isStatic) {
        Map<String, Object> settings = new HashMap<>(group);
        settings.put("client.id", name);
        if (isStatic) {
            settings.put("group.instance.id", name);
        }
        this.consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        this.isStatic = isStatic;
    }

    void subscribe(Set<String> topics) {
        consumer.subscribe(topics, this);
    }

    List<String> poll() {
        List<String> values = new ArrayList<>();
        consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
        return values;
    }

    /** Whether the consumer has the id and the partitions that the server says, and is at their ends. */
    boolean hasRead(MemberDescription described, Topics topics) {
        return consumer.groupMetadata().memberId().equals(described.consumerId())
                && consumer.assignment().equals(described.assignment().topicPartitions())
                && consumer.assignment().stream().allMatch(one -> consumer.position(one) == topics.end(one));
    }

    /** What has happened since the last call. */
    List<String> takeEvents() {
        List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        note("assigned", partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        note("revoked", partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        note("lost", partitions);
    }

    private void note(String event, Collection<TopicPartition> partitions) {
        if (!partitions.isEmpty()) {
            events.add(event);
        }
    }

    @Override
    public void close() {
        consumer.close();
    }
}
