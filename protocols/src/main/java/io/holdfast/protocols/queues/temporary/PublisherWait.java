package io.holdfast.protocols.queues.temporary;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The late answer to the publishers of a temporary queue that fills up. Their messages are stored already. The queue's lock guards it. */
final class PublisherWait {
    private @Nullable CompletableFuture<Boolean> answer;
    private long deadline = QueuedMessage.NEVER;

    /** @param until counts only for the first publisher */
    CompletableFuture<Boolean> join(long until) {
        if (answer == null) {
            answer = new CompletableFuture<>();
            deadline = until;
        }
        return answer;
    }

    boolean isOpen() {
        return answer != null;
    }

    long deadline() {
        return deadline;
    }

    void extendTo(long until) {
        deadline = Math.max(deadline, until);
    }

    /** @param afterLock gets the answer, which must not be given under the lock */
    void end(List<Runnable> afterLock) {
        CompletableFuture<Boolean> waiting = answer;
        if (waiting != null) {
            afterLock.add(() -> waiting.complete(true));
        }
        answer = null;
        deadline = QueuedMessage.NEVER;
    }
}
