package io.holdfast.node.security;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Stands between an operation and the client of its stream. Checks each message of the client, and remembers what was permitted, to
 * check it again later. When a check fails, the client gets the refusal, and the operation learns that the stream is cancelled. The
 * operation may call it from one thread at a time; checks come on others.
 */
final class GuardedStream<Q, R> extends ForwardingResponses<R> implements OpenCall {
    private final RequestContext context;
    private final String call;
    private final AccessControl access;
    private final boolean writes;
    private final AccessTable.Rule<Q> rule;
    private final Consumer<GuardedStream<Q, R>> onEnd;
    private final Set<Need> permitted = ConcurrentHashMap.newKeySet();
    private volatile Runnable onCancel = () -> {};
    /** Guarded by this object. */
    private boolean ended;
    /** Whether the operation got a request. Guarded by this object. */
    private boolean started;

    /**
     * @param writes whether requests can change something
     * @param onEnd called at least once when the stream has ended
     */
    GuardedStream(
            RequestContext context,
            String call,
            AccessControl access,
            boolean writes,
            AccessTable.Rule<Q> rule,
            ServerCallStreamObserver<R> client,
            Consumer<GuardedStream<Q, R>> onEnd) {
        super(client);
        this.context = context;
        this.call = call;
        this.access = access;
        this.writes = writes;
        this.rule = rule;
        this.onEnd = onEnd;
        client.setOnCancelHandler(() -> {
            end();
            onCancel.run();
        });
    }

    /** The messages of the client, on their way to the operation. */
    StreamObserver<Q> checked(StreamObserver<Q> operation) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                try {
                    List<Need> needs = rule.needs(request);
                    if (!hasEnded() && !permitted.containsAll(needs)) {
                        access.check(context, call, needs);
                        permitted.addAll(needs);
                    }
                } catch (Refusal refusal) {
                    refuse(refusal);
                }
                if (start()) {
                    operation.onNext(request);
                }
            }

            @Override
            public void onError(Throwable failure) {
                operation.onError(failure);
            }

            @Override
            public void onCompleted() {
                if (!hasEnded()) {
                    operation.onCompleted();
                }
            }
        };
    }

    @Override
    public void checkAgain() {
        try {
            List<Need> needs = List.copyOf(permitted);
            access.check(context.auditedFor(needs), call, needs);
        } catch (Refusal refusal) {
            refuse(refusal);
        }
    }

    private void refuse(Refusal refusal) {
        synchronized (this) {
            if (ended) {
                return;
            }
            client.onError(Errors.status(started && writes ? refusal.withUnknownOutcome() : refusal));
            ended = true;
        }
        onEnd.accept(this);
        onCancel.run();
    }

    /** Returns false if the stream has ended. */
    private synchronized boolean start() {
        started = true;
        return !ended;
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    private void end() {
        synchronized (this) {
            ended = true;
        }
        onEnd.accept(this);
    }

    @Override
    public synchronized void onNext(R response) {
        if (!ended) {
            client.onNext(response);
        }
    }

    @Override
    public void onError(Throwable failure) {
        synchronized (this) {
            if (!ended) {
                client.onError(failure);
            }
        }
        end();
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            if (!ended) {
                client.onCompleted();
            }
        }
        end();
    }

    @Override
    public boolean isCancelled() {
        return hasEnded() || client.isCancelled();
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public boolean isReady() {
        return !hasEnded() && client.isReady();
    }

    @Override
    public synchronized void request(int count) {
        if (!ended) {
            client.request(count);
        }
    }
}
