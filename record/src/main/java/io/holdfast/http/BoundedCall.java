package io.holdfast.http;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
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
    private static final int IDLE_SECONDS = 30;

    private BoundedCall() {}

    public record Response(int status, byte[] body) {}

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

    /** @throws IOException an {@link SSLException}, an {@link HttpTimeoutException}, or another whose message has no text of the server */
    public static Response send(HttpClient client, HttpRequest request, Duration limit, int bytesMax)
            throws IOException {
        CompletableFuture<HttpResponse<byte[]>> sent =
                client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), bytesMax));
        try {
            HttpResponse<byte[]> response = sent.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return new Response(response.statusCode(), response.body());
        } catch (ExecutionException | TimeoutException e) {
            throw explain(e, limit, bytesMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            sent.cancel(true);
        }
    }

    private static IOException explain(Throwable failure, Duration limit, int bytesMax) {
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
                case ProtocolException _ -> new IOException("the response is not valid HTTP");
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
        return new IOException("the connection closed without a complete response", failure);
    }
}
