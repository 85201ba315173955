package io.holdfast.node.log;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Reads from another node, no more than this node has reserved memory for. Any thread. */
final class RemoteReads {
    private RemoteReads() {}

    static ListenableFuture<ReadResponse> read(RequestContext context, Channel to, ReadRequest request, int bytesMax) {
        if (context.allowance() == MemoryGrant.UNLIMITED) {
            return LogServiceGrpc.newFutureStub(to).read(request);
        }
        Calls<ReadRequest, ReadResponse> calls =
                new Calls<>(context, to, LogServiceGrpc.getReadMethod(), bytesMax, Reads::keep);
        ReadRequest atOnce = request.toBuilder().clearWait().build();
        return GrpcFutures.listenable(TierWaits.repeat(context, Runnable::run, () -> calls.now(atOnce))
                .thenCompose(first -> {
                    if (!Reads.isEmpty(first) || !request.hasWait()) {
                        return CompletableFuture.completedFuture(first);
                    }
                    ReadRequest.Builder next =
                            request.toBuilder().setStart(Start.newBuilder().setOffset(first.getNextOffset()));
                    return calls.afterWait(next.build(), next.clearWait().build(), first);
                }));
    }

    static ListenableFuture<FindRecordsResponse> find(
            RequestContext context, Channel to, FindRecordsRequest request, int bytesMax) {
        Calls<FindRecordsRequest, FindRecordsResponse> calls =
                new Calls<>(context, to, StreamServiceGrpc.getFindRecordsMethod(), bytesMax, StreamReads::keep);
        return GrpcFutures.listenable(calls.now(request.toBuilder().clearWait().build())
                .thenCompose(first -> {
                    if (first.getRecordsCount() > 0 || !request.hasWait()) {
                        return CompletableFuture.completedFuture(first);
                    }
                    FindRecordsRequest.Builder next =
                            request.toBuilder().setStart(Start.newBuilder().setOffset(first.getNextOffset()));
                    return calls.afterWait(next.build(), next.clearWait().build(), first);
                }));
    }

    static ListenableFuture<ReadLastValuesResponse> lastValues(
            RequestContext context, Channel to, ReadLastValuesRequest request, int bytesMax) {
        Calls<ReadLastValuesRequest, ReadLastValuesResponse> calls =
                new Calls<>(context, to, LogServiceGrpc.getReadLastValuesMethod(), bytesMax, LastValueReads::keep);
        return GrpcFutures.listenable(calls.now(request));
    }

    /** @param keep frees the memory that a response does not need */
    private record Calls<Q, R>(
            RequestContext context,
            Channel to,
            MethodDescriptor<Q, R> method,
            int bytesMax,
            BiConsumer<MemoryGrant, R> keep) {
        CompletableFuture<R> now(Q request) {
            return context.withMemory(
                    bytesMax,
                    grant -> answer(call(grant, request)).thenApply(response -> {
                        keep.accept(grant, response);
                        return response;
                    }));
        }

        /**
         * A read that waits for records holds no memory: it asks with room for none, and reads again when the other node says that one is there.
         *
         * @param empty the answer if the caller cancels the wait
         */
        CompletableFuture<R> afterWait(Q withWait, Q withoutWait, R empty) {
            ListenableFuture<R> wait = call(MemoryGrant.upTo(1), withWait);
            CompletableFuture<R> answer = answer(wait);
            context.whenCancelledBefore(answer, () -> wait.cancel(true));
            return answer.exceptionallyCompose(failure -> {
                if (wait.isCancelled()) {
                    return CompletableFuture.completedFuture(empty);
                }
                return AcquireTerms.neededBytes(failure) > 0
                        ? now(withoutWait)
                        : CompletableFuture.failedFuture(failure);
            });
        }

        private ListenableFuture<R> call(MemoryGrant grant, Q request) {
            ClientCall<Q, R> call = Forwarder.within(grant, to).newCall(method, CallOptions.DEFAULT);
            return ClientCalls.futureUnaryCall(call, request);
        }

        private CompletableFuture<R> answer(ListenableFuture<R> call) {
            return GrpcFutures.future(call).exceptionallyCompose(failure -> {
                if (call.isCancelled()) {
                    return CompletableFuture.failedFuture(failure);
                }
                Refusal refusal = Errors.refusal(failure);
                return CompletableFuture.failedFuture(AcquireTerms.neededBytes(refusal) > 0 ? refusal : failure);
            });
        }
    }
}
