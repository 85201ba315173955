package io.holdfast.pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * The private key and the certificates of a node, a client or an authority.
 *
 * @param chain the certificate of the key, and then the other ones of its file
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
    private static final byte[] PROBE = {1};

    /**
     * @param keyFile need not exist if the file of the certificates has the key too
     * @throws GeneralSecurityException also if the key belongs to another certificate, for example while an operator replaces both files
     */
    public static Identity read(Path certificateFile, Path keyFile) throws IOException, GeneralSecurityException {
        PemFile certificates = PemFile.read(certificateFile);
        List<X509Certificate> chain = new ArrayList<>(certificates.certificates());
        PrivateKey key =
                (Files.notExists(keyFile) && certificates.hasKey() ? certificates : PemFile.read(keyFile)).privateKey();
        byte[] signed;
        try {
            Signature signature = Signature.getInstance(signatureAlgorithm(key));
            signature.initSign(key);
            signature.update(PROBE);
            signed = signature.sign();
        } catch (GeneralSecurityException e) {
            throw new KeyException(
                    "use another kind of key: Java cannot sign with " + keyFile + ": " + e.getMessage(), e);
        }
        for (int i = 0; i < chain.size(); i++) {
            if (verifies(chain.get(i), signatureAlgorithm(key), signed)) {
                chain.add(0, chain.remove(i));
                return new Identity(key, List.copyOf(chain));
            }
        }
        throw new KeyException(
                "copy both files again: " + keyFile + " does not belong to " + certificateFile.getFileName());
    }

    private static boolean verifies(X509Certificate certificate, String algorithm, byte[] signed)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(algorithm);
        try {
            signature.initVerify(certificate.getPublicKey());
            signature.update(PROBE);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException e) { // a key of another kind or size
            return false;
        }
    }

    /** The JDK's name of the signatures that a key makes or checks. */
    public static String signatureAlgorithm(Key key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Without the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().toString();
    }
}
