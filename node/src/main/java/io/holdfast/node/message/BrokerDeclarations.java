package io.holdfast.node.message;

import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueueDeclaration;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the exchanges, queues and bindings of an AMQP or STOMP session's namespace; the field {@code namespace} of arguments is ignored.
 * When a future completes, each reachable node routes by the change. To declare what exists with the same settings, or to delete what does
 * not exist, is no error.
 */
public interface BrokerDeclarations {

    CompletableFuture<Void> declareExchange(Exchange exchange);

    /** Fails with EXCHANGE_NOT_FOUND unless it exists. */
    CompletableFuture<Void> checkExchange(String name);

    CompletableFuture<Void> deleteExchange(String name, boolean ifUnused);

    default CompletableFuture<Declared> declareQueue(QueueDeclaration declaration) {
        return declareQueue(declaration, QueuePurpose.QUEUE);
    }

    CompletableFuture<Declared> declareQueue(QueueDeclaration declaration, QueuePurpose purpose);

    /** Fails with QUEUE_NOT_FOUND unless it exists. */
    CompletableFuture<Declared> checkQueue(String name);

    /** Returns the number of messages that were ready. */
    CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty);

    /** Returns the number of messages that it has removed. */
    CompletableFuture<Long> purgeQueue(String name);

    CompletableFuture<Void> bind(Binding binding);

    /** Fails if the binding is not valid or not permitted. Its destination need not exist. */
    CompletableFuture<Void> checkMayBind(Binding binding);

    CompletableFuture<Void> unbind(Binding binding);

    /** A queue that exists. */
    record Declared(String name, QueueCounts counts) {}
}
