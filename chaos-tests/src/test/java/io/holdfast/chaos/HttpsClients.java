package io.holdfast.chaos;

import com.google.common.base.Throwables;
import io.holdfast.consensus.ThreadPools;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;

/**
 * Keeps the TLS handshakes of Java's HTTP client on one thread. If its reader and its writer both ask for the last task of a handshake,
 * {@code SSLFlowDelegate.trySetALPN} can miss the end. The client then neither sends nor reads, and reports "HTTP connect timed out".
 */
public final class HttpsClients {
    private HttpsClients() {}

    /** For WebSocket, and for {@link #send}. */
    public static HttpClient.Builder builder(SSLContext tls) {
        return HttpClient.newBuilder()
                .sslContext(tls)
                .executor(ThreadPools.upTo(1, ThreadPools.daemons("https-client")));
    }

    /** With {@link HttpClient#send}, the calling thread can take part in the handshake. */
    public static <T> HttpResponse<T> send(HttpClient client, HttpRequest request, HttpResponse.BodyHandler<T> body)
            throws IOException, InterruptedException {
        try {
            return client.sendAsync(request, body).get();
        } catch (ExecutionException e) {
            Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
            throw new IOException(e);
        }
    }
}
