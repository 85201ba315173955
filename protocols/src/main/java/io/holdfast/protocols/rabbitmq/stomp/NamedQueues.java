package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.node.message.ActiveMqQueues;
import io.holdfast.node.request.Errors;
import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Declares the queues of {@code /queue/} destinations for one STOMP connection, and remembers them. On the event loop. */
final class NamedQueues {
    private static final int REMEMBERED_MAX = 1_024;

    private final StompContext context;
    private final Set<String> declared = ConcurrentHashMap.newKeySet();

    NamedQueues(StompContext context) {
        this.context = context;
    }

    boolean isDeclared(StompDestination destination) {
        return declared.contains(destination.key());
    }

    /** A frame without settings takes an existing queue as it is. */
    CompletableFuture<Void> declare(StompFrame frame, StompDestination destination) {
        QueueDeclaration declaration = QueueHeaders.ofQueue(frame, destination);
        if (declared.size() >= REMEMBERED_MAX) {
            declared.clear();
        }
        boolean isForJms = context.servesJms()
                && QueueHeaders.isPlain(declaration)
                && !context.view().hasQueue(destination.key());
        CompletableFuture<?> done = isForJms
                ? ActiveMqQueues.declareDurable(
                        context.declarations(), context.view(), destination.key(), QueuePurpose.QUEUE)
                : context.declarations().declareQueue(declaration);
        return done.handle((queue, failure) -> {
            if (failure != null && !(QueueHeaders.isPlain(declaration) && isMismatch(failure))) {
                throw StompError.of(failure);
            }
            declared.add(destination.key());
            return null;
        });
    }

    private static boolean isMismatch(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_DECLARATION_MISMATCH;
    }

    /** The queue may have been deleted. Any thread. */
    void forget(String queue) {
        declared.remove(queue);
    }
}
