package io.holdfast.node.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientProtocolTest {
    @ParameterizedTest
    @CsvSource({"PRI * HTTP/2.0, GRPC", "PUT /v1, HTTP_1", "DELETE /v1, HTTP_1", "P, UNDECIDED", "nonsense, GRPC"})
    void shouldRecognizePlainText(String text, ClientProtocol expected) {
        assertThat(ClientProtocol.of(Unpooled.copiedBuffer(text, US_ASCII))).isEqualTo(expected);
    }

    @Test
    void shouldLeaveEachClientThatOffersHttp2ToGrpc() throws Exception {
        assertThat(ClientProtocol.of(hello("h2"))).isEqualTo(ClientProtocol.GRPC);
        assertThat(ClientProtocol.of(hello("http/1.1", "h2"))).isEqualTo(ClientProtocol.GRPC);
        assertThat(ClientProtocol.of(hello("http/1.1"))).isEqualTo(ClientProtocol.HTTP_1);
        assertThat(ClientProtocol.of(hello())).isEqualTo(ClientProtocol.HTTP_1);
    }

    @Test
    void shouldNotDecideForHttp1ByAPartOfAHello() throws Exception {
        ByteBuf hello = hello("h2");

        for (int bytes = 5; bytes < hello.readableBytes(); bytes++) {
            ByteBuf part = hello.copy(0, bytes);
            assertThat(ClientProtocol.of(part)).isEqualTo(ClientProtocol.UNDECIDED);
            ByteBuf shorterRecord = part.setShort(3, bytes - 5);
            assertThat(ClientProtocol.of(shorterRecord)).isEqualTo(ClientProtocol.GRPC);
        }
    }

    private static ByteBuf hello(String... protocols) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        engine.setSSLParameters(parameters);
        ByteBuffer sent = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), sent);
        return Unpooled.wrappedBuffer(sent.flip());
    }
}
