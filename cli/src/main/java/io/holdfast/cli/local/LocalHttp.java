package io.holdfast.cli.local;

import io.holdfast.pem.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Asks a node on this machine over HTTP whether it is ready. */
final class LocalHttp {
    private static final int TIMEOUT_MS = 5_000;

    private LocalHttp() {}

    /**
     * Why the node is not ready; empty if it is.
     *
     * @param authority certificate that signs those of the nodes; null if HTTP is not encrypted
     */
    static String whyNotReady(LocalPorts node, @Nullable Path authority) {
        try {
            String scheme = authority == null ? "http" : "https";
            HttpURLConnection http =
                    (HttpURLConnection) URI.create(scheme + "://" + node.host() + ":" + node.http() + "/health/ready")
                            .toURL()
                            .openConnection();
            if (authority != null && http instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(trusting(authority));
            }
            http.setConnectTimeout(TIMEOUT_MS);
            http.setReadTimeout(TIMEOUT_MS);
            if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
                return "";
            }
            try (InputStream body = http.getErrorStream()) {
                return body == null
                        ? "status " + http.getResponseCode()
                        : new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
            }
        } catch (IOException | GeneralSecurityException e) {
            return "it does not answer";
        }
    }

    private static SSLSocketFactory trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate one : PemFile.read(authority).certificates()) {
            store.setCertificateEntry("authority " + store.size(), one);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
