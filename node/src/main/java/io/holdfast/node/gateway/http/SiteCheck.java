package io.holdfast.node.gateway.http;

import com.google.common.base.CharMatcher;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.v1.ErrorReason;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Refuses what pages of other sites make a user's browser send. Browsers add the user's cookies to requests, and reach nodes that others
 * cannot reach. Any thread.
 */
final class SiteCheck {
    /** Endings of names that no site of the internet can have. Such names lead to services of a private network, such as Kubernetes. */
    private static final List<String> PRIVATE_DOMAINS = List.of(".svc", ".local", ".internal", ".home.arpa");

    private static final CharMatcher WITHOUT_DOMAIN =
            CharMatcher.inRange('a', 'z').or(CharMatcher.inRange('0', '9')).or(CharMatcher.anyOf("-_"));

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final Names names;
    private final Set<String> configured;
    private final Set<String> proxies;

    /** The names by which a node answers, besides the configured ones. */
    enum Names {
        /** For a secured cluster: pages of other sites have no credentials for it. */
        ALL,
        /** Addresses, and names that no site of the internet can have. */
        PRIVATE,
        /** Addresses, and names that browsers do not look up. For a node that only its own machine can reach. */
        LOCAL
    }

    /**
     * @param configured further names, in lower case
     * @param proxies those of them under which a proxy may serve the node's pages, as NAME or NAME:PORT
     */
    SiteCheck(Names names, Set<String> configured, Set<String> proxies) {
        this.proxies = proxies;
        this.names = names;
        this.configured = configured;
    }

    static SiteCheck of(NodeConfig config) {
        Set<String> configured = new HashSet<>(config.httpHosts());
        configured.addAll(config.advertised().hosts());
        configured.add(config.host().toLowerCase(Locale.ROOT));
        return new SiteCheck(
                config.security().isEnforced()
                        ? Names.ALL
                        : NodeConfig.isLoopback(config.bindHost()) ? Names.LOCAL : Names.PRIVATE,
                configured,
                config.httpHosts());
    }

    /** @throws Refusal if the request is from another site */
    void check(RequestHead head) {
        String host = ownHost(head);
        String site = head.header("Sec-Fetch-Site");
        boolean isLink = head.isGet() && head.header("Sec-Fetch-Mode").equals("navigate");
        if (!isLink && (site.equals("cross-site") || site.equals("same-site"))) {
            throw foreign("send requests from the node's own pages, or without a browser");
        }
        String origin = head.header("Origin");
        if (!origin.isEmpty() && !isOwnPage(origin, host, site.equals("same-origin"))) {
            throw foreign("send requests from the node's own pages, or without a browser: this one is from " + origin
                    + ". If that is a proxy of this node, add it to listen.http-hosts");
        }
    }

    /**
     * Browsers name the page in each handshake. So a page of another site can use WebSocket if it is configured, although it cannot use the
     * API.
     *
     * @throws Refusal if the handshake is from any other site
     */
    void checkWebSocket(RequestHead head) {
        String host = ownHost(head);
        String origin = head.header("Origin");
        if (!origin.isEmpty()
                && !isOwnPage(origin, host, head.header("Sec-Fetch-Site").equals("same-origin"))) {
            throw foreign("add the page's NAME:PORT to listen.http-hosts: this connection is from " + origin);
        }
    }

    private String ownHost(RequestHead head) {
        String host = head.header("Host").toLowerCase(Locale.ROOT);
        if (names != Names.ALL && !isOwn(host)) {
            throw foreign("use an IP address, or add the name to listen.http-hosts: " + host
                    + " could be a name that another site has made lead here");
        }
        return host;
    }

    private static Refusal foreign(String message) {
        return Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, message);
    }

    /**
     * A proxy may send the node's address as the host, or drop the port. Another port of the same name is another application.
     *
     * @param isSameOrigin whether the browser says that the page and the request have one origin. It says so only with TLS or on localhost
     */
    private boolean isOwnPage(String origin, String host, boolean isSameOrigin) {
        HostAndPort page;
        HostAndPort asked;
        int usualPort;
        try {
            URI uri = URI.create(origin.toLowerCase(Locale.ROOT));
            if (uri.getRawAuthority() == null) {
                return false;
            }
            usualPort = "https".equals(uri.getScheme()) ? HTTPS_PORT : HTTP_PORT;
            page = HostAndPort.fromString(uri.getRawAuthority()).withDefaultPort(usualPort);
            asked = HostAndPort.fromString(host);
        } catch (IllegalArgumentException e) {
            return false;
        }
        if (page.equals(asked.withDefaultPort(usualPort)) || proxies.contains(page.toString())) {
            return true;
        }
        boolean isProxy = proxies.contains(page.getHost());
        return page.getHost().equals(asked.getHost())
                ? isSameOrigin && (isProxy || !asked.hasPort())
                : isProxy && (isSameOrigin || page.getPort() == usualPort);
    }

    /** The owner of a site can make its name lead to this node. An address cannot be an attacker's, and browsers do not look up localhost. */
    private boolean isOwn(String hostAndPort) {
        String host;
        try {
            host = HostAndPort.fromString(hostAndPort).getHost();
        } catch (IllegalArgumentException e) {
            return false;
        }
        return host.isEmpty()
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || configured.contains(host)
                || configured.stream().anyMatch(name -> name.startsWith(host + ":"))
                || InetAddresses.isInetAddress(host)
                || (names == Names.PRIVATE
                        && (WITHOUT_DOMAIN.matchesAllOf(host)
                                || PRIVATE_DOMAINS.stream().anyMatch(host::endsWith)));
    }
}
