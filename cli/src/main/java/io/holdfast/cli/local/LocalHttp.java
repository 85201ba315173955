package io.holdfast.cli.local;

import com.google.common.net.HostAndPort;
import io.holdfast.pem.TlsSockets;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Asks a node on this machine over HTTP whether it is ready. */
public final class LocalHttp {
    private static final int TIMEOUT_MS = 5_000;
    private static final int REASON_BYTES_MAX = 4096;
    private static final String NO_ANSWER = "it does not answer";

    private LocalHttp() {}

    /**
     * Why the node is not ready; empty if it is.
     *
     * @param authority certificate that signs those of the nodes; null if HTTP is not encrypted
     */
    static String whyNotReady(LocalPorts node, @Nullable Path authority) {
        try {
            HttpURLConnection http = open(authority == null ? "http" : "https", node.host(), node.http());
            if (authority != null && http instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(TlsSockets.trusting(authority));
            }
            return reason(http);
        } catch (IOException | GeneralSecurityException e) {
            return NO_ANSWER;
        }
    }

    /** The same for a node whose settings are unknown. If it demands TLS, any certificate is accepted, as by the probes of Kubernetes. */
    public static String whyNotReady(String host, int port) {
        try {
            return reason(open("http", host, port));
        } catch (IOException e) {
            return whyNotReadyWithTls(host, port);
        }
    }

    private static String whyNotReadyWithTls(String host, int port) {
        try {
            HttpsURLConnection https = (HttpsURLConnection) open("https", host, port);
            https.setSSLSocketFactory(TlsSockets.of(new AnyCertificate()));
            https.setHostnameVerifier((name, session) -> true);
            return reason(https);
        } catch (IOException | GeneralSecurityException e) {
            return NO_ANSWER;
        }
    }

    private static HttpURLConnection open(String scheme, String host, int port) throws IOException {
        URI page = URI.create(scheme + "://" + HostAndPort.fromParts(host, port) + "/health/ready");
        HttpURLConnection http = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
        http.setConnectTimeout(TIMEOUT_MS);
        http.setReadTimeout(TIMEOUT_MS);
        return http;
    }

    private static String reason(HttpURLConnection http) throws IOException {
        if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
            return "";
        }
        try (InputStream body = http.getErrorStream()) {
            String text = body == null ? "" : new String(body.readNBytes(REASON_BYTES_MAX), StandardCharsets.UTF_8);
            return text.isBlank() ? "status " + http.getResponseCode() : text.strip();
        }
    }

    private static final class AnyCertificate implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
