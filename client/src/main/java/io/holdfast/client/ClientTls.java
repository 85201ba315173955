package io.holdfast.client;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.holdfast.pem.Identity;
import io.holdfast.pem.PemFile;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;

/**
 * Encryption of a client's connections with the files of a folder: {@code ca.crt}, which signs the certificates of the nodes, and
 * {@code client.crt} and {@code client.key} if the client has a certificate. Thread-safe.
 */
final class ClientTls {
    private final Path authority;
    private final Path certificate;
    private final Path key;
    private final AdvancedTlsX509TrustManager trust;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final SslContext context;

    /** @throws IllegalArgumentException if a file is missing or not valid */
    ClientTls(Path folder) {
        authority = folder.resolve("ca.crt");
        certificate = folder.resolve("client.crt");
        key = folder.resolve("client.key");
        try {
            trust = AdvancedTlsX509TrustManager.newBuilder().build();
            load();
            SslContextBuilder builder = SslContextBuilder.forClient().trustManager(trust);
            if (hasCertificate()) {
                builder.keyManager(keys);
            }
            context = GrpcSslContexts.configure(builder, SslProvider.JDK).build();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("check the certificates in " + folder + ": " + e.getMessage(), e);
        }
    }

    private boolean hasCertificate() {
        return Files.exists(certificate);
    }

    private void load() throws IOException, GeneralSecurityException {
        trust.updateTrustCredentials(PemFile.read(authority).certificates().toArray(X509Certificate[]::new));
        if (hasCertificate()) {
            Identity identity = Identity.read(certificate, key);
            keys.updateIdentityCredentials(identity.chain().toArray(X509Certificate[]::new), identity.key());
        }
    }

    /** Reads the files again for new connections. If that fails, new connections use the earlier contents. */
    void reload() {
        try {
            load();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            // The files may be in the middle of a replacement.
        }
    }

    SslContext context() {
        return context;
    }
}
