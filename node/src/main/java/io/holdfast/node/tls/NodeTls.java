package io.holdfast.node.tls;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.ratis.transport.TransportTls;
import io.holdfast.pem.Identity;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encryption for all ports of a node. Connections between nodes are accepted only with the certificate of a node on both sides. Reads
 * the files again every ten seconds: new connections use what they contain then. Files that cannot be read or do not fit
 * together are ignored until they do. Thread-safe.
 */
public final class NodeTls implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final long RELOAD_SECONDS = 10;
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final CertificateFiles files;
    private final boolean acceptsPlaintext;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final AdvancedTlsX509TrustManager clientTrust;
    private final AdvancedTlsX509TrustManager nodeTrust;
    private final NodeSignatures signatures = new NodeSignatures(this::certificates);
    private volatile NodeCertificates certificates;
    private volatile BooleanSupplier allNodesAccept = () -> false;
    private final ScheduledExecutorService reloader =
            Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons("certificates"));

    /**
     * @param acceptsPlaintext whether to accept unencrypted connections too, while a cluster changes to encryption
     * @throws IOException if the files are unreadable or invalid
     */
    public NodeTls(CertificateFiles files, boolean acceptsPlaintext) throws IOException {
        this.files = files;
        this.acceptsPlaintext = acceptsPlaintext;
        try {
            clientTrust = AdvancedTlsX509TrustManager.newBuilder()
                    .setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION)
                    .build();
            nodeTrust = AdvancedTlsX509TrustManager.newBuilder()
                    .setVerification(Verification.CERTIFICATE_AND_HOST_NAME_VERIFICATION)
                    .setSslSocketAndEnginePeerVerifier(new NodesOnly())
                    .build();
            certificates = load();
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            reloader.shutdownNow();
            throw new IOException("security.certificates: " + e.getMessage(), e);
        }
        reloader.scheduleWithFixedDelay(this::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
    }

    private NodeCertificates load() throws IOException, GeneralSecurityException {
        NodeCertificates read = files.read();
        X509Certificate[] authorities = read.authorities().toArray(X509Certificate[]::new);
        clientTrust.updateTrustCredentials(authorities);
        nodeTrust.updateTrustCredentials(authorities);
        Identity identity = read.identity();
        keys.updateIdentityCredentials(identity.chain().toArray(X509Certificate[]::new), identity.key());
        signatures.remember(identity.chain());
        return read;
    }

    private void reload() {
        try {
            certificates = load();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            LOG.warn("the node keeps its old certificates: {}", e.toString());
        }
    }

    private NodeCertificates certificates() {
        return certificates;
    }

    /** When the node needs new certificates. */
    public Instant expiry() {
        return certificates.expiry();
    }

    /**
     * Sets the condition under which connections to other nodes are encrypted while the cluster changes to encryption. Before this call,
     * they are not encrypted during the change.
     */
    public void useOnceAllNodesAccept(BooleanSupplier allNodesAccept) {
        this.allNodesAccept = allNodesAccept;
    }

    /** Whether new connections to other nodes are encrypted. */
    public boolean isUsed() {
        return !acceptsPlaintext || allNodesAccept.getAsBoolean();
    }

    /** For the port of clients, who may have a certificate. */
    public SslContext forClients() throws IOException {
        return ResumedSessions.checkedAgainst(
                this::certificates,
                grpc(SslContextBuilder.forServer(keys).trustManager(clientTrust).clientAuth(ClientAuth.OPTIONAL)));
    }

    /** For the port of nodes. */
    public SslContext forNodes() throws IOException {
        return grpc(SslContextBuilder.forServer(keys).trustManager(nodeTrust).clientAuth(ClientAuth.REQUIRE));
    }

    /** For connections to the ports of other nodes. */
    public SslContext toNodes() throws IOException {
        return grpc(SslContextBuilder.forClient().keyManager(keys).trustManager(nodeTrust));
    }

    private static SslContext grpc(SslContextBuilder builder) throws IOException {
        return GrpcSslContexts.configure(builder, SslProvider.JDK)
                .protocols(PROTOCOLS)
                .build();
    }

    /** For Raft. */
    public TransportTls forRaft() throws IOException {
        return new TransportTls(
                SslContextBuilder.forServer(keys)
                        .trustManager(nodeTrust)
                        .clientAuth(ClientAuth.REQUIRE)
                        .sslProvider(SslProvider.JDK)
                        .protocols(PROTOCOLS)
                        .build(),
                SslContextBuilder.forClient()
                        .keyManager(keys)
                        .trustManager(nodeTrust)
                        .sslProvider(SslProvider.JDK)
                        .protocols(PROTOCOLS)
                        .build(),
                acceptsPlaintext,
                this::isUsed);
    }

    /** For clients that speak another protocol than gRPC, who may have a certificate. */
    public SslContext forGateways() throws IOException {
        SslContext port = SslContextBuilder.forServer(keys)
                .trustManager(clientTrust)
                .clientAuth(ClientAuth.OPTIONAL)
                .sslProvider(SslProvider.JDK)
                .protocols(PROTOCOLS)
                .build();
        return ResumedSessions.checkedAgainst(this::certificates, port);
    }

    /** Signatures that all nodes of the cluster recognize. */
    public NodeSignatures signatures() {
        return signatures;
    }

    @Override
    public void close() {
        reloader.shutdownNow();
    }

    private final class NodesOnly implements SslSocketAndEnginePeerVerifier {
        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            verify(chain);
        }

        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            verify(chain);
            // Nodes resume no sessions. This does not work for clients with TLS 1.2, whom Java has promised a ticket.
            engine.getHandshakeSession().invalidate();
        }

        private void verify(X509Certificate[] chain) throws CertificateException {
            CertificateNames.checkNode(chain);
            signatures.remember(List.of(chain));
        }
    }
}
