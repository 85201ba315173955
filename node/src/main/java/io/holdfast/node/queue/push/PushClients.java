package io.holdfast.node.queue.push;

import io.holdfast.consensus.HostLookups;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.config.CharCodingConfig;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParserFactory;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.impl.io.MonitoringResponseOutOfOrderStrategy;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/**
 * Sets up the HTTP client for pushes. It follows no redirect, and uses no proxy, cookie or login. Java's own client would not do: it hides
 * the status 102, sends only ASCII in headers, and tries only one address of a name.
 */
final class PushClients {
    private static final int CONNECT_MS_MAX = 5_000;
    private static final int HEADER_BYTES_MAX = 16 << 10;
    private static final int HEADERS_MAX = 100;
    private static final TimeValue IDLE_MAX = TimeValue.ofSeconds(30);
    /** Each look for an early response takes a millisecond. */
    private static final int BYTES_BETWEEN_LOOKS = 256 << 10;

    private PushClients() {}

    static CloseableHttpClient create(SSLContext tls, HttpRequestExecutor exchanges) {
        Http1Config limits = Http1Config.custom()
                .setMaxLineLength(HEADER_BYTES_MAX)
                .setMaxHeaderCount(HEADERS_MAX)
                .build();
        ManagedHttpClientConnectionFactory connections = ManagedHttpClientConnectionFactory.builder()
                .http1Config(limits)
                .responseParserFactory(new DefaultHttpResponseParserFactory(limits))
                .responseOutOfOrderStrategy(new MonitoringResponseOutOfOrderStrategy(BYTES_BETWEEN_LOOKS))
                .charCodingConfig(CharCodingConfig.custom()
                        .setCharset(StandardCharsets.UTF_8)
                        .setMalformedInputAction(CodingErrorAction.REPLACE)
                        .build())
                .build();
        ConnectionConfig times = ConnectionConfig.custom()
                .setConnectTimeout(Timeout.ofMilliseconds(CONNECT_MS_MAX))
                .setSocketTimeout(Timeout.DISABLED)
                .setValidateAfterInactivity(TimeValue.ofMilliseconds(200))
                .build();
        return HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setConnectionFactory(connections)
                        .setDefaultConnectionConfig(times)
                        .setTlsSocketStrategy(new DefaultClientTlsStrategy(tls))
                        .setDnsResolver(new Lookups())
                        .setMaxConnTotal(PushBudget.REQUESTS_MAX)
                        .setMaxConnPerRoute(PushBudget.REQUESTS_MAX)
                        .build())
                .setRequestExecutor(exchanges)
                .setRoutePlanner(new DefaultRoutePlanner(null))
                .setDefaultRequestConfig(
                        RequestConfig.custom().setAuthenticationEnabled(false).build())
                .evictIdleConnections(IDLE_MAX)
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableCookieManagement()
                .disableContentCompression()
                .disableConnectionState()
                .build();
    }

    /** A lookup on a virtual thread would keep its carrier. */
    private static final class Lookups extends SystemDefaultDnsResolver {
        @Override
        public InetAddress[] resolve(String host) throws UnknownHostException {
            try {
                List<InetAddress> found = HostLookups.ENDPOINTS.addresses(host).get();
                if (!found.isEmpty()) {
                    return found.toArray(InetAddress[]::new);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
            throw new UnknownHostException(host);
        }
    }
}
