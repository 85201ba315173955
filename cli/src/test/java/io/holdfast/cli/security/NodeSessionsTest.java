package io.holdfast.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.ratis.transport.TransportTls;
import io.holdfast.node.tls.CertificateFiles;
import io.holdfast.node.tls.NodeTls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A resumed TLS session shows no certificate, so it would outlive the certificate of a node, and its authority. */
class NodeSessionsTest {
    @Test
    void shouldLeaveNoSessionToResumeBetweenNodes(@TempDir Path folder) throws Exception {
        CertificateAuthority.open(folder).createNode("localhost", List.of(), Duration.ofDays(1));
        try (NodeTls tls = new NodeTls(CertificateFiles.find(folder, "localhost"), false)) {
            TransportTls raft = tls.forRaft();
            assertThat(shakeHands(raft.opened(), raft.accepted())).noneMatch(SSLSession::isValid);
            assertThat(shakeHands(tls.toNodes(), tls.forNodes())).noneMatch(SSLSession::isValid);
        }
    }

    private static List<SSLSession> shakeHands(SslContext from, SslContext to) {
        SslHandler client = from.newHandler(ByteBufAllocator.DEFAULT, "localhost", 1);
        SslHandler server = to.newHandler(ByteBufAllocator.DEFAULT);
        List<EmbeddedChannel> ends = List.of(new EmbeddedChannel(client), new EmbeddedChannel(server));
        for (int turn = 0; turn < 10; turn++) {
            Queue<Object> sent = ends.get(turn % 2).outboundMessages();
            while (!sent.isEmpty()) {
                ends.get(1 - turn % 2).writeInbound(sent.poll());
            }
        }
        assertThat(List.of(client, server))
                .allMatch(end -> end.handshakeFuture().isSuccess());
        return List.of(client.engine().getSession(), server.engine().getSession());
    }
}
