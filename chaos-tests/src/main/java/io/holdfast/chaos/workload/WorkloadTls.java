package io.holdfast.chaos.workload;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** TLS for clients of other protocols, which log in with the certificate of a user. */
final class WorkloadTls {
    private WorkloadTls() {}

    static SSLContext context(Path certificates) throws SSLException {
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
