package io.holdfast.http;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP call with a limit for its time, from the lookup of the name to the last byte, and one for the size of the response's body. The
 * timeout of Java's client ends with the headers. A call that exceeds a limit loses its connection. Any thread.
 */
public final class BoundedCall {
    public static final String CLOSED = "the connection closed without a response";

    private static final int IDLE_SECONDS = 30;

    private final CompletableFuture<Integer> status = new CompletableFuture<>();
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final Duration limit;
    private final int bytesMax;

    public record Response(int status, byte[] body) {}

    /** Starts the call. */
    public BoundedCall(HttpClient client, HttpRequest request, Duration limit, int bytesMax) {
        this.limit = limit;
        this.bytesMax = bytesMax;
        CompletableFuture<HttpResponse<byte[]>> sent = client.sendAsync(request, head -> {
            status.complete(head.statusCode());
            return BodySubscribers.limiting(BodySubscribers.ofByteArray(), bytesMax);
        });
        sent.whenComplete((response, failure) -> {
            if (failure == null) {
                body.complete(response.body());
            } else {
                body.completeExceptionally(failure);
            }
        });
        body.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, failure) -> {
            if (failure != null) {
                sent.cancel(true);
            }
        });
    }

    /**
     * For a client of HTTP/1.1 that follows no redirect. It has one thread, because with more, Java can miss the end of a TLS handshake.
     * That thread also looks up names, so give each server a client of its own.
     *
     * @param tls null to trust the authorities of Java
     */
    public static HttpClient.Builder client(@Nullable SSLContext tls) {
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .executor(new ThreadPoolExecutor(
                        0,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name("http-client").daemon().factory()));
        return tls == null ? client : client.sslContext(tls);
    }

    /** Completes when the headers have arrived, and never fails. */
    public CompletableFuture<Integer> status() {
        return status;
    }

    /** Completes within the limit. Let it fail to end the call earlier. */
    public CompletableFuture<byte[]> body() {
        return body;
    }

    /** @throws IOException as {@link #explain} makes it */
    public Response await() throws IOException {
        try {
            byte[] bytes = body.get();
            return new Response(status.join(), bytes);
        } catch (ExecutionException e) {
            throw explain(e);
        } catch (InterruptedException e) {
            body.cancel(false);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** An {@link SSLException}, an {@link HttpTimeoutException}, or another failure whose message has no text of the server. */
    public IOException explain(Throwable failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            String text = String.valueOf(cause.getMessage());
            IOException known = switch (cause) {
                case SSLException tls -> tls;
                case TimeoutException _ ->
                    new HttpTimeoutException("no complete response within " + limit.toMillis() + " ms");
                case ConnectException _ ->
                    new IOException(
                            Throwables.getRootCause(cause) instanceof UnresolvedAddressException
                                    ? "cannot resolve the name"
                                    : "cannot connect");
                case ProtocolException _ ->
                    new IOException(
                            text.startsWith("Header size too big") || text.startsWith("Too many interim")
                                    ? "the headers of the response are too large"
                                    : "the response is not valid HTTP");
                case IOException _
                when text.startsWith("body exceeds capacity") ->
                    new IOException("the response has more than " + bytesMax + " bytes");
                case IOException proxy when text.startsWith("Tunnel failed") -> proxy;
                default -> null;
            };
            if (known != null) {
                return known;
            }
        }
        return new IOException(status.isDone() ? "the connection closed inside the response" : CLOSED, failure);
    }
}
