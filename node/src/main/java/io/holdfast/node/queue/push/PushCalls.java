package io.holdfast.node.queue.push;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpConnection;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.Http1StreamListener;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.io.HttpResponseInformationCallback;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/** Sends each push request on a virtual thread, whose interrupt closes its connection. It keeps only the status of a response. Any thread. */
final class PushCalls implements AutoCloseable {
    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    /** Including interim responses. */
    private static final int HEADS_MAX = 100;
    /** After the status, the body is read only so that the connection can be used again. */
    private static final long BODY_MS = 1000;

    private static final PushResult LARGE_HEADERS = PushResult.none("the headers of the response are too large");

    private final Executor loop;
    private final Supplier<SSLContext> tls;
    private @Nullable CloseableHttpClient client;

    /** @param tls is called for the first request, because Java reads its authorities from a file */
    PushCalls(Executor loop, Supplier<SSLContext> tls) {
        this.loop = loop;
        this.tls = tls;
    }

    /** The future completes on the loop, and never fails. Complete it to end the request early. */
    CompletableFuture<PushResult> post(PushRequest push, long timeoutMs) {
        Call call = new Call(push.toHttp());
        Thread thread = Thread.ofVirtual().name("push-request").start(call::run);
        CompletableFuture<PushResult> result = new CompletableFuture<>();
        call.answer
                .completeOnTimeout(
                        PushResult.none("no response within " + timeoutMs + " ms"), timeoutMs, TimeUnit.MILLISECONDS)
                .thenAcceptAsync(
                        answer -> result.complete(call.status == 0 ? answer : PushResult.of(call.status)), loop);
        result.thenRun(thread::interrupt);
        return result;
    }

    private synchronized CloseableHttpClient client() {
        if (client == null) {
            client = PushClients.create(tls.get(), new Exchanges());
        }
        return client;
    }

    private final class Call extends HttpClientContext implements Http1StreamListener {
        private final HttpPost request;
        /** Completes when the connection is free again, or at a time limit. A status overrides it. */
        private final CompletableFuture<PushResult> answer = new CompletableFuture<>();

        private volatile int status;
        private boolean wasIdle;
        private int heads;

        Call(HttpPost request) {
            this.request = request;
        }

        void run() {
            PushResult first = send();
            // A server may close an idle connection at any time.
            boolean isRepeated = wasIdle
                    && status == 0
                    && first.equals(PushResult.CLOSED)
                    && !Thread.currentThread().isInterrupted();
            answer.complete(isRepeated ? send() : first);
        }

        private PushResult send() {
            try {
                return client().execute(request, this, this::read);
            } catch (IOException | RuntimeException e) {
                return describe(e);
            }
        }

        private PushResult read(ClassicHttpResponse response) throws IOException {
            status = response.getCode();
            answer.completeOnTimeout(PushResult.of(status), BODY_MS, TimeUnit.MILLISECONDS);
            if (response.getEntity() != null
                    && response.getEntity().getContent().readNBytes(RESPONSE_BYTES_MAX + 1).length
                            > RESPONSE_BYTES_MAX) {
                request.cancel();
            }
            return PushResult.of(status);
        }

        /** No HTTP follows 101, and 102 already accepts the record. */
        @Override
        public void onResponseHead(HttpConnection connection, HttpResponse head) {
            int code = head.getCode();
            if (code == HttpStatus.SC_SWITCHING_PROTOCOLS || code == HttpStatus.SC_PROCESSING) {
                status = code;
                request.cancel();
            } else if (++heads > HEADS_MAX) {
                answer.complete(LARGE_HEADERS);
            }
        }

        @Override
        public void onRequestHead(HttpConnection connection, HttpRequest head) {
            wasIdle = connection.getEndpointDetails().getResponseCount() > 0;
        }

        @Override
        public void onExchangeComplete(HttpConnection connection, boolean isKept) {}
    }

    /** Lets each call listen to its connection. */
    private static final class Exchanges extends HttpRequestExecutor {
        @Override
        public ClassicHttpResponse execute(
                ClassicHttpRequest request,
                HttpClientConnection connection,
                @Nullable HttpResponseInformationCallback interim,
                HttpContext context)
                throws IOException, HttpException {
            return new HttpRequestExecutor(Http1Config.DEFAULT, null, (Call) context)
                    .execute(request, connection, interim, context);
        }
    }

    private static PushResult describe(Throwable failure) {
        for (Throwable cause : Throwables.getCausalChain(failure).reversed()) {
            String text = switch (cause) {
                case CertificateException _, SSLPeerUnverifiedException _ ->
                    "the certificate is not trusted, has expired, or is for another host";
                case SSLException _ -> "TLS failed";
                case UnknownHostException _ -> "cannot resolve the name";
                case ConnectException _, ConnectTimeoutException _, NoRouteToHostException _ -> "cannot connect";
                case MessageConstraintException _ -> LARGE_HEADERS.text();
                case HttpException _ -> "the response is not valid HTTP";
                default -> null;
            };
            if (text != null) {
                return PushResult.none(text);
            }
        }
        return PushResult.CLOSED;
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close(CloseMode.IMMEDIATE);
        }
    }
}
