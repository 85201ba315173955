package io.holdfast.node.gateway.http;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SiteCheckTest {
    private static final String HERE = "localhost:7402";
    private static final Set<String> PROXIES = Set.of("log.example.com", "plain.example.com:8080");

    private final SiteCheck local = new SiteCheck(SiteCheck.Names.LOCAL, Set.of("laptop"), Set.of());
    private final SiteCheck reachable = new SiteCheck(SiteCheck.Names.PRIVATE, PROXIES, PROXIES);
    private final SiteCheck secured = new SiteCheck(SiteCheck.Names.ALL, Set.of(), Set.of());

    private static RequestHead head(HttpMethod method, String host, String... headers) {
        DefaultHttpHeaders all = new DefaultHttpHeaders();
        all.set("Host", host);
        for (int i = 0; i < headers.length; i += 2) {
            all.set(headers[i], headers[i + 1]);
        }
        return RequestHead.of(method, "/v1/topics", all, EmbeddedGateways.socket());
    }

    @Test
    void shouldOpenWebSocketOnlyToOwnAndConfiguredPages() {
        RequestHead configured =
                head(HttpMethod.GET, HERE, "Origin", "http://plain.example.com:8080", "Sec-Fetch-Site", "cross-site");

        assertThatCode(() -> reachable.checkWebSocket(configured)).doesNotThrowAnyException();
        assertThatCode(() -> local.checkWebSocket(head(HttpMethod.GET, HERE, "Origin", "http://" + HERE)))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> secured.checkWebSocket(configured)).hasMessageContaining("listen.http-hosts");
        assertThatThrownBy(() -> local.checkWebSocket(head(HttpMethod.GET, "rebound.example.com")))
                .hasMessageContaining("listen.http-hosts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HERE,
                "LOCALHOST",
                "127.0.0.1:7402",
                "[::1]:7402",
                "app.localhost:7402",
                "laptop:7402",
                "10.1.2.3"
            })
    void shouldAcceptNamesOfThisMachine(String host) {
        assertThatCode(() -> local.check(head(HttpMethod.POST, host))).doesNotThrowAnyException();
        assertThatCode(() -> reachable.check(head(HttpMethod.POST, host))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node-1:7402",
                "holdfast",
                "log.prod.svc",
                "log-0.log-nodes.prod.svc.cluster.local:7402",
                "node-1.internal",
                "Log.Example.com"
            })
    void shouldAcceptPrivateAndConfiguredNames(String host) {
        assertThatCode(() -> reachable.check(head(HttpMethod.POST, host))).doesNotThrowAnyException();
        assertThatThrownBy(() -> local.check(head(HttpMethod.POST, host))).isInstanceOf(Refusal.class);
    }

    /** A page of example.com can make its name lead to this machine, and then read what the node answers. */
    @ParameterizedTest
    @ValueSource(strings = {"example.com:7402", "localhost.example.com", "127.0.0.1.example.com", "a:b:c@localhost"})
    void shouldRefuseOtherNames(String host) {
        assertThatThrownBy(() -> local.check(head(HttpMethod.GET, host))).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> reachable.check(head(HttpMethod.GET, host))).hasMessageContaining("listen.http-hosts");
        assertThatCode(() -> secured.check(head(HttpMethod.GET, host))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:7402, https://log.example.com, same-origin",
        "127.0.0.1:7402, https://log.example.com:8443, same-origin",
        "127.0.0.1:7402, http://log.example.com, ''",
        "log.example.com, https://log.example.com:8443, same-origin",
        "log.example.com:443, https://log.example.com, ''",
        "plain.example.com, http://plain.example.com:8080, ''"
    })
    void shouldAcceptOwnPagesBehindAProxy(String host, String origin, String site) {
        assertThatCode(() -> reachable.check(head(HttpMethod.POST, host, "Origin", origin, "Sec-Fetch-Site", site)))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:7402, https://other.example.com, same-origin",
        "127.0.0.1:7402, https://log.example.com, same-site",
        "127.0.0.1:7402, http://log.example.com:3000, ''",
        "log.example.com, http://log.example.com:3000, ''",
        "log.example.com:7402, http://log.example.com, ''",
        "plain.example.com, http://plain.example.com:3000, ''"
    })
    void shouldRefuseOtherPagesBehindAProxy(String host, String origin, String site) {
        assertThatThrownBy(() -> reachable.check(head(HttpMethod.POST, host, "Origin", origin, "Sec-Fetch-Site", site)))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void shouldRefuseRequestsOfOtherSites() {
        for (String origin :
                new String[] {"http://example.com", "null", "http://localhost:8080", "http://localhost", "%"}) {
            assertThatThrownBy(() -> reachable.check(head(HttpMethod.POST, HERE, "Origin", origin)))
                    .as(origin)
                    .isInstanceOf(Refusal.class);
        }
        for (String site : new String[] {"cross-site", "same-site"}) {
            assertThatThrownBy(() -> reachable.check(head(HttpMethod.GET, HERE, "Sec-Fetch-Site", site)))
                    .as(site)
                    .isInstanceOf(Refusal.class);
            assertThatThrownBy(() -> reachable.check(
                            head(HttpMethod.POST, HERE, "Sec-Fetch-Site", site, "Sec-Fetch-Mode", "navigate")))
                    .as("a form")
                    .isInstanceOf(Refusal.class);
        }
    }

    @Test
    void shouldAcceptOwnPagesLinksAndPrograms() {
        reachable.check(head(HttpMethod.POST, HERE));
        reachable.check(head(HttpMethod.POST, HERE, "Origin", "http://" + HERE, "Sec-Fetch-Site", "same-origin"));
        reachable.check(head(HttpMethod.GET, HERE, "Sec-Fetch-Site", "none"));
        reachable.check(head(HttpMethod.GET, HERE, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate"));
    }
}
