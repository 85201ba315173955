package io.holdfast.client;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishBatchesResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A producer's stream to one node. Guarded by the producer's lock, except for gRPC's callbacks, which take it.
 */
final class PublishConnection {
    private final BatchSender sender;
    private final Connections connections;
    private final String address;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final Map<Long, PendingBatch> waiting = new HashMap<>();
    private final StreamObserver<PublishBatchesRequest> out;
    private final NextMessage next = new NextMessage(System.nanoTime());
    private boolean isTimerSet;
    private long nextId;
    private long heardNanos = System.nanoTime();

    PublishConnection(BatchSender sender, Connections connections, String address) {
        this.sender = sender;
        this.connections = connections;
        this.address = address;
        connections.retryNow(address);
        StreamObserver<PublishBatchesResponse> in = new StreamObserver<>() {
            @Override
            public void onNext(PublishBatchesResponse response) {
                sender.answered(PublishConnection.this, response);
            }

            @Override
            public void onError(Throwable t) {
                sender.broken(PublishConnection.this, GrpcErrors.of(t));
            }

            @Override
            public void onCompleted() {
                onError(io.grpc.Status.UNAVAILABLE
                        .withDescription("the node closed the stream")
                        .asRuntimeException());
            }
        };
        StreamObserver<PublishBatchesRequest>[] opened = newArray();
        // The connection's thread handles answers, and then sends the next batches.
        context.run(() -> opened[0] = LogServiceGrpc.newStub(connections.to(address))
                .withExecutor(sender::withoutTheLock)
                .publishBatches(in));
        out = opened[0];
    }

    @SuppressWarnings("unchecked")
    private static StreamObserver<PublishBatchesRequest>[] newArray() {
        return (StreamObserver<PublishBatchesRequest>[]) new StreamObserver<?>[1];
    }

    String address() {
        return address;
    }

    /** Adds a batch to the next message. The caller then calls {@link #sendWhenDue} or {@link #send}. */
    void add(PendingBatch batch, ProducerIdentity producer) {
        long id = nextId++;
        waiting.put(id, batch);
        batch.sent(this);
        next.add(batch.request(id, producer));
        if (next.isFull()) {
            send();
        }
    }

    /** Sends the next message at once if the node has answered all earlier ones, and otherwise within some milliseconds. */
    void sendWhenDue() {
        if (next.count() == 0) {
            return;
        }
        long nanos = waiting.size() == next.count() ? 0 : next.waitNanos(System.nanoTime());
        if (nanos <= 0) {
            send();
        } else if (!isTimerSet) {
            isTimerSet = true;
            sender.later(nanos, () -> {
                isTimerSet = false;
                sendWhenDue();
            });
        }
    }

    /** Sends the next message, unless it is empty. */
    void send() {
        if (next.count() > 0) {
            out.onNext(next.take(System.nanoTime()));
        }
    }

    /** False if the connection was never established, so that nothing can have been sent. */
    boolean mayHaveSent() {
        return connections.inVainNanos(address) == 0;
    }

    /** Removes and returns the batch that an answer belongs to; null if its answer is no longer awaited. */
    @org.jspecify.annotations.Nullable
    PendingBatch take(long id) {
        heardNanos = System.nanoTime();
        PendingBatch batch = waiting.remove(id);
        if (batch != null) {
            next.answered(heardNanos - batch.sentNanos());
        }
        return batch;
    }

    /** Time of the last answer for any batch. */
    long heardNanos() {
        return heardNanos;
    }

    /** Ignores later answers for this batch. If it has not left yet, it never does, because its bytes may change from now on. */
    void abandon(PendingBatch batch) {
        for (Map.Entry<Long, PendingBatch> one : waiting.entrySet()) {
            if (one.getValue() == batch) {
                next.remove(one.getKey());
                waiting.remove(one.getKey());
                return;
            }
        }
    }

    List<PendingBatch> takeAll() {
        List<PendingBatch> all = List.copyOf(waiting.values());
        waiting.keySet().forEach(next::remove);
        waiting.clear();
        return all;
    }

    /** Ends the stream. No batch learns of it. */
    void cancel() {
        takeAll();
        context.cancel(null);
    }
}
