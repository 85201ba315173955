package io.holdfast.cli.local;

import com.google.common.net.HostAndPort;
import io.holdfast.http.BoundedCall;
import io.holdfast.http.BoundedCall.Response;
import io.holdfast.pem.TlsContexts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Asks a node on this machine over HTTP whether it is ready. */
public final class LocalHttp {
    private static final Duration CALL_TIME = Duration.ofSeconds(5);
    private static final int REASON_BYTES_MAX = 64 << 10;
    private static final String NO_ANSWER = "it does not answer";

    private LocalHttp() {}

    /**
     * Why the node is not ready; empty if it is.
     *
     * @param authority certificate that signs those of the nodes; null if HTTP is not encrypted
     */
    static String whyNotReady(LocalPorts node, @Nullable Path authority) {
        try {
            return authority == null
                    ? ask("http", node.host(), node.http(), TlsContexts.of())
                    : ask("https", node.host(), node.http(), TlsContexts.trusting(authority));
        } catch (IOException | GeneralSecurityException e) {
            return NO_ANSWER;
        }
    }

    /** The same for a node whose settings are unknown. If it demands TLS, any certificate is accepted, as by the probes of Kubernetes. */
    public static String whyNotReady(String host, int port) {
        try {
            // Java's client refuses a name with an underscore, as containers have them.
            String address = InetAddress.getByName(host).getHostAddress();
            SSLContext tls = TlsContexts.of(new AnyCertificate());
            try {
                return ask("http", address, port, tls);
            } catch (IOException e) {
                return ask("https", address, port, tls);
            }
        } catch (IOException | GeneralSecurityException e) {
            return NO_ANSWER;
        }
    }

    private static String ask(String scheme, String host, int port, SSLContext tls) throws IOException {
        URI page = URI.create(scheme + "://" + HostAndPort.fromParts(host, port) + "/health/ready");
        HttpClient client =
                BoundedCall.client(tls).proxy(HttpClient.Builder.NO_PROXY).build();
        try {
            Response response =
                    BoundedCall.send(client, HttpRequest.newBuilder(page).build(), CALL_TIME, REASON_BYTES_MAX);
            if (response.status() == HttpURLConnection.HTTP_OK) {
                return "";
            }
            String text = new String(response.body(), StandardCharsets.UTF_8);
            return text.isBlank() ? "status " + response.status() : text.strip();
        } finally {
            client.shutdownNow();
        }
    }

    /** With a plain {@code X509TrustManager}, Java would still compare the host. */
    private static final class AnyCertificate extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
