package io.holdfast.pem;

import io.holdfast.text.TextEncoding;
import io.holdfast.text.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file with certificates, a private key, or both (RFC 7468). Ignores text around the blocks, the kind of line ends, and whether the
 * encoding is UTF-8 or UTF-16. Each error names the file and the cause. Immutable.
 */
public final class PemFile {
    private static final int MEBIBYTES_MAX = 4;
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");

    private final Path file;
    private final byte[] bytes;
    private final List<Block> blocks = new ArrayList<>();

    private record Block(String label, String text) {
        boolean isKey() {
            return label.endsWith("PRIVATE KEY");
        }
    }

    private PemFile(Path file, byte[] bytes) throws GeneralSecurityException {
        this.file = file;
        this.bytes = bytes;
        String text = TextEncoding.asciiOf(bytes);
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            end = text.indexOf("-----END " + begin.group(1), begin.end());
            if (end < 0) {
                throw new GeneralSecurityException(
                        "copy " + file + " again: its " + begin.group(1) + " has no END line");
            }
            blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
        }
    }

    public static PemFile read(Path file) throws IOException, GeneralSecurityException {
        return new PemFile(file, TextFile.bytes(file, MEBIBYTES_MAX));
    }

    /** At least one, in the order of the file. A file without blocks may have them in binary form (DER). */
    public List<X509Certificate> certificates() throws GeneralSecurityException {
        List<X509Certificate> all = new ArrayList<>();
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        try {
            if (blocks.isEmpty()) {
                factory.generateCertificates(new ByteArrayInputStream(bytes))
                        .forEach(one -> all.add((X509Certificate) one));
            }
            for (Block block : blocks) {
                if (block.label.endsWith("CERTIFICATE")) {
                    all.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(decode(block))));
                } else if (block.label.equals("PKCS7")) {
                    factory.generateCertificates(new ByteArrayInputStream(decode(block)))
                            .forEach(one -> all.add((X509Certificate) one));
                }
            }
        } catch (CertificateException e) {
            throw new CertificateException(file + " contains no valid certificate in PEM format: " + e.getMessage(), e);
        }
        if (all.isEmpty()) {
            throw new CertificateException(file + " contains no certificate" + contents());
        }
        return all;
    }

    boolean hasKey() {
        return blocks.stream().anyMatch(Block::isKey);
    }

    /** The first key, in one of the formats PKCS#8, PKCS#1 and SEC1. */
    public PrivateKey privateKey() throws GeneralSecurityException {
        Block key = blocks.stream()
                .filter(Block::isKey)
                .findFirst()
                .orElseThrow(() -> new KeyException(file + " contains no private key in PEM format" + contents()));
        if (key.label.startsWith("ENCRYPTED") || key.text.contains("Proc-Type:")) {
            throw new KeyException("remove the password with 'openssl pkey': the key in " + file + " is encrypted");
        }
        byte[] encoded = decode(key);
        try {
            return switch (key.label) {
                case "PRIVATE KEY" -> KeyFormats.pkcs8(encoded);
                case "RSA PRIVATE KEY" -> KeyFormats.pkcs1(encoded);
                case "EC PRIVATE KEY" -> KeyFormats.sec1(encoded, curve());
                default -> throw new KeyException("its format is " + key.label);
            };
        } catch (GeneralSecurityException e) {
            throw new KeyException(
                    "use a key of RSA, EdDSA or a named curve, as PKCS#8, PKCS#1 or SEC1: cannot read the key in "
                            + file + ": " + e.getMessage(),
                    e);
        }
    }

    /** Empty if the file has no block for it. */
    private byte[] curve() throws GeneralSecurityException {
        for (Block block : blocks) {
            if (block.label.equals("EC PARAMETERS")) {
                return decode(block);
            }
        }
        return new byte[0];
    }

    private byte[] decode(Block block) throws GeneralSecurityException {
        try {
            return Base64.getDecoder().decode(block.text.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(
                    "copy " + file + " again: its " + block.label + " is not valid Base64", e);
        }
    }

    private String contents() {
        return blocks.isEmpty()
                ? ""
                : ", only "
                        + String.join(
                                ", ",
                                blocks.stream().map(Block::label).distinct().toList());
    }
}
