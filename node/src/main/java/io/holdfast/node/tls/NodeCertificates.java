package io.holdfast.node.tls;

import com.google.common.collect.Comparators;
import io.holdfast.pem.Identity;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The contents of a node's {@link CertificateFiles}. */
public record NodeCertificates(Identity identity, List<X509Certificate> authorities) {
    private static final List<String> SERVER_AND_CLIENT = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    private static final String ANY_PURPOSE = "2.5.29.37.0";

    /** When the node needs new files: the first end on the way from its certificate to the authority that signs it. */
    public Instant expiry() {
        List<X509Certificate> issuers = new ArrayList<>(identity.chain());
        issuers.addAll(authorities);
        Instant lastAuthority = authorities.stream()
                .map(NodeCertificates::end)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return Comparators.min(expiry(identity.certificate(), issuers), lastAuthority);
    }

    /** An authority that was renewed has several certificates. The one that lasts longest counts. */
    private static Instant expiry(X509Certificate certificate, List<X509Certificate> issuers) {
        List<X509Certificate> others = issuers.stream()
                .filter(one -> !one.getSubjectX500Principal().equals(certificate.getSubjectX500Principal()))
                .toList();
        Optional<Instant> above = others.stream()
                .filter(one -> signs(one, certificate))
                .map(one -> expiry(one, others))
                .max(Comparator.naturalOrder());
        return Comparators.min(end(certificate), above.orElse(Instant.MAX));
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static boolean signs(X509Certificate issuer, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Why nodes with the same authorities refuse connections with this one. Empty if they accept its certificate. */
    public List<String> faults() throws CertificateParsingException {
        List<String> faults = new ArrayList<>();
        X509Certificate own = identity.certificate();
        try {
            checkTrusted(own, identity.chain());
        } catch (GeneralSecurityException e) {
            faults.add("no chain of certificates that are valid now leads from node.crt to ca.crt");
        }
        if (!CertificateNames.isNode(own)) {
            faults.add("node.crt lacks the name URI:" + CertificateNames.NODE);
        }
        List<String> purposes = own.getExtendedKeyUsage();
        if (purposes != null && !purposes.containsAll(SERVER_AND_CLIENT) && !purposes.contains(ANY_PURPOSE)) {
            faults.add("the extended key usage of node.crt must have both serverAuth and clientAuth");
        }
        return faults;
    }

    /** @throws GeneralSecurityException unless an authority signs the certificate, directly or through some of the intermediate ones */
    void checkTrusted(X509Certificate certificate, Collection<X509Certificate> intermediates)
            throws GeneralSecurityException {
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(certificate);
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(
                authorities.stream().map(one -> new TrustAnchor(one, null)).collect(Collectors.toSet()), target);
        parameters.setRevocationEnabled(false); // as for connections
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(intermediates)));
        CertPathBuilder.getInstance("PKIX").build(parameters);
    }
}
