package io.holdfast.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a client reaches its cluster.
 *
 * <pre>{@code
 * ClientSettings.builder("node1:7400,node2:7400").name("billing").build()
 * }</pre>
 *
 * <p>Use the builder: the constructor changes when settings are added.
 *
 * @param addresses host:port of one or more nodes. The client finds the others through them
 * @param name name of the client for operators; part of the user agent. Default: empty
 * @param connectTimeout for a connection to a node; then the client tries another node. Default: 3 s
 * @param requestTimeout for calls of the administration, retries included. Default: 15 s. Producers have a timeout of their own:
 *     {@link ProducerSettings#deliveryTimeout}
 * @param certificates folder with {@code ca.crt}, which signs the certificates of the nodes, and {@code client.crt} and {@code
 *     client.key} if the client has a certificate of its own. The files are read again when they change. Default: null, for
 *     connections that are not encrypted
 * @param credentials default: null, for a client that its certificate identifies, or a cluster that does not ask
 * @param plaintextLogin whether to send the credentials also without certificates, because a mesh or a proxy encrypts. Default: false
 * @param rack readers and members of consumer groups read from replicas with this {@code node.rack} where they can. Default: empty
 */
public record ClientSettings(
        List<String> addresses,
        String name,
        Duration connectTimeout,
        Duration requestTimeout,
        @Nullable Path certificates,
        @Nullable Credentials credentials,
        boolean plaintextLogin,
        String rack) {

    public ClientSettings {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty() || addresses.contains("")) {
            throw new IllegalArgumentException("name at least one node as host:port");
        }
        connectTimeout = Timeouts.min(Timeouts.limited(connectTimeout), Duration.ofMillis(Integer.MAX_VALUE));
        requestTimeout = Timeouts.limited(requestTimeout);
        if (connectTimeout.toMillis() < 1 || requestTimeout.toMillis() < 1) {
            throw new IllegalArgumentException("connectTimeout and requestTimeout must be at least 1 ms");
        }
        if (credentials != null && certificates == null && !plaintextLogin) {
            throw new IllegalArgumentException(
                    "set certificates, too: credentials are sent only over encrypted connections, unless you ask for a login in plain text");
        }
    }

    /**
     * Starts with the default settings.
     *
     * @param addresses host:port of one or more nodes, separated by commas
     */
    public static Builder builder(String addresses) {
        return new Builder(List.of(addresses.trim().split("\\s*,\\s*")));
    }

    /** Each method sets the component of its name; see {@link ClientSettings}. Not thread-safe. */
    public static final class Builder {
        private final List<String> addresses;
        private String name = "";
        private Duration connectTimeout = Duration.ofSeconds(3);
        private Duration requestTimeout = Duration.ofSeconds(15);
        private @Nullable Path certificates;
        private @Nullable Credentials credentials;
        private boolean plaintextLogin;
        private String rack = "";

        private Builder(List<String> addresses) {
            this.addresses = addresses;
        }

        public Builder name(String name) {
            this.name = name;
            return this;
        }

        public Builder connectTimeout(Duration connectTimeout) {
            this.connectTimeout = connectTimeout;
            return this;
        }

        public Builder requestTimeout(Duration requestTimeout) {
            this.requestTimeout = requestTimeout;
            return this;
        }

        public Builder certificates(@Nullable Path certificates) {
            this.certificates = certificates;
            return this;
        }

        public Builder credentials(@Nullable Credentials credentials) {
            this.credentials = credentials;
            return this;
        }

        public Builder plaintextLogin(boolean plaintextLogin) {
            this.plaintextLogin = plaintextLogin;
            return this;
        }

        public Builder rack(String rack) {
            this.rack = rack;
            return this;
        }

        public ClientSettings build() {
            return new ClientSettings(
                    addresses, name, connectTimeout, requestTimeout, certificates, credentials, plaintextLogin, rack);
        }
    }
}
