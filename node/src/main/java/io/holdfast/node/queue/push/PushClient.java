package io.holdfast.node.queue.push;

import com.google.common.net.HostAndPort;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.HostLookups;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP push requests, and keeps connections for the next ones. It follows no redirect and uses no proxy. The connections close with
 * the event loop. Push thread only.
 */
final class PushClient {
    private static final int IDLE_MAX = 256;
    private static final long IDLE_MS_MAX = 30_000;
    private static final int CONNECT_MS_MAX = 5_000;

    private final EventLoop loop;
    private final SslContextBuilder trust;
    private final Executor blocking;
    /** The most recently used is first. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    private @Nullable CompletableFuture<SslContext> tls;

    private record Idle(Origin origin, PushConnection connection, Future<?> expiry) {}

    PushClient(EventLoop loop, SslContextBuilder trust, Executor blocking) {
        this.loop = loop;
        this.trust = trust;
        this.blocking = blocking;
    }

    /** The future completes on the push thread, and never fails. Complete it to end the request early. */
    CompletableFuture<PushResult> post(PushRequest request, long timeoutMs) {
        Call call = new Call(request);
        Future<?> timeout = loop.schedule(
                () -> call.end(PushResult.none("no response within " + timeoutMs + " ms")),
                timeoutMs,
                TimeUnit.MILLISECONDS);
        call.result.thenAccept(answer -> {
            timeout.cancel(false);
            call.end(answer);
        });
        PushConnection kept = takeIdle(call.origin);
        if (kept == null) {
            call.open();
        } else {
            call.send(kept, true);
        }
        return call.result;
    }

    private @Nullable PushConnection takeIdle(Origin origin) {
        for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
            Idle one = all.next();
            if (one.origin.equals(origin) && one.connection.isOpen()) {
                all.remove();
                one.expiry.cancel(false);
                return one.connection;
            }
        }
        return null;
    }

    private void keep(Origin origin, PushConnection connection) {
        if (idle.size() == IDLE_MAX) {
            closeOldest();
        }
        idle.addFirst(
                new Idle(origin, connection, loop.schedule(this::closeOldest, IDLE_MS_MAX, TimeUnit.MILLISECONDS)));
    }

    private void closeOldest() {
        Idle oldest = idle.removeLast();
        oldest.expiry.cancel(false);
        oldest.connection.close(PushResult.CLOSED);
    }

    /** Made on another thread, because Java reads its authorities from a file. */
    private CompletableFuture<SslContext> tls() {
        if (tls == null || tls.isCompletedExceptionally()) {
            tls = CompletableFuture.supplyAsync(this::newTls, blocking);
        }
        return tls;
    }

    private SslContext newTls() {
        try {
            return trust.endpointIdentificationAlgorithm("HTTPS").build();
        } catch (SSLException e) {
            throw new CompletionException(e);
        }
    }

    private final class Call {
        private final PushRequest request;
        private final Origin origin;
        private final CompletableFuture<PushResult> result = new CompletableFuture<>();
        private @Nullable SslContext encryption;
        private @Nullable PushConnection connection;

        Call(PushRequest request) {
            this.request = request;
            origin = request.origin();
        }

        void open() {
            if (!origin.hasTls()) {
                resolve();
                return;
            }
            tls().whenCompleteAsync(
                            (made, failure) -> {
                                if (failure == null) {
                                    encryption = made;
                                    resolve();
                                } else {
                                    failTls(FutureFailures.of(failure));
                                }
                            },
                            loop);
        }

        private void failTls(Throwable cause) {
            result.complete(PushResult.none("cannot start TLS: " + cause.getMessage()));
        }

        private void resolve() {
            // Unlike other stages, anyOf lets go of the request when it has ended, however long the lookup takes.
            CompletableFuture<List<InetAddress>> found =
                    HostLookups.ENDPOINTS.addresses(origin.address().getHost());
            CompletableFuture.anyOf(found, result)
                    .thenRunAsync(() -> connect(found.getNow(List.of()).iterator(), "cannot resolve the name"), loop);
        }

        /** @param problem the answer if no address is left */
        private void connect(Iterator<InetAddress> addresses, String problem) {
            if (result.isDone() || !addresses.hasNext()) {
                result.complete(PushResult.none(problem));
                return;
            }
            ChannelFuture attempt = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(addresses.next(), origin.address().getPort());
            result.thenRun(() -> attempt.cancel(false));
            attempt.addListener(done -> {
                if (done.isSuccess()) {
                    connected(attempt.channel());
                } else {
                    connect(addresses, "cannot connect");
                }
            });
        }

        private void connected(Channel channel) {
            try {
                if (encryption != null) {
                    HostAndPort peer = origin.address();
                    channel.pipeline().addLast(encryption.newHandler(channel.alloc(), peer.getHost(), peer.getPort()));
                }
            } catch (IllegalArgumentException e) {
                failTls(e);
            }
            if (result.isDone()) {
                channel.close();
            } else {
                send(new PushConnection(channel), false);
            }
        }

        void send(PushConnection over, boolean wasIdle) {
            connection = over;
            over.send(request).thenAccept(answer -> {
                connection = null;
                if (over.isOpen()) {
                    keep(origin, over);
                }
                if (wasIdle && answer.equals(PushResult.CLOSED)) { // a server may close an idle connection at any time
                    open();
                } else {
                    result.complete(answer);
                }
            });
        }

        void end(PushResult why) {
            if (connection != null) {
                connection.close(why);
            }
            result.complete(why);
        }
    }
}
