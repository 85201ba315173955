package io.holdfast.node.tier;

import io.holdfast.consensus.ThreadPools;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProxySelector;
import java.net.SocketTimeoutException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Ends each request that stalls or crawls, from the connection to the last byte of the answer. Each MiB that a request has sent or
 * received renews its time. Thread-safe.
 *
 * <p>The timers of the SDK end when a download begins, and they interrupt the caller, which closes any file that it uses next. This one
 * only closes the socket below TLS, which needs no lock that a blocked writer holds.
 */
final class TimedHttpClient implements SdkHttpClient {
    private static final int RENEWING_BYTES = 1 << 20;

    private final SdkHttpClient http;
    private final Bucket.Patience patience;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, ThreadPools.daemons("bucket-timer-%d"), new ThreadPoolExecutor.DiscardPolicy());

    TimedHttpClient(Bucket.Patience patience) {
        this.patience = patience;
        timer.setRemoveOnCancelPolicy(true);
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .connectionTimeout(patience.time().dividedBy(3))
                .socketTimeout(patience.time().multipliedBy(2));
        if (ProxyConfiguration.builder().build().host() == null) { // the SDK does not read https.proxyHost
            builder.httpRoutePlanner(new SystemDefaultRoutePlanner(ProxySelector.getDefault()));
        }
        http = builder.build();
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new Exchange(request);
    }

    private final class Exchange implements ExecutableHttpRequest {
        private final ExecutableHttpRequest request;
        private volatile @Nullable Future<?> deadline;
        private volatile boolean hasExpired;
        private long bytes;

        Exchange(HttpExecuteRequest plain) {
            HttpExecuteRequest.Builder counted = HttpExecuteRequest.builder()
                    .request(plain.httpRequest())
                    .metricCollector(plain.metricCollector().orElse(null));
            plain.contentStreamProvider()
                    .ifPresent(body -> counted.contentStreamProvider(() -> new Counted(body.newStream())));
            request = http.prepareRequest(counted.build());
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            renew();
            HttpExecuteResponse response;
            try {
                response = request.call();
            } catch (IOException | RuntimeException e) {
                end();
                if (!hasExpired) {
                    throw e;
                }
                if (patience.retriesTimeouts()) {
                    throw timeout();
                }
                throw NonRetryableException.create(timeout().getMessage());
            }
            AbortableInputStream body = response.responseBody().orElse(null);
            if (body == null) {
                end();
                return response;
            }
            InputStream timed = new Counted(body) {
                @Override
                public void close() throws IOException {
                    try {
                        super.close(); // reads the rest
                    } finally {
                        end();
                    }
                }
            };
            return HttpExecuteResponse.builder()
                    .response(response.httpResponse())
                    .responseBody(AbortableInputStream.create(timed, this))
                    .build();
        }

        private void renew() {
            end();
            bytes = 0;
            Runnable expire = () -> {
                hasExpired = true;
                request.abort();
            };
            deadline = timer.schedule(expire, patience.time().toNanos(), TimeUnit.NANOSECONDS);
        }

        private void end() {
            Future<?> running = deadline;
            if (running != null) {
                running.cancel(false);
            }
        }

        @Override
        public void abort() {
            end();
            request.abort();
        }

        private class Counted extends FilterInputStream {
            Counted(InputStream in) {
                super(in);
            }

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int at, int length) throws IOException {
                try {
                    int read = in.read(into, at, length);
                    bytes += Math.max(0, read);
                    if (bytes >= RENEWING_BYTES) {
                        renew();
                    }
                    return read;
                } catch (IOException e) {
                    throw hasExpired ? timeout() : e;
                }
            }
        }
    }

    private IOException timeout() {
        return new SocketTimeoutException("the store is too slow: a request has neither ended nor moved 1 MiB within "
                + patience.time().toSeconds() + " s");
    }

    @Override
    public String clientName() {
        return http.clientName();
    }

    @Override
    public void close() {
        http.close();
        timer.shutdownNow();
    }
}
