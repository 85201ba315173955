package io.holdfast.natssuite;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.pem.Identity;
import io.nats.client.support.ssl.SslTestingHelper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;

/** Replaces the keys and certificates of the tests, because a node needs a certificate that marks it as one. Clients become {@code admin}. */
final class SuiteCertificates {
    private static final Path FOLDER = Path.of("certificates").toAbsolutePath();
    private static final Path NODE = FOLDER.resolve("127.0.0.1");
    private static final Path PEM_FILES = Path.of("src/test/resources/certs");
    private static final Duration LIFE = Duration.ofDays(100);

    static final Path ADMIN = FOLDER.resolve("admin");
    static final String SETTING = "security.certificates=" + FOLDER;

    private SuiteCertificates() {}

    static void create() throws IOException, GeneralSecurityException {
        CertificateAuthority authority = CertificateAuthority.open(FOLDER);
        authority.createNode("127.0.0.1", List.of("localhost"), LIFE);
        authority.createClient("admin", LIFE);

        Identity admin = Identity.read(ADMIN.resolve("client.crt"), ADMIN.resolve("client.key"));
        KeyStore keys = emptyStore();
        keys.setKeyEntry(
                "admin",
                admin.key(),
                SslTestingHelper.PASSWORD_CHARS,
                admin.chain().toArray(new Certificate[0]));
        write(keys, SslTestingHelper.KEYSTORE_PATH);

        KeyStore trusted = emptyStore();
        trusted.setCertificateEntry(
                "authority",
                Identity.read(FOLDER.resolve("ca.crt"), FOLDER.resolve("ca.key"))
                        .certificate());
        write(trusted, SslTestingHelper.TRUSTSTORE_PATH);

        // For nats-server.
        Files.copy(NODE.resolve("ca.crt"), PEM_FILES.resolve("ca.pem"), REPLACE_EXISTING);
        for (String ending : List.of(".pem", "_noip.pem")) {
            Files.copy(NODE.resolve("node.crt"), PEM_FILES.resolve("server" + ending), REPLACE_EXISTING);
            Files.copy(NODE.resolve("node.key"), PEM_FILES.resolve("key" + ending), REPLACE_EXISTING);
        }
    }

    /** For a test that creates an authority for its clients. */
    static String settingThatAlsoTrusts(Path authority) throws IOException {
        Path folder = Files.createTempDirectory(FOLDER, "node");
        Files.copy(NODE.resolve("node.crt"), folder.resolve("node.crt"));
        Files.copy(NODE.resolve("node.key"), folder.resolve("node.key"));
        Files.writeString(
                folder.resolve("ca.crt"), Files.readString(NODE.resolve("ca.crt")) + Files.readString(authority));
        return "security.certificates=" + folder;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static void write(KeyStore store, String file) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(Path.of(file))) {
            store.store(out, SslTestingHelper.PASSWORD_CHARS);
        }
    }

    /** Trusts the nodes, and has no certificate. */
    static SSLContext anonymous() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, SslTestingHelper.createTestTrustManagers(), null);
            return context;
        } catch (Exception e) {
            throw new IOException("cannot read the certificate of the authority", e);
        }
    }
}
