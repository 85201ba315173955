package io.holdfast.node.security;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.OpenCall;
import io.holdfast.node.request.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A request that waits, for example for records. If its client loses a permission meanwhile, the client gets the refusal, and the
 * operation learns that the request is cancelled.
 */
final class WaitingRequest<R> implements OpenCall {
    private final RequestContext context;
    private final AccessControl access;
    private final String call;
    private final List<Need> needs;
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private final CompletableFuture<R> response = new CompletableFuture<>();

    WaitingRequest(RequestContext context, AccessControl access, String call, List<Need> needs) {
        this.context = context;
        this.access = access;
        this.call = call;
        this.needs = needs;
        // The context can be that of a connection with very many requests. Unlike other stages, anyOf removes itself
        // from it in the end.
        CompletableFuture.anyOf(context.cancelled(), response).whenComplete((ok, failure) -> {
            if (context.isCancelled()) {
                cancelled.complete(null);
            }
        });
    }

    /** For the operation. */
    RequestContext context() {
        return context.until(cancelled);
    }

    /** The response of the operation or the refusal, whichever comes first. */
    CompletableFuture<R> answeredBy(CompletableFuture<R> operation) {
        operation.whenComplete((result, failure) -> FutureFailures.completeOrFail(response, result, failure));
        return response;
    }

    @Override
    public void checkAgain() {
        try {
            access.check(context.auditedFor(needs), call, needs);
        } catch (Refusal refusal) {
            // First, so that the operation takes back what it would have sent.
            cancelled.complete(null);
            response.completeExceptionally(refusal);
        }
    }
}
