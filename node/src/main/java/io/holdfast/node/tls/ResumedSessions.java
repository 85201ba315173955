package io.holdfast.node.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Java checks a certificate only in a full handshake. A client can resume that session for a day, also after the certificate's end. */
public final class ResumedSessions {
    private ResumedSessions() {}

    /** Ask when a handshake has ended, and not later: open connections outlive their certificates. */
    public static boolean hasExpiredCertificate(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    && certificate.getNotAfter().toInstant().isBefore(Instant.now());
        } catch (SSLPeerUnverifiedException e) { // the client has no certificate
            return false;
        }
    }
}
