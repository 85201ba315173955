package io.holdfast.chaos;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PreparedOutcome;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReceivedRecord;
import java.util.concurrent.CompletableFuture;

/** What the programs in the documentation leave to their reader. {@link Snippets} makes them methods of a subclass. */
public abstract class SnippetContext {
    /** Completes when the program has ended or has received a record. */
    final CompletableFuture<Void> outcome = new CompletableFuture<>();

    protected final byte[] key = {1};
    protected final byte[] value = {2};
    protected final ProducerRecord event = ProducerRecord.of("orders", key, value);
    protected HoldfastClient client;
    protected Producer producer;

    protected void charge(ReceivedRecord record) {
        note(record);
    }

    protected void encode(ReceivedRecord record) {
        note(record);
    }

    protected byte[] invoice(ReceivedRecord order) {
        note(order);
        return value;
    }

    protected void saveOrder(String messageId) {}

    protected PreparedOutcome outcomeOf(String messageId) {
        return PreparedOutcome.UNKNOWN;
    }

    protected void note(Object record) {
        outcome.complete(null);
    }
}
