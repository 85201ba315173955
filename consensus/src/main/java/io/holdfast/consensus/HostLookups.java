package io.holdfast.consensus;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Resolves names on other threads, because that blocks. A slow name occupies only one of them. Give it to each {@code Bootstrap} that connects
 * to a name: Netty's own resolver blocks the event loop. Any thread.
 */
public final class HostLookups extends AddressResolverGroup<InetSocketAddress> {
    /** For the names of nodes. */
    public static final HostLookups NODES = new HostLookups("node-lookup", HostLookups::askSystem);

    /** For the names that users choose, which must not take the threads of {@link #NODES}. */
    public static final HostLookups ENDPOINTS = new HostLookups("endpoint-lookup", HostLookups::askSystem);

    private static final int THREADS_MAX = 256;

    private final Executor threads;
    private final Function<String, List<InetAddress>> system;
    private final Map<String, CompletableFuture<List<InetAddress>>> running = new HashMap<>();

    HostLookups(String threadName, Function<String, List<InetAddress>> system) {
        this.threads = ThreadPools.reusing(THREADS_MAX, ThreadPools.daemons(threadName));
        this.system = system;
    }

    private static List<InetAddress> askSystem(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Completes on any thread; with no address if the name is unknown. Callers share the future, so none may complete it. */
    public synchronized CompletableFuture<List<InetAddress>> addresses(String host) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return CompletableFuture.completedFuture(askSystem(host)); // only parses it
        }
        return running.computeIfAbsent(host, name -> CompletableFuture.supplyAsync(() -> lookUp(name), threads));
    }

    private List<InetAddress> lookUp(String host) {
        try {
            return system.apply(host);
        } finally {
            synchronized (this) {
                running.remove(host);
            }
        }
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new LoopResolver(loop).asAddressResolver();
    }

    private final class LoopResolver extends InetNameResolver {
        LoopResolver(EventExecutor loop) {
            super(loop);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) {
            answer(host, promise, all -> all.get(0));
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            answer(host, promise, all -> all);
        }

        /** On the loop, because a promise logs an error if it completes after its loop has stopped. */
        private <T> void answer(String host, Promise<T> promise, Function<List<InetAddress>, T> choice) {
            addresses(host)
                    .whenCompleteAsync(
                            (found, failure) -> {
                                if (failure != null || found.isEmpty()) {
                                    promise.tryFailure(new UnknownHostException(host).initCause(failure));
                                } else {
                                    promise.trySuccess(choice.apply(found));
                                }
                            },
                            ThreadPools.untilStopped(executor()));
        }
    }
}
