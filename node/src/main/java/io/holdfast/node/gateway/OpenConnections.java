package io.holdfast.node.gateway;

import com.codahale.metrics.Counter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The open connections of a {@link CommandGateway}, and whether it drains them. Any thread. */
public final class OpenConnections<P extends CommandConnection.Protocol> {
    private final Set<P> open = ConcurrentHashMap.newKeySet();
    private final Counter count;
    private volatile boolean isDraining;

    /** For a gateway without {@link GatewayMetrics}. */
    public OpenConnections() {
        this(new Counter());
    }

    /** @param count follows the number of connections */
    public OpenConnections(Counter count) {
        this.count = count;
    }

    /** Keeps the protocol until its connection closes, and returns it. */
    public P add(CommandConnection connection, P protocol) {
        open.add(protocol);
        count.inc();
        connection.socket().closed().thenRun(() -> {
            open.remove(protocol);
            count.dec();
        });
        return protocol;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    public void forEach(Consumer<P> action) {
        open.forEach(action);
    }

    /** A connection that {@code sendAway} misses, because it comes later, finds that {@link #isDraining} is true. */
    public void drain(Consumer<P> sendAway) {
        isDraining = true;
        open.forEach(sendAway);
    }

    public boolean isDraining() {
        return isDraining;
    }
}
