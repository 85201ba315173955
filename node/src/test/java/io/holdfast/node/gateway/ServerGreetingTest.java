package io.holdfast.node.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class ServerGreetingTest {
    private static final byte[] HELLO = "hello".getBytes(US_ASCII);

    private final EmbeddedChannel channel = new EmbeddedChannel();

    private void greetAndWait(byte... fromClient) {
        channel.freezeTime();
        ServerGreeting.send(channel, HELLO);
        if (fromClient.length > 0) {
            channel.writeInbound(Unpooled.wrappedBuffer(fromClient));
        }
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    @Test
    void shouldGreetInPlainTextBeforeTls() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        channel.pipeline().addLast(new SslHandler(engine));

        greetAndWait();

        assertThat(channel.<ByteBuf>readOutbound().toString(US_ASCII)).isEqualTo("hello");
    }

    @Test
    void shouldWaitForAHandshakeThatTheClientHasBegun() throws Exception {
        channel.pipeline()
                .addLast(new OptionalSslHandler(SslContextBuilder.forClient().build()));

        greetAndWait((byte) 22);

        assertThat(channel.outboundMessages()).isEmpty();
        channel.pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
        assertThat(channel.outboundMessages()).hasSize(1);
    }
}
