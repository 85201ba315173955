package io.holdfast.node.tls;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Reads from a certificate whether it belongs to a node or to which user. */
public final class CertificateNames {
    /**
     * Alternative name (URI) that only certificates of nodes have. An authority that signs certificates for clients must not let them
     * choose it.
     */
    public static final String NODE = "holdfast:node";

    private static final int TYPE_DNS = 2;
    private static final int TYPE_URI = 6;
    private static final int TYPE_ADDRESS = 7;

    private CertificateNames() {}

    /** Whether the certificate belongs to a node of the cluster. */
    public static boolean isNode(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(name ->
                                    name.get(0).equals(TYPE_URI) && name.get(1).equals(NODE));
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    /** @throws CertificateException unless the certificate belongs to a node */
    static void checkNode(X509Certificate[] chain) throws CertificateException {
        if (chain.length == 0 || !isNode(chain[0])) {
            throw new CertificateException("the certificate is not that of a node: it lacks the name URI:" + NODE);
        }
    }

    /** Whether the alternative names of a certificate cover a host, as TLS compares them (RFC 6125). */
    public static boolean covers(X509Certificate certificate, String host) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        String wildcard = "*" + host.substring(Math.max(0, host.indexOf('.')));
        for (List<?> name : names == null ? List.<List<?>>of() : names) {
            String value = String.valueOf(name.get(1));
            if (InetAddresses.isInetAddress(host)
                    ? name.get(0).equals(TYPE_ADDRESS)
                            && InetAddresses.isInetAddress(value)
                            && InetAddresses.forString(value).equals(InetAddresses.forString(host))
                    : name.get(0).equals(TYPE_DNS)
                            && (value.equalsIgnoreCase(host) || value.equalsIgnoreCase(wildcard))) {
                return true;
            }
        }
        return false;
    }

    /** The common name of the subject, which is the name of a user; empty if there is none. */
    public static String user(X509Certificate certificate) {
        return user(certificate.getSubjectX500Principal());
    }

    /** If there are several common names, uses the most specific one. The others name the directory that contains the subject. */
    static String user(X500Principal subject) {
        try {
            // The names begin with the least specific one.
            for (Rdn part : Lists.reverse(new LdapName(subject.getName()).getRdns())) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return String.valueOf(part.getValue());
                }
            }
        } catch (InvalidNameException e) {
            return "";
        }
        return "";
    }
}
