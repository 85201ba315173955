package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeaderMemoryTest {
    @Test
    void shouldCountManySmallHeadersButNotManyOrdinaryRequests() {
        AtomicLong taken = new AtomicLong();
        HeaderMemory memory = new HeaderMemory(taken::addAndGet);
        EmbeddedChannel channel =
                new EmbeddedChannel(new HttpServerCodec(memory.counting(new HttpDecoderConfig())), memory);

        for (int i = 0; i < 100; i++) {
            channel.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1\r\nHost: a\r\n\r\n", US_ASCII));
        }
        assertThat(taken).hasValue(0);

        channel.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(1_000), US_ASCII));
        assertThat(taken).hasValueGreaterThan(100_000);
        channel.finishAndReleaseAll();
    }
}
