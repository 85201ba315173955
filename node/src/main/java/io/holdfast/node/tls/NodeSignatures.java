package io.holdfast.node.tls;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import io.holdfast.pem.Identity;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Signs texts with the key of this node's certificate. All nodes of the cluster recognize the signature, although they share no secret. Any
 * thread.
 *
 * <p>A signature must fit into a cookie. It ends with the first of these that is short enough: the node's chain, its certificate alone, or
 * the hash of that. The node that checks it takes the rest from its own chains, and from those that other nodes have shown on connections.
 */
public final class NodeSignatures {
    private static final int CHARACTERS_MAX = 3_200;
    private static final int KNOWN_MAX = 1_000;
    private static final int CHAIN_MAX = 10;
    private static final String CERTIFICATES = "PkiPath";
    private static final BaseEncoding BASE64 = BaseEncoding.base64Url().omitPadding();

    private final Supplier<NodeCertificates> own;
    /** By hash. They are not trusted because they are here: each check needs a way to an authority. */
    private final Cache<String, X509Certificate> known =
            CacheBuilder.newBuilder().maximumSize(KNOWN_MAX).build();

    NodeSignatures(Supplier<NodeCertificates> own) {
        this.own = own;
    }

    /** Remembers the chain of a node. */
    void remember(List<X509Certificate> chain) throws CertificateEncodingException {
        for (X509Certificate certificate : chain) {
            known.put(hash(certificate), certificate);
        }
    }

    private static String hash(X509Certificate certificate) throws CertificateEncodingException {
        return BASE64.encode(
                Hashing.sha256().hashBytes(certificate.getEncoded()).asBytes());
    }

    /** A signature that names the certificate to check it, in letters, digits, dashes, underscores and a dot. */
    public String sign(byte[] text) {
        Identity identity = own.get().identity();
        try {
            Signature signature = Signature.getInstance(Identity.signatureAlgorithm(identity.key()));
            signature.initSign(identity.key());
            signature.update(text);
            String start = BASE64.encode(signature.sign()) + ".";
            List<X509Certificate> withoutRoots = identity.chain().stream()
                    .filter(one -> one.equals(identity.certificate())
                            || !one.getSubjectX500Principal().equals(one.getIssuerX500Principal()))
                    .toList();
            for (List<X509Certificate> shown : List.of(withoutRoots, List.of(identity.certificate()))) {
                String signed =
                        start + BASE64.encode(factory().generateCertPath(shown).getEncoded(CERTIFICATES));
                if (signed.length() <= CHARACTERS_MAX) {
                    return signed;
                }
            }
            return start + hash(identity.certificate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with the node's certificate: " + e.getMessage(), e);
        }
    }

    /** Whether a node of the cluster has signed a text. */
    public boolean isOfNode(byte[] text, String signed) {
        int dot = signed.indexOf('.');
        try {
            List<X509Certificate> chain = chain(signed.substring(dot + 1));
            if (chain.isEmpty() || chain.size() > CHAIN_MAX || !CertificateNames.isNode(chain.get(0))) {
                return false;
            }
            X509Certificate signer = chain.get(0);
            List<X509Certificate> intermediates = new ArrayList<>(chain);
            intermediates.addAll(known.asMap().values());
            own.get().checkTrusted(signer, intermediates);
            Signature signature = Signature.getInstance(Identity.signatureAlgorithm(signer.getPublicKey()));
            signature.initVerify(signer.getPublicKey());
            signature.update(text);
            return signature.verify(BASE64.decode(signed.substring(0, Math.max(0, dot))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    private List<X509Certificate> chain(String shown) throws GeneralSecurityException {
        X509Certificate byHash = known.getIfPresent(shown);
        return byHash != null
                ? List.of(byHash)
                : factory()
                        .generateCertPath(new ByteArrayInputStream(BASE64.decode(shown)), CERTIFICATES)
                        .getCertificates()
                        .stream()
                        .map(X509Certificate.class::cast)
                        .toList();
    }

    private static CertificateFactory factory() throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509");
    }
}
