package io.holdfast.node.log;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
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
import io.holdfast.v1.LogServiceGrpc.LogServiceFutureStub;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads from another node, no more than this node has reserved memory for. Any thread. */
final class RemoteReads {
    private RemoteReads() {}

    /** A read that waits for records holds no memory: it asks with room for none, and reads again when the other node says that one is there. */
    static ListenableFuture<ReadResponse> read(RequestContext context, Channel to, ReadRequest request, int bytesMax) {
        if (context.allowance() == MemoryGrant.UNLIMITED) {
            return LogServiceGrpc.newFutureStub(to).read(request);
        }
        return GrpcFutures.listenable(readNow(context, to, request, bytesMax).thenCompose(first -> {
            if (!Reads.isEmpty(first) || !request.hasWait()) {
                return CompletableFuture.completedFuture(first);
            }
            ReadRequest next = request.toBuilder()
                    .setStart(Start.newBuilder().setOffset(first.getNextOffset()))
                    .build();
            return call(to, MemoryGrant.upTo(1), stub -> stub.read(next))
                    .exceptionallyCompose(failure -> AcquireTerms.neededBytes(failure) > 0
                            ? readNow(context, to, next, bytesMax)
                            : CompletableFuture.failedFuture(failure));
        }));
    }

    private static CompletableFuture<ReadResponse> readNow(
            RequestContext context, Channel to, ReadRequest request, int bytesMax) {
        return context.withMemory(
                bytesMax,
                grant -> call(
                                to,
                                grant,
                                stub -> stub.read(
                                        request.toBuilder().clearWait().build()))
                        .thenApply(response -> {
                            Reads.keep(grant, response);
                            return response;
                        }));
    }

    static ListenableFuture<ReadLastValuesResponse> lastValues(
            RequestContext context, Channel to, ReadLastValuesRequest request, int bytesMax) {
        return GrpcFutures.listenable(
                context.withMemory(bytesMax, grant -> call(to, grant, stub -> stub.readLastValues(request))));
    }

    private static <R> CompletableFuture<R> call(
            Channel to, MemoryGrant grant, Function<LogServiceFutureStub, ListenableFuture<R>> call) {
        return answer(call.apply(LogServiceGrpc.newFutureStub(Forwarder.within(grant, to))));
    }

    private static <R> CompletableFuture<R> answer(ListenableFuture<R> call) {
        return GrpcFutures.future(call).exceptionallyCompose(failure -> {
            Refusal refusal = Errors.refusal(failure);
            return CompletableFuture.failedFuture(AcquireTerms.neededBytes(refusal) > 0 ? refusal : failure);
        });
    }

    /** Waits as {@link #read} does. */
    static ListenableFuture<FindRecordsResponse> find(
            RequestContext context, Channel to, FindRecordsRequest request, int bytesMax) {
        BiFunction<MemoryGrant, FindRecordsRequest, CompletableFuture<FindRecordsResponse>> call =
                (grant, asked) -> answer(StreamServiceGrpc.newFutureStub(Forwarder.within(grant, to))
                        .findRecords(asked));
        Supplier<CompletableFuture<FindRecordsResponse>> now = () -> context.withMemory(
                bytesMax,
                grant -> call.apply(grant, request.toBuilder().clearWait().build())
                        .thenApply(page -> {
                            StreamReads.keep(grant, page);
                            return page;
                        }));
        return GrpcFutures.listenable(now.get()
                .thenCompose(first -> first.getRecordsCount() > 0 || !request.hasWait()
                        ? CompletableFuture.completedFuture(first)
                        : call.apply(MemoryGrant.upTo(1), request)
                                .exceptionallyCompose(failure -> AcquireTerms.neededBytes(failure) > 0
                                        ? now.get()
                                        : CompletableFuture.failedFuture(failure))));
    }
}
