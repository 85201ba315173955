package io.holdfast.chaos.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** How a user with {@link #PASSWORD} reaches the only node of a cluster that has certificates. */
record Login(RunningCluster cluster, String user, boolean isEncrypted) {
    static final int NODE = 1;
    static final String ADMINISTRATOR = "boss";
    static final String PASSWORD = "correct horse battery";

    Login ofAdministrator() {
        return new Login(cluster, ADMINISTRATOR, isEncrypted);
    }

    Path authority() {
        return cluster.certificates().resolve("ca.crt");
    }

    /** The value of the header {@code Authorization}. */
    String basic() {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
    }

    SSLContext tls() {
        try (InputStream in = Files.newInputStream(authority())) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return tls;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot read " + authority(), e);
        }
    }
}
