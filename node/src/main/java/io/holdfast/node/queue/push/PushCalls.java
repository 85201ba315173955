package io.holdfast.node.queue.push;

import com.google.common.base.Throwables;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.net.HostAndPort;
import io.holdfast.http.BoundedCall;
import io.holdfast.node.config.PushHosts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP push requests, and keeps only the status of each response. It follows no redirect and uses no proxy. Each server has a client
 * of its own, so that a slow name delays no other server. Any thread.
 */
final class PushCalls implements AutoCloseable {
    private static final int SERVERS_MAX = 256;
    private static final int CONNECT_MS_MAX = 10_000;
    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    /** After the status, the body is read only so that the connection can be used again. */
    private static final long BODY_MS = 1000;

    private final Executor loop;
    private final Executor blocking;
    private final LoadingCache<HostAndPort, Server> servers;

    /** @param mayHaveIdle whether the last call has left a connection for the next one */
    private record Server(HttpClient client, AtomicBoolean mayHaveIdle) {}

    /** @param tls null to trust the authorities of Java */
    PushCalls(Executor loop, @Nullable SSLContext tls, Executor blocking) {
        this.loop = loop;
        this.blocking = blocking;
        servers = CacheBuilder.newBuilder()
                .maximumSize(SERVERS_MAX)
                .expireAfterAccess(Duration.ofMinutes(1))
                .<HostAndPort, Server>removalListener(removed -> shutDown(removed.getValue()))
                .build(CacheLoader.from(() -> new Server(
                        BoundedCall.client(tls)
                                .proxy(HttpClient.Builder.NO_PROXY)
                                .connectTimeout(Duration.ofMillis(CONNECT_MS_MAX))
                                .build(),
                        new AtomicBoolean())));
    }

    /** Its open calls continue. */
    private static void shutDown(@Nullable Server server) {
        if (server != null) {
            server.client.shutdown();
        }
    }

    /** The future completes on the loop, and never fails. Complete it to end the request early. */
    CompletableFuture<PushResult> post(PushRequest push, long timeoutMs) {
        Post post = new Post(push.toHttp(), timeoutMs, System.nanoTime(), new CompletableFuture<>());
        // A new client reads Java's authorities from a file.
        CompletableFuture.supplyAsync(() -> servers.getUnchecked(PushHosts.target(post.request.uri())), blocking)
                .thenCompose(server -> post.send(server, server.mayHaveIdle.get()))
                .exceptionally(failure -> PushResult.none("cannot send: "
                        + Throwables.getRootCause(failure).getClass().getSimpleName()))
                .thenAcceptAsync(post.result::complete, loop);
        return post.result;
    }

    private record Post(HttpRequest request, long timeoutMs, long beganNanos, CompletableFuture<PushResult> result) {

        /** @param mayRepeat a server may close an idle connection at any time, and Java then repeats no POST */
        CompletableFuture<PushResult> send(Server server, boolean mayRepeat) {
            Duration left = Duration.ofMillis(timeoutMs).minusNanos(System.nanoTime() - beganNanos);
            BoundedCall call = new BoundedCall(server.client, request, left, RESPONSE_BYTES_MAX);
            result.thenRun(() -> call.body().cancel(false));
            call.status().thenRun(() -> call.body().orTimeout(BODY_MS, TimeUnit.MILLISECONDS));
            return call.body()
                    .handle((_, failure) -> {
                        server.mayHaveIdle.set(failure == null);
                        return call.status().isDone()
                                ? PushResult.of(call.status().join())
                                : describe(call.explain(failure));
                    })
                    .thenCompose(answer -> mayRepeat && answer.equals(PushResult.CLOSED) && !result.isDone()
                            ? send(server, false)
                            : CompletableFuture.completedFuture(answer));
        }

        private PushResult describe(IOException failure) {
            if (Throwables.getRootCause(failure).toString().endsWith("content length header with 204 response")) {
                return PushResult.of(204); // Java refuses this status if the headers announce a body
            }
            return PushResult.none(
                    switch (failure) {
                        case HttpTimeoutException _ -> "no response within " + timeoutMs + " ms";
                        case SSLException _ ->
                            Throwables.getCausalChain(failure).stream().anyMatch(CertificateException.class::isInstance)
                                    ? "the certificate is not trusted, has expired, or is for another host"
                                    : "TLS failed";
                        default -> String.valueOf(failure.getMessage());
                    });
        }
    }

    @Override
    public void close() {
        servers.asMap().values().forEach(server -> server.client.shutdownNow());
    }
}
