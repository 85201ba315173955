package io.holdfast.node.gateway;

import com.google.common.net.InetAddresses;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.Outlet;
import io.holdfast.node.server.SocketOutlet;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** What the node knows of a client's connection in any protocol: where it comes from, and for which users it counts. Any thread. */
public final class ClientSocket {
    private final Channel channel;
    private final SocketOutlet outlet;
    private final UserConnections.Connection counted;
    private final RequestMemory memory;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile String address = "";
    /** On the event loop. */
    private RequestMemory.@Nullable Request held;

    public ClientSocket(Channel channel, UserConnections users, RequestMemory memory) {
        this.channel = channel;
        this.outlet = new SocketOutlet(channel);
        channel.pipeline().addFirst(outlet);
        this.counted = users.opened();
        this.memory = memory;
        channel.closeFuture().addListener(done -> {
            counted.closed();
            closed.complete(null);
        });
    }

    public Channel channel() {
        return channel;
    }

    public Outlet outlet() {
        return outlet;
    }

    /** The address of the client, without its port. */
    public String address() {
        if (address.isEmpty() && channel.remoteAddress() instanceof InetSocketAddress from) {
            address = InetAddresses.toUriString(from.getAddress());
        }
        return address;
    }

    /** Null if the connection is not encrypted. */
    public @Nullable SSLSession tls() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }

    /** Completes when the connection has closed. */
    public CompletableFuture<Void> closed() {
        return closed;
    }

    /** The context of a request that begins now. The operations apply the limits of its user. */
    public RequestContext context(Caller caller) {
        return context(caller, false);
    }

    RequestContext context(Caller caller, boolean isCounted) {
        long deadline = System.nanoTime() + RequestContext.DEADLINE_DEFAULT.toNanos();
        return new RequestContext(caller, address(), deadline, false, isCounted, closed);
    }

    /** @throws Refusal QUOTA_EXCEEDED if the user has too many connections */
    void usedBy(Principal user) {
        counted.usedBy(user);
    }

    /** Whose credentials arrived last. */
    Principal lastUser() {
        return counted.lastUser();
    }

    /**
     * Takes memory for a part of the request that arrives, in a protocol that can refuse a request before its end. On the event loop.
     *
     * @throws Refusal OVERLOADED if other requests use the memory
     */
    public void takeMemory(int bytes) {
        requestMemory().accept(bytes);
    }

    /** Returns {@link #takeMemory} for other threads. It has no effect once the current request has ended. On the event loop. */
    public IntConsumer requestMemory() {
        if (held == null) {
            held = memory.request(lastUser());
        }
        return held::take;
    }

    /** Gives back all that {@link #takeMemory} took. On the event loop. */
    public void releaseMemory() {
        if (held != null) {
            held.end();
            held = null;
        }
    }
}
