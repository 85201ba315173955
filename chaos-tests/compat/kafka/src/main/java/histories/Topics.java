package histories;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** The topics of a history, and the end of each partition. */
final class Topics implements AutoCloseable {
    private final Admin admin;
    private final String prefix;
    private final KafkaProducer<String, String> producer;
    private final Map<String, Integer> sizes = new LinkedHashMap<>();
    private final Map<TopicPartition, Long> ends = new LinkedHashMap<>();

    Topics(Admin admin, Map<String, Object> connection, String prefix) {
        this.admin = admin;
        this.prefix = prefix;
        this.producer = new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer());
    }

    Set<String> names() {
        return Set.copyOf(sizes.keySet());
    }

    List<TopicPartition> partitions() {
        return new ArrayList<>(ends.keySet());
    }

    long end(TopicPartition partition) {
        return ends.get(partition);
    }

    String create(int partitions) throws Exception {
        String name = prefix + "-" + sizes.size();
        admin.createTopics(List.of(new NewTopic(name, Optional.of(partitions), Optional.empty())))
                .all()
                .get();
        resize(name, partitions);
        return name;
    }

    void addPartition(String topic) throws Exception {
        int size = sizes.get(topic) + 1;
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(size)))
                .all()
                .get();
        resize(topic, size);
    }

    private void resize(String topic, int size) {
        sizes.put(topic, size);
        for (int partition = 0; partition < size; partition++) {
            ends.putIfAbsent(new TopicPartition(topic, partition), 0L);
        }
    }

    /** The value of a record is its place. */
    void send(TopicPartition partition) throws Exception {
        String value = partition + "@" + end(partition);
        producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value))
                .get();
        ends.merge(partition, 1L, Long::sum);
    }

    @Override
    public void close() {
        producer.close();
    }
}
