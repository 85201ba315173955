package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes transactions with the Java client. It commits most, and asks again if the outcome is unknown. It aborts some, also while their
 * records are in flight. Others it commits after a successor has fenced it, or leaves to their timeout.
 */
final class TransactionWriter implements Workload.Step {
    static final int RECORDS_MAX = 5;
    static final int ABORT_ONE_IN = 6;
    static final long PAUSE_MS = 150;

    private static final int FENCED_ONE_IN = 20;
    private static final int VANISH_ONE_IN = 100;
    private static final int COMMIT_ATTEMPTS = 3;

    private final TransactionWorkload workload;
    private final String name;
    private int vanished;
    private long process;
    private @Nullable Producer producer;

    TransactionWriter(TransactionWorkload workload, String name) {
        this.workload = workload;
        this.name = name;
        process = workload.history().newProcess();
    }

    @Override
    public void take(Random random) {
        Producer current = producer == null ? workload.open(id()) : producer;
        producer = current;
        try {
            if (current != null) {
                transact(current, random);
            }
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.PRODUCER_FENCED) {
                replace(null);
            }
        }
        Workload.pause(PAUSE_MS);
    }

    private String id() {
        return name + "-" + vanished;
    }

    private void transact(Producer by, Random random) {
        long began = System.nanoTime();
        Transaction transaction = by.beginTransaction();
        List<Long> values = new ArrayList<>();
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int i = random.nextInt(RECORDS_MAX); i >= 0; i--) {
            long value = workload.nextValue();
            values.add(value);
            sends.add(transaction.send(ProducerRecord.of(
                    TransactionWorkload.TOPIC,
                    random.nextInt(TransactionWorkload.PARTITIONS),
                    null,
                    Workload.value(value, 0, random))));
        }
        if (random.nextBoolean()) {
            CompletableFuture.allOf(sends.toArray(CompletableFuture[]::new))
                    .exceptionally(failure -> null)
                    .join();
        }
        if (random.nextInt(VANISH_ONE_IN) == 0) {
            vanished++; // closing the producer would abort the transaction; it ends with the workload's client
            producer = null;
        } else if (random.nextInt(ABORT_ONE_IN) == 0) {
            transaction.close();
        } else if (random.nextInt(FENCED_ONE_IN) == 0) {
            Producer successor = workload.open(id());
            commit(transaction, values, began);
            replace(successor);
        } else {
            commit(transaction, values, began);
        }
    }

    private void commit(Transaction transaction, List<Long> values, long began) {
        workload.history().invoke(process, "txn-commit", values);
        for (int attempt = 1; ; attempt++) {
            try {
                transaction.commit();
                workload.history().complete(process, Type.OK, "txn-commit", values);
                values.forEach(value -> workload.succeeded(began));
                return;
            } catch (HoldfastException e) {
                Type outcome = Workload.outcome(e);
                if (outcome == Type.FAIL || attempt == COMMIT_ATTEMPTS) {
                    workload.history().complete(process, outcome, "txn-commit", values, Workload.error(e));
                    if (outcome == Type.INFO) {
                        process = workload.history().newProcess();
                        replace(null);
                    }
                    return;
                }
            }
        }
    }

    private void replace(@Nullable Producer next) {
        if (producer != null) {
            producer.close();
        }
        producer = next;
    }

    @Override
    public void close() {
        replace(null);
    }
}
