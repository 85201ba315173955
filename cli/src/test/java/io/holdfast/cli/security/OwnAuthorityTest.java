package io.holdfast.cli.security;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.tls.CertificateFiles;
import io.holdfast.node.tls.CertificateNames;
import io.holdfast.node.tls.NodeTls;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys as other tools write them. */
class OwnAuthorityTest {
    @TempDir
    Path folder;

    private record Issued(String name, KeyPair keys, X509Certificate certificate) {}

    /** @param padding makes the certificate longer by as many bytes */
    private static Issued issue(String name, String algorithm, Issued by, int days, int padding) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(algorithm.equals("RSA") ? 2048 : 256);
        KeyPair keys = generator.generateKeyPair();
        KeyPair signer = by == null ? keys : by.keys;
        var builder = new JcaX509v3CertificateBuilder(
                        new X500Name("CN=" + (by == null ? name : by.name)),
                        BigInteger.ONE,
                        Date.from(Instant.EPOCH),
                        Date.from(Instant.now().plus(Duration.ofDays(days))),
                        new X500Name("CN=" + name),
                        keys.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(!name.equals("node")))
                .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(new GeneralName[] {
                    new GeneralName(GeneralName.uniformResourceIdentifier, CertificateNames.NODE),
                    new GeneralName(GeneralName.uniformResourceIdentifier, "pad:x" + "x".repeat(padding))
                }));
        String signature = signer.getPrivate().getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        return new Issued(
                name,
                keys,
                new JcaX509CertificateConverter()
                        .getCertificate(
                                builder.build(new JcaContentSignerBuilder(signature).build(signer.getPrivate()))));
    }

    /** Keys are written as PKCS#1 and SEC1. */
    private static String pem(Object... objects) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object object : objects) {
                writer.writeObject(object);
            }
        }
        return text.toString();
    }

    /** With the curve, which the JDK leaves out of a key in SEC1. */
    private static String key(Issued of) throws IOException {
        var parameters = PrivateKeyInfo.getInstance(of.keys.getPrivate().getEncoded())
                .getPrivateKeyAlgorithm()
                .getParameters();
        return of.keys.getPrivate().getAlgorithm().equals("RSA")
                ? pem(of.keys.getPrivate())
                : pem(
                        new PemObject(
                                "EC PARAMETERS", parameters.toASN1Primitive().getEncoded()),
                        of.keys.getPrivate());
    }

    private CertificateFiles write(String authority, String certificate, String key) throws IOException {
        Files.writeString(folder.resolve("ca.crt"), authority);
        Files.writeString(folder.resolve("node.crt"), certificate);
        Files.writeString(folder.resolve("node.key"), key);
        return CertificateFiles.find(folder, "host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void shouldReadKeyAndChainFromOneFileInAnyEncoding(String algorithm) throws Exception {
        Issued root = issue("root", "EC", null, 9, 0);
        Issued node = issue("node", algorithm, root, 9, 0);
        String text = "\ufeffBag Attributes: M\u00fcller\n" + pem(root.certificate) + key(node) + pem(node.certificate)
                + "end";
        for (Charset encoding : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            Files.writeString(folder.resolve("ca.crt"), "\ufeff" + pem(root.certificate), encoding);
            Files.writeString(folder.resolve("node.crt"), text.replace("\n", "\r\n"), encoding);
            var read = CertificateFiles.find(folder, "host").read();
            assertThat(read.identity().chain()).containsExactly(node.certificate, root.certificate);
            assertThat(read.faults()).isEmpty();
        }
    }

    @Test
    void shouldNameWhatIsWrongWithAKey() throws Exception {
        Issued node = issue("node", "EC", null, 9, 0);
        String own = pem(node.certificate);
        assertThatThrownBy(write(own, own, pem(new PemObject("ENCRYPTED PRIVATE KEY", new byte[9])))::read)
                .hasMessageContaining("is encrypted");
        assertThatThrownBy(write(own, own, key(node).replace("KEY-----\n", "KEY-----\nProc-Type: 4,ENCRYPTED\n"))::read)
                .hasMessageContaining("is encrypted");
        assertThatThrownBy(write(own, own, key(issue("other", "RSA", null, 9, 0)))::read)
                .hasMessageContaining("does not belong");
        assertThatThrownBy(write(own, own, own)::read)
                .hasMessageContaining("no private key in PEM format, only CERTIFICATE");
        assertThatThrownBy(write(own, own, key(node).substring(0, 120))::read).hasMessageContaining("no END line");
        assertThatThrownBy(
                        write(own, own, pem(new PemObject("EC PRIVATE KEY", new byte[] {48, -124, 127, 1, 1, 1})))
                                ::read)
                .hasMessageContaining("damaged");
    }

    @Test
    void shouldExpireWithTheFirstCertificateOfItsOwnChain() throws Exception {
        Issued root = issue("root", "EC", null, 50, 0);
        Issued next = issue("next", "EC", null, 900, 0);
        for (int days : List.of(5, 500)) {
            Issued middle = issue("middle", "EC", root, days, 0);
            Issued node = issue("node", "EC", middle, 365, 0);
            assertThat(write(
                                    pem(root.certificate, next.certificate),
                                    pem(node.certificate, middle.certificate),
                                    key(node))
                            .read()
                            .expiry())
                    .isEqualTo((days == 5 ? middle : root)
                            .certificate
                            .getNotAfter()
                            .toInstant());
            assertThat(write(pem(root.certificate), pem(node.certificate), key(node))
                            .read()
                            .faults())
                    .singleElement()
                    .asString()
                    .contains("no chain");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_000})
    void shouldSignBrieflyWithALongChain(int padding) throws Exception {
        Issued root = issue("root", "EC", null, 9, 0);
        Issued middle = issue("middle", "EC", root, 9, 3_000);
        Issued node = issue("node", "EC", middle, 9, padding);
        byte[] text = {1, 2};
        try (NodeTls tls = new NodeTls(
                write(pem(root.certificate), pem(node.certificate, middle.certificate), key(node)), false)) {
            String signed = tls.signatures().sign(text);
            assertThat(signed).hasSizeLessThan(1_500);
            assertThat(tls.signatures().isOfNode(text, signed)).isTrue();
            assertThat(tls.signatures().isOfNode(new byte[1], signed)).isFalse();
        }
    }

    @Test
    void shouldSignWithAnAuthorityOfAnotherTool() throws Exception {
        Issued root = issue("root", "RSA", null, 9, 0);
        Files.writeString(folder.resolve("ca.crt"), pem(root.certificate));
        Files.writeString(folder.resolve("ca.key"), key(root));
        Files.createDirectories(folder.resolve("host/lost+found"));
        CertificateAuthority authority = CertificateAuthority.open(folder);
        assertThat(authority.has("host")).isFalse();

        authority.createNode("host", List.of("*.example"), Duration.ofDays(1));

        var read = CertificateFiles.find(folder, "host").read();
        assertThat(read.faults()).isEmpty();
        assertThat(CertificateNames.covers(read.identity().certificate(), "a.Example"))
                .isTrue();
        assertThat(CertificateNames.covers(read.identity().certificate(), "a.b.example"))
                .isFalse();
    }
}
