package io.holdfast.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections between nodes do not ask Java for a proxy. */
class NoProxyTest {
    private final ProxySelector usual = ProxySelector.getDefault();
    private final List<URI> asked = new CopyOnWriteArrayList<>();
    private ServerSocket node;

    @BeforeEach
    void watch() throws IOException {
        node = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                if (target.getPort() == node.getLocalPort()) {
                    asked.add(target);
                }
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException cause) {}
        });
    }

    @AfterEach
    void restore() throws IOException {
        ProxySelector.setDefault(usual);
        node.close();
    }

    @Test
    void shouldCallANodeDirectly() throws IOException {
        try (NodeChannels channels = new NodeChannels(null, () -> "")) {
            channels.to("127.0.0.1:" + node.getLocalPort()).getState(true);
            node.accept().close();
        }
        assertThat(asked).isEmpty();
    }

    @Test
    void shouldWatchAPortDirectly() {
        InetSocketAddress port = new InetSocketAddress(node.getInetAddress(), node.getLocalPort());
        assertThat(PortWatch.isDeserted(port, () -> false)).isFalse();
        assertThat(asked).isEmpty();
    }
}
