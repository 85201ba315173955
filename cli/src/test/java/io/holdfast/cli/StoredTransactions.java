package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionDescription;
import io.holdfast.client.TransactionSettings;
import io.holdfast.client.TransactionStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The transactions of {@link StoredState}, from level 2 on. The id "cashier" has committed the first payment, and has an open transaction
 * with the second. Each has a receipt, an offset of the consumer group "ledger", and a settlement of the queue group "till". Between them,
 * Kafka's client has aborted one receipt and committed another.
 */
record StoredTransactions(HoldfastClient client, String kafka) {
    private static final String CASHIER = "cashier";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final TopicPartition PAYMENTS = TopicPartition.of("payments", 0);

    /** Stop the node before the client is closed, which would abort the open transaction. */
    void write() throws ExecutionException, InterruptedException {
        client.topics().create("payments", 1, 1);
        client.topics().create("receipts", 1, 1);
        client.queueGroups()
                .create("payments", "till", QueueGroupConfig.builder().build());
        Producer cashier =
                client.newTransactionalProducer(new TransactionSettings(CASHIER, TIMEOUT), ProducerSettings.DEFAULT);
        GroupConsumer ledger = client.newGroupConsumer(GroupConsumerSettings.builder("ledger", "payments")
                .commitEvery(Duration.ZERO)
                .build());
        pay(cashier, ledger, "committed").commit();
        writeWithKafka();
        pay(cashier, ledger, "open");
    }

    private Transaction pay(Producer cashier, GroupConsumer ledger, String receipt) {
        try (Producer customer = client.newProducer()) {
            customer.send(record("payments", "payment")).join();
        }
        QueueLeases till = client.queueLeases("payments", "till", "worker");
        List<QueueLeases.Leased> leased = till.poll(1, Duration.ofSeconds(20), Duration.ofHours(1));
        List<?> polled = List.of();
        while (polled.isEmpty()) {
            polled = ledger.poll(Duration.ofSeconds(1));
        }
        Transaction transaction = cashier.beginTransaction();
        transaction.send(record("receipts", receipt)).join();
        transaction.commitOffsets(ledger);
        transaction.accept(till, List.of(leased.get(0).lease()));
        return transaction;
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8));
    }

    private void writeWithKafka() throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> shop = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka, "transactional.id", "shop"),
                new StringSerializer(),
                new StringSerializer())) {
            shop.initTransactions();
            shop.beginTransaction();
            shop.send(new org.apache.kafka.clients.producer.ProducerRecord<>("receipts", "aborted"))
                    .get();
            shop.abortTransaction();
            shop.beginTransaction();
            shop.send(new org.apache.kafka.clients.producer.ProducerRecord<>("receipts", "after the abort"));
            shop.commitTransaction();
        }
    }

    /** For the writer, since a slow machine can outlast the timeout. */
    void assertOpen() {
        TransactionDescription open = client.transactions().describe(CASHIER);
        assertThat(open.status().state()).isEqualTo(TransactionStatus.State.OPEN);
        assertThat(open.partitions()).map(TopicPartition::topic).containsExactlyInAnyOrder("payments", "receipts");
        assertThat(open.consumerGroups()).containsExactly("ledger");
        assertThat(explain(1).transactionHold()).isEqualTo(RecordExplanation.TransactionHold.SETTLING);
    }

    /** Holds before and after the open transaction ends, and for a backup. */
    void assertOnlyCommitted() {
        assertThat(StoredState.values(client, "receipts")).containsExactly("committed", "after the abort");
        assertThat(client.consumerGroups().describe("ledger").partitions())
                .map(partition -> partition.committed())
                .containsExactly(1L);
        assertThat(explain(0).phase()).isEqualTo(RecordPhase.SETTLED);
        assertThat(explain(1).phase()).isIn(RecordPhase.LEASED, RecordPhase.READY);
    }

    /** Checks that the open transaction expires, and leaves nothing held. */
    void assertOpenOneEnds() throws ExecutionException, InterruptedException {
        awaitNoneActive(client);
        assertThat(client.transactions().list())
                .map(id -> id.id() + " " + id.lastResult())
                .containsExactly("cashier EXPIRED", "shop COMMITTED");
        assertOnlyCommitted();
        assertThat(explain(1).phase()).isEqualTo(RecordPhase.READY);
        assertThat(explain(1).deliveryCount()).isEqualTo(1);
        assertThat(explain(1).failureCount()).isZero();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
            // The request fails while a transaction has an offset of the group.
            assertThat(admin.listConsumerGroupOffsets(
                                    "ledger", new ListConsumerGroupOffsetsOptions().requireStable(true))
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .map(OffsetAndMetadata::offset)
                    .containsExactly(1L);
        }
    }

    /** Checks that no transaction holds readers back, and that the id can be used again. */
    void assertNextOneCommits() throws InterruptedException {
        try (Producer cashier = client.newTransactionalProducer(CASHIER);
                Transaction next = cashier.beginTransaction()) {
            next.send(record("receipts", "next"));
            next.commit();
        }
        awaitNoneActive(client);
        assertThat(StoredState.values(client, "receipts")).containsExactly("committed", "after the abort", "next");
    }

    /** Also needed after a commit, because a slow partition can learn of it after the answer. */
    static void awaitNoneActive(HoldfastClient client) throws InterruptedException {
        while (!client.transactions().listActive().isEmpty()) {
            Thread.sleep(50);
        }
    }

    private RecordExplanation explain(long offset) {
        return client.queueGroups().explain(PAYMENTS, offset, "till");
    }
}
