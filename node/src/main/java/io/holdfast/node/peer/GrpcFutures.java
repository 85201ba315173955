package io.holdfast.node.peer;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.SettableFuture;
import io.grpc.Context;
import io.holdfast.consensus.FutureFailures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Converts between gRPC's futures and those of Java. */
public final class GrpcFutures {
    private GrpcFutures() {}

    /**
     * Makes a call on the node's own behalf. Without this method, gRPC's context would cancel the call together with the request that is
     * being served, even if other callers wait for the answer.
     */
    public static <T> CompletableFuture<T> detached(Supplier<ListenableFuture<T>> call) {
        return outsideRequest(() -> future(call.get()));
    }

    /** As {@link #detached}, for work that may make several calls. */
    public static <T> CompletableFuture<T> outsideRequest(Supplier<CompletableFuture<T>> work) {
        Context before = Context.ROOT.attach();
        try {
            return work.get();
        } finally {
            Context.ROOT.detach(before);
        }
    }

    /** The opposite of {@link #future}. */
    public static <T> ListenableFuture<T> listenable(CompletableFuture<T> work) {
        SettableFuture<T> result = SettableFuture.create();
        work.whenComplete((value, failure) -> {
            if (failure == null) {
                result.set(value);
            } else {
                result.setException(FutureFailures.of(failure));
            }
        });
        return result;
    }

    /** Extracts a part of an answer. */
    public static <A, B> ListenableFuture<B> map(ListenableFuture<A> answer, Function<A, B> part) {
        return Futures.transform(answer, part::apply, MoreExecutors.directExecutor());
    }

    /** Completes with the results in order when all parts have completed. Fails with the failure of the first part that failed. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(ok -> parts.stream().map(CompletableFuture::join).toList());
    }

    /** The same, but leaves out parts that failed, as long as one has not. */
    public static <T> CompletableFuture<List<T>> settled(List<CompletableFuture<T>> parts) {
        CompletableFuture<List<T>> result = new CompletableFuture<>();
        CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).whenComplete((ok, failure) -> {
            List<T> succeeded = parts.stream()
                    .filter(part -> !part.isCompletedExceptionally())
                    .map(CompletableFuture::join)
                    .toList();
            if (failure != null && succeeded.isEmpty()) {
                result.completeExceptionally(failure);
            } else {
                result.complete(succeeded);
            }
        });
        return result;
    }

    /** Completes on gRPC's thread. Fails with the call's StatusRuntimeException. */
    public static <T> CompletableFuture<T> future(ListenableFuture<T> call) {
        CompletableFuture<T> future = new CompletableFuture<>();
        call.addListener(
                () -> {
                    try {
                        future.complete(Futures.getDone(call));
                    } catch (ExecutionException e) {
                        future.completeExceptionally(e.getCause() == null ? e : e.getCause());
                    } catch (RuntimeException e) {
                        future.completeExceptionally(e);
                    }
                },
                MoreExecutors.directExecutor());
        return future;
    }
}
