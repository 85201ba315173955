package io.holdfast.node.security;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.OpenCall;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Stands between an operation and the client of its stream. Checks each message of the client, and remembers what was permitted, to
 * check it again later. When a check fails, the client gets the refusal, and the operation learns that the stream is cancelled. The
 * operation may call it from one thread at a time; checks come on others.
 */
final class GuardedStream<Q, R> implements ResponseStream<R>, OpenCall {
    private final ResponseStream<R> client;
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
            ResponseStream<R> client,
            Consumer<GuardedStream<Q, R>> onEnd) {
        this.client = client;
        this.context = context;
        this.call = call;
        this.access = access;
        this.writes = writes;
        this.rule = rule;
        this.onEnd = onEnd;
        client.onCancel(() -> {
            markEnded();
            onCancel.run();
        });
    }

    /** The messages of the client, on their way to the operation. */
    RequestStream<Q> checked(RequestStream<Q> operation) {
        return new RequestStream<>() {
            @Override
            public void receive(Q request) {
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
                    if (context.client().callsApi()) {
                        context.client().countPublished(MessageCounts.published(request));
                    }
                    operation.receive(request);
                }
            }

            @Override
            public void halfClose() {
                if (!hasEnded()) {
                    operation.halfClose();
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
            client.fail(started && writes ? refusal.withUnknownOutcome() : refusal);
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

    private void markEnded() {
        synchronized (this) {
            ended = true;
        }
        onEnd.accept(this);
    }

    @Override
    public synchronized void send(R response) {
        if (!ended) {
            if (context.client().callsApi()) {
                context.client().countDelivered(MessageCounts.delivered(response));
            }
            client.send(response);
        }
    }

    @Override
    public void fail(Refusal refusal) {
        synchronized (this) {
            if (!ended) {
                client.fail(refusal);
            }
        }
        markEnded();
    }

    @Override
    public void end() {
        synchronized (this) {
            if (!ended) {
                client.end();
            }
        }
        markEnded();
    }

    @Override
    public boolean isCancelled() {
        return hasEnded() || client.isCancelled();
    }

    @Override
    public void onCancel(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public boolean hasRoom() {
        return !hasEnded() && client.hasRoom();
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

    @Override
    public void requestManually() {
        client.requestManually();
    }

    @Override
    public void onReady(Runnable handler) {
        client.onReady(handler);
    }

    @Override
    public void receiveOnEventLoopWhile(BooleanSupplier condition) {
        client.receiveOnEventLoopWhile(condition);
    }

    @Override
    public void bufferUpTo(int bytes) {
        client.bufferUpTo(bytes);
    }
}
