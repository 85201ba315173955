package io.holdfast.node.server;

import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.request.ConnectionMemory.Account;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.AttributeKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Counts the connections that a port accepts. A few beyond the limits stay open for a moment, so that health checks pass and clients get the
 * refusal of their protocol. The newest replaces the oldest of them.
 */
public final class BoundedServerChannel extends NioServerSocketChannel {
    private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf("holdfast.account");
    private static final int SURPLUS_MAX = 128;
    private static final int SURPLUS_SECONDS = 5;

    private final ConnectionMemory.Port port;
    private final Consumer<Channel> onAccepted;
    /** Guarded by itself. */
    private final Set<Channel> surplus = new LinkedHashSet<>();

    /** @param onAccepted gets each connection before it has handlers */
    public BoundedServerChannel(ConnectionMemory.Port port, Consumer<Channel> onAccepted) {
        this.port = port;
        this.onAccepted = onAccepted;
    }

    /** A connection that no port has accepted has no limits. */
    public static Account accountOf(Channel connection) {
        Account account = connection.attr(ACCOUNT).get();
        return account == null
                ? ConnectionMemory.unlimited().port(0, 1, 0, false).accept()
                : account;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
        int before = accepted.size();
        int result = super.doReadMessages(accepted);
        accepted.subList(before, accepted.size()).forEach(connection -> count((Channel) connection));
        return result;
    }

    private void count(Channel connection) {
        Account account = port.accept();
        connection.attr(ACCOUNT).set(account);
        connection.closeFuture().addListener(closed -> account.close());
        account.onRefused(() -> closeSoon(connection));
        if (account.isSurplus()) {
            eventLoop().execute(() -> closeSoon(connection)); // by then it has an event loop, which closing needs
        }
        onAccepted.accept(connection);
    }

    private void closeSoon(Channel connection) {
        Channel oldest = null;
        synchronized (surplus) {
            if (surplus.add(connection) && surplus.size() > SURPLUS_MAX) {
                oldest = surplus.iterator().next();
                surplus.remove(oldest);
            }
        }
        if (oldest != null) {
            closeAtOnce(oldest);
        }
        Future<?> timeout = eventLoop().schedule(() -> closeAtOnce(connection), SURPLUS_SECONDS, TimeUnit.SECONDS);
        connection.closeFuture().addListener(closed -> {
            timeout.cancel(false);
            synchronized (surplus) {
                surplus.remove(connection);
            }
        });
    }

    /** Without its handlers: that of gRPC would wait for open calls. */
    static void closeAtOnce(Channel connection) {
        connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
    }
}
