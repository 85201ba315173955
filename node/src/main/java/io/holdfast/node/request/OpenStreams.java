package io.holdfast.node.request;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The open streams of one service. It passes the time and the stop of the node on to them. Any thread.
 *
 * @param <C> the call of one stream
 */
public final class OpenStreams<C> implements AutoCloseable {
    private final Set<C> calls = ConcurrentHashMap.newKeySet();
    private final Consumer<C> drain;
    private final RepeatedTask ticks;
    private volatile boolean isDraining;

    /** @param drain ends a call, and can get the same one twice */
    public OpenStreams(NodeContext node, long tickMs, Consumer<C> tick, Consumer<C> drain) {
        this.drain = drain;
        this.ticks =
                new RepeatedTask(() -> calls.forEach(tick), () -> !isEmpty(), tickMs, node.executor(), node.timer());
    }

    public void add(C call) {
        calls.add(call);
        if (isDraining) {
            drain.accept(call);
        }
    }

    public void remove(C call) {
        calls.remove(call);
    }

    public boolean isEmpty() {
        return calls.isEmpty();
    }

    public void forEach(Consumer<C> action) {
        calls.forEach(action);
    }

    /** Ends all calls, also those that are added later. */
    public void drain() {
        isDraining = true;
        calls.forEach(drain);
    }

    @Override
    public void close() {
        ticks.close();
    }
}
