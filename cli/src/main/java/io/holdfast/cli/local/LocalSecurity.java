package io.holdfast.cli.local;

import com.google.common.net.InetAddresses;
import io.holdfast.cli.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether the nodes of a local cluster encrypt their connections and check users.
 *
 * @param certificates folder with the certificates of all nodes; null: nothing is encrypted
 * @param acceptsPlaintext also accept connections that are not encrypted
 */
public record LocalSecurity(@Nullable Path certificates, boolean acceptsPlaintext) {
    public static final LocalSecurity NONE = new LocalSecurity(null, true);

    private static final Duration LIFE = Duration.ofDays(730);
    private static final String ADMINISTRATOR = "admin";

    /** Creates certificates for nodes, unless they have some, and for the user admin. */
    static LocalSecurity create(Path certificates, List<String> hosts, boolean acceptsPlaintext) throws IOException {
        CertificateAuthority authority = CertificateAuthority.open(certificates);
        for (String host : hosts) {
            if (!authority.has(host)) {
                authority.createNode(host, aliases(host), LIFE);
            }
        }
        if (!authority.has(ADMINISTRATOR)) {
            authority.createClient(ADMINISTRATOR, LIFE);
        }
        return new LocalSecurity(certificates, acceptsPlaintext);
    }

    /** Some clients, such as nsqjs, can check only names. */
    private static List<String> aliases(String host) {
        return host.startsWith("127.") ? List.of("localhost") : List.of();
    }

    /** Replaces the certificates of nodes, and that of the user admin. */
    void renew(List<String> hosts) throws IOException {
        if (certificates != null) {
            CertificateAuthority authority = CertificateAuthority.open(certificates);
            for (String host : hosts) {
                authority.createNode(host, aliases(host), LIFE);
            }
            authority.createClient(ADMINISTRATOR, LIFE);
        }
    }

    /** What is in a folder that {@link #create} was called with. */
    static LocalSecurity find(Path certificates) {
        return Files.isDirectory(certificates) ? new LocalSecurity(certificates, false) : NONE;
    }

    boolean encryptsHttp() {
        return certificates != null && !acceptsPlaintext;
    }

    @Nullable
    Path authority() {
        return certificates == null ? null : certificates.resolve("ca.crt");
    }

    /** Certificates for clients that may do everything; null if none are needed. */
    public @Nullable Path administrator() {
        return certificates == null ? null : certificates.resolve(ADMINISTRATOR);
    }

    List<String> yaml(String host) {
        if (certificates != null) {
            return List.of(
                    "security:",
                    "  certificates: '" + certificates + "'",
                    "  plaintext: " + (acceptsPlaintext ? "accept" : "refuse"));
        }
        // A network of its own, such as tests have.
        return InetAddresses.forString(host).isLoopbackAddress() ? List.of() : List.of("security: insecure");
    }
}
