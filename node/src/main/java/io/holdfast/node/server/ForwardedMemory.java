package io.holdfast.node.server;

import com.google.protobuf.Message;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.request.ApiService;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the requests of other nodes until their answers, so that the other shares borrow less. It refuses none: their senders hold memory
 * for them, which limits them. Any thread.
 */
record ForwardedMemory(MemoryShare share) {
    /** Idle consumers wait in smaller requests. */
    private static final int COUNTED_BYTES_MIN = 1 << 10;

    ApiService counting(ApiService service) {
        return new ApiService(
                service.descriptor(),
                service.unary().stream()
                        .<ApiService.Unary<?, ?>>map(this::counting)
                        .toList(),
                service.streaming());
    }

    private <Q, R> ApiService.Unary<Q, R> counting(ApiService.Unary<Q, R> one) {
        return one.withOperation((context, request) -> {
            int bytes = ((Message) request).getSerializedSize();
            if (bytes < COUNTED_BYTES_MIN) {
                return one.operation().run(context, request);
            }
            share.take(bytes);
            CompletableFuture<R> response =
                    FutureFailures.caught(() -> one.operation().run(context, request));
            response.whenComplete((answer, failure) -> share.release(bytes));
            return response;
        });
    }
}
