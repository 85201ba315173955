package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** TLS for clients of other protocols, which log in with the certificate of a user. */
final class WorkloadTls {
    /** By the text of the certificate, which a scenario can renew. Connections of one context resume their sessions. */
    private static final Map<String, SSLContext> CONTEXTS = new ConcurrentHashMap<>();

    private WorkloadTls() {}

    /** Null if the cluster is not secured. */
    static @Nullable SSLContext context(Environment environment) throws IOException {
        Path certificates = environment.clients().certificates();
        if (certificates == null) {
            return null;
        }
        String certificate = Files.readString(certificates.resolve("client.crt"))
                + Files.readString(certificates.resolve("client.key"));
        SSLContext context = CONTEXTS.get(certificate);
        if (context == null) {
            context = load(certificates);
            CONTEXTS.put(certificate, context);
        }
        return context;
    }

    private static SSLContext load(Path certificates) throws SSLException {
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(certificates.resolve("ca.crt").toFile())
                .keyManager(
                        certificates.resolve("client.crt").toFile(),
                        certificates.resolve("client.key").toFile())
                .build();
        return tls.context();
    }
}
