package io.holdfast.chaos.workload;

import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Consumes records, and copies them in a transaction that also has their offsets or their leases. It starts again after any failure. */
final class TransactionCopier implements Workload.Step {
    static final String GROUP = "copiers";

    private static final Duration POLL = Duration.ofMillis(200);
    private static final long PAUSE_MS = 600;
    private static final int DELIVERIES_MAX = 50;
    private static final int ABORT_ONE_IN = 8;
    private static final int RESTART_ONE_IN = 40;

    enum Kind {
        OFFSETS("copied-by-offsets"),
        LEASES("copied-by-leases");

        final String topic;

        Kind(String topic) {
            this.topic = topic;
        }
    }

    private final TransactionWorkload workload;
    private final Kind kind;
    private final String id;
    private @Nullable Producer producer;
    private @Nullable GroupConsumer member;
    private @Nullable QueueConsumer worker;

    TransactionCopier(TransactionWorkload workload, Kind kind, String id) {
        this.workload = workload;
        this.kind = kind;
        this.id = id;
    }

    @Override
    public void take(Random random) {
        Producer current = producer == null ? workload.open(id) : producer;
        producer = current;
        try {
            if (current != null && kind == Kind.OFFSETS) {
                copyByOffsets(current, random);
            } else if (current != null) {
                copyByLeases(current, random);
            }
            if (random.nextInt(RESTART_ONE_IN) == 0) {
                close();
            }
        } catch (HoldfastException e) {
            close();
        }
        Workload.pause(PAUSE_MS);
    }

    private void copyByOffsets(Producer by, Random random) {
        GroupConsumer consumer = member != null
                ? member
                : workload.client()
                        .newGroupConsumer(GroupConsumerSettings.builder(GROUP, TransactionWorkload.TOPIC)
                                .commitEvery(Duration.ZERO)
                                .build());
        member = consumer;
        copy(by, consumer.poll(POLL), transaction -> transaction.commitOffsets(consumer), random);
    }

    private void copyByLeases(Producer by, Random random) {
        QueueConsumer consumer = worker != null
                ? worker
                : workload.client()
                        .newQueueConsumer(QueueSettings.builder(TransactionWorkload.TOPIC, GROUP)
                                .build());
        worker = consumer;
        List<QueueDelivery> deliveries = new ArrayList<>();
        QueueDelivery next = consumer.poll(POLL);
        while (next != null) {
            deliveries.add(next);
            next = deliveries.size() < DELIVERIES_MAX ? consumer.poll(Duration.ZERO) : null;
        }
        copy(
                by,
                deliveries.stream().map(QueueDelivery::record).toList(),
                transaction -> transaction.accept(deliveries),
                random);
    }

    private void copy(Producer by, List<ReceivedRecord> records, Consumer<Transaction> consumed, Random random) {
        if (records.isEmpty()) {
            return;
        }
        try (Transaction transaction = by.beginTransaction()) {
            records.forEach(record -> transaction.send(ProducerRecord.of(kind.topic, null, record.value())));
            consumed.accept(transaction);
            if (random.nextInt(ABORT_ONE_IN) != 0) {
                transaction.commit();
            }
        }
    }

    @Override
    public void close() {
        Producer lastProducer = producer;
        GroupConsumer lastMember = member;
        QueueConsumer lastWorker = worker;
        try (lastProducer;
                lastMember;
                lastWorker) {
            producer = null;
            member = null;
            worker = null;
        } catch (HoldfastException e) {
            // The timeouts of the group and of the transaction do the rest.
        }
    }
}
