package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.TransactionSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Transactions of Holdfast's and Kafka's Java clients over several partitions, and readers that must see only the committed ones. A
 * consumer group and a queue group copy each committed record to a further topic, exactly once.
 */
public final class TransactionWorkload extends Workload {
    static final String TOPIC = "transactions";
    static final int PARTITIONS = 3;
    /** Short, because a transaction whose client has vanished holds all readers back for so long. */
    static final Duration TIMEOUT = Duration.ofSeconds(12);

    private static final Duration GROUP_TIMEOUT = Duration.ofSeconds(6);

    private final Map<String, Object> kafka;

    public TransactionWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super(TOPIC, environment, folder, beganNanos, seed);
        kafka = KafkaWorkload.connection(environment, null);
    }

    @Override
    public void prepare() {
        createTopic(TOPIC, PARTITIONS);
        for (TransactionCopier.Kind kind : TransactionCopier.Kind.values()) {
            createTopic(kind.topic, 1);
        }
        make(() -> client().consumerGroups()
                .create(
                        TransactionCopier.GROUP,
                        ConsumerGroupConfig.builder()
                                .sessionTimeout(GROUP_TIMEOUT)
                                .build()));
        make(() -> client().queueGroups()
                .create(
                        TOPIC,
                        TransactionCopier.GROUP,
                        QueueGroupConfig.builder()
                                .lease(GROUP_TIMEOUT)
                                .failuresMax(1000)
                                .build()));
    }

    @Override
    public void start() {
        startClient("writer-0", new TransactionWriter(this, "writer-0"));
        startClient("writer-1", new TransactionWriter(this, "writer-1"));
        startClient("kafka-writer", new KafkaTransactionClients.Writer(this, kafka));
        startClient("kafka-reader", new KafkaTransactionClients.Reader(this, kafka));
        startClient("reader", new TransactionReads(this).following());
        for (TransactionCopier.Kind kind : TransactionCopier.Kind.values()) {
            for (String id : List.of(kind.topic + "-0", kind.topic + "-1")) {
                startClient(id, new TransactionCopier(this, kind, id));
            }
        }
    }

    @Override
    public void readAll() {
        TransactionReads reads = new TransactionReads(this);
        int values = reads.readFinally();
        for (TransactionCopier.Kind kind : TransactionCopier.Kind.values()) {
            try (TransactionCopier last = new TransactionCopier(this, kind, kind.topic + "-0")) {
                reads.readCopies(kind.topic, values, () -> last.take(nothingRare()));
            }
        }
    }

    /** Takes a transactional id over; null if the cluster cannot be reached now. */
    @Nullable
    Producer open(String id) {
        try {
            return client().newTransactionalProducer(
                            new TransactionSettings(id, TIMEOUT),
                            ProducerSettings.builder().deliveryTimeout(TIMEOUT).build());
        } catch (HoldfastException e) {
            pause(100);
            return null;
        }
    }
}
