package io.holdfast.cli.security;

import com.google.common.net.InetAddresses;
import io.holdfast.cli.PrivateFile;
import io.holdfast.node.tls.CertificateNames;
import io.holdfast.pem.Identity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Signs the certificates of a cluster. Its own certificate and key are {@code ca.crt} and {@code ca.key} in its folder; each node and
 * client has a folder inside it, with all the files that it needs. Not thread-safe.
 */
public final class CertificateAuthority {
    private static final Duration OWN_LIFE = Duration.ofDays(3650);
    /** Clocks of other machines may be behind. */
    private static final Duration BEFORE_NOW = Duration.ofHours(1);

    private static final int SERIAL_BITS = 120;

    private final Path folder;
    private final X509Certificate certificate;
    private final PrivateKey key;
    private final SecureRandom random = new SecureRandom();

    private CertificateAuthority(Path folder, X509Certificate certificate, PrivateKey key) {
        this.folder = folder;
        this.certificate = certificate;
        this.key = key;
    }

    /** The authority of a folder, created if there is none. */
    public static CertificateAuthority open(Path folder) throws IOException {
        Path certificate = folder.resolve("ca.crt");
        Path key = folder.resolve("ca.key");
        try {
            if (Files.exists(certificate) || Files.exists(key)) {
                Identity identity = Identity.read(certificate, key);
                return new CertificateAuthority(folder, identity.certificate(), identity.key());
            }
            Files.createDirectories(folder);
            KeyPair pair = newKeys();
            X500Name name = name("Holdfast CA " + new BigInteger(32, new SecureRandom()).toString(36));
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    name, serial(new SecureRandom()), start(), end(OWN_LIFE), name, pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
            X509Certificate own = sign(builder, pair.getPrivate());
            write(key, "PRIVATE KEY", pair.getPrivate().getEncoded());
            write(certificate, "CERTIFICATE", own.getEncoded());
            return new CertificateAuthority(folder, own, pair.getPrivate());
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot use the authority in " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Whether there are files of this node or client. */
    public boolean has(String name) {
        return Files.exists(folderOf(name).resolve("node.crt"))
                || Files.exists(folderOf(name).resolve("client.crt"));
    }

    private Path folderOf(String name) {
        return folder.resolve(name.replace("*", "any").replace('/', '_'));
    }

    /**
     * Writes the files of a node.
     *
     * @param host name or address under which clients and other nodes reach it; {@code *.example} for several nodes
     * @param aliases other names or addresses under which clients reach it
     * @return its folder
     */
    public Path createNode(String host, List<String> aliases, Duration life) throws IOException {
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(GeneralName.uniformResourceIdentifier, CertificateNames.NODE));
        names.add(name(host, InetAddresses.isInetAddress(host)));
        aliases.forEach(alias -> names.add(name(alias, InetAddresses.isInetAddress(alias))));
        return create(host, "node", life, names);
    }

    private static GeneralName name(String host, boolean isAddress) {
        return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    /**
     * Writes the files of a client.
     *
     * @param user as which the certificate identifies it
     * @return its folder
     */
    public Path createClient(String user, Duration life) throws IOException {
        return create(user, "client", life, List.of());
    }

    private Path create(String subject, String file, Duration life, List<GeneralName> names) throws IOException {
        Path own = folderOf(subject);
        try {
            KeyPair pair = newKeys();
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    certificate,
                    serial(random),
                    start(),
                    end(life),
                    new X500Principal(name(subject).getEncoded()),
                    pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate));
            List<KeyPurposeId> purposes = new ArrayList<>(List.of(KeyPurposeId.id_kp_clientAuth));
            if (!names.isEmpty()) {
                purposes.add(KeyPurposeId.id_kp_serverAuth);
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
            }
            builder.addExtension(
                    Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
            X509Certificate signed = sign(builder, key);
            Files.createDirectories(own);
            write(own.resolve("ca.crt"), "CERTIFICATE", certificate.getEncoded());
            write(own.resolve(file + ".key"), "PRIVATE KEY", pair.getPrivate().getEncoded());
            write(own.resolve(file + ".crt"), "CERTIFICATE", signed.getEncoded());
            return own;
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot create the certificate of " + subject + ": " + e.getMessage(), e);
        }
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey by)
            throws GeneralSecurityException, OperatorCreationException {
        String algorithm =
                by instanceof EdECKey edwards ? edwards.getParams().getName() : Identity.signatureAlgorithm(by);
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(by)));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    private static X500Name name(String commonName) {
        return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
    }

    private static BigInteger serial(SecureRandom random) {
        return new BigInteger(SERIAL_BITS, random).setBit(0);
    }

    private static Date start() {
        return Date.from(Instant.now().minus(BEFORE_NOW));
    }

    private static Date end(Duration life) {
        return Date.from(Instant.now().plus(life));
    }

    /** Replaces the file atomically, so that a node always reads a complete one. Only the owner can read keys. */
    private static void write(Path file, String kind, byte[] content) throws IOException {
        String pem = "-----BEGIN " + kind + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + kind
                + "-----\n";
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        if (kind.startsWith("PRIVATE")) {
            PrivateFile.create(next);
        }
        Files.writeString(next, pem, StandardCharsets.US_ASCII);
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
