package io.holdfast.node.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.util.AttributeKey;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks the certificates of resumed TLS sessions. Java checks a certificate only in a full handshake. A client can resume that session for a
 * day, also after the end of the certificate or the removal of its authority.
 */
public final class ResumedSessions {
    private static final AttributeKey<Supplier<NodeCertificates>> CERTIFICATES =
            AttributeKey.valueOf(ResumedSessions.class, "certificates");

    private ResumedSessions() {}

    static SslContext checkedAgainst(Supplier<NodeCertificates> current, SslContext port) {
        port.attributes().attr(CERTIFICATES).set(current);
        return port;
    }

    /** Ask when a handshake has ended, and not later: open connections outlive their certificates. */
    public static boolean hasInvalidCertificate(SslContext port, SSLSession session) {
        try {
            List<X509Certificate> chain = Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
            chain.get(0).checkValidity();
            port.attributes().attr(CERTIFICATES).get().get().checkTrusted(chain.get(0), chain);
            return false;
        } catch (SSLPeerUnverifiedException e) { // the client has no certificate
            return false;
        } catch (GeneralSecurityException e) {
            return true;
        }
    }
}
