package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.Caller;
import io.holdfast.node.server.SocketSink;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import org.junit.jupiter.api.Test;

class CommandConnectionTest implements CommandConnection.Protocol {
    @Test
    void shouldIdentifyItsClientAgainWhenTlsHasBegun() throws Exception {
        EmbeddedGateways node = new EmbeddedGateways(true);
        node.withRouter();
        EmbeddedChannel channel = new EmbeddedChannel();
        CommandConnection connection = node.connectCommands(channel, opened -> this);
        connection.offerTls(SslContextBuilder.forClient().build());
        Caller inPlainText = connection.context().caller();

        connection.startTls();

        assertThat(connection.context().caller()).isNotSameAs(inPlainText);
        assertThat(channel.pipeline().toMap().values())
                .<Class<?>>map(Object::getClass)
                .containsSubsequence(SocketSink.class, SslHandler.class, CertificateExpiryCheck.class);
        channel.finishAndReleaseAll();
    }

    @Override
    public void opened() {}

    @Override
    public int read(ByteBuf arrived) {
        return 0;
    }

    @Override
    public void loginTimedOut() {}

    @Override
    public void closed() {}
}
