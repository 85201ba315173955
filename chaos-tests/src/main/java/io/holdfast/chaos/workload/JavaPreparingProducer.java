package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedChecker;
import io.holdfast.client.PreparedOutcome;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Holdfast's Java client, with its default settings. One thread sends. */
final class JavaPreparingProducer implements PreparingProducer {
    private final String topic;
    private final HoldfastClient client;
    private final PreparedChecker checker;
    private Producer producer;

    JavaPreparingProducer(Environment environment, String topic, LongPredicate isCommitted) {
        this.topic = topic;
        client = HoldfastClient.connect(environment.clients());
        producer = client.newProducer();
        try {
            checker = client.newPreparedChecker(
                    topic,
                    prepared ->
                            isCommitted.test(Workload.number(prepared.record().value()))
                                    ? PreparedOutcome.COMMIT
                                    : PreparedOutcome.ROLL_BACK);
        } catch (HoldfastException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public void send(long value, Supplier<Optional<Boolean>> transaction) {
        PreparedRecord prepared = prepare(value);
        transaction.get().ifPresent(commits -> {
            if (commits) {
                client.schedules().commit(prepared);
            } else {
                client.schedules().rollBack(prepared);
            }
        });
    }

    private PreparedRecord prepare(long value) {
        try {
            return producer.prepare(
                            topic,
                            ProducerRecord.of(topic, null, Long.toString(value).getBytes(US_ASCII)))
                    .join();
        } catch (CompletionException e) {
            producer.close();
            producer = client.newProducer();
            throw e;
        }
    }

    @Override
    public void close() {
        checker.close();
        producer.close();
        client.close();
    }
}
