package io.holdfast.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which requests run on the event loop. Each is a line: its first word tells whether it looks quick, its last word whether it is. */
class QuickRequestsTest implements GatewayConnection.Protocol {
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final GatewayConnection connection =
            new EmbeddedGateways(false).connect(channel, opened -> this, pool::add);
    private final List<String> started = new ArrayList<>();
    private final List<ClientRequest> requests = new ArrayList<>();
    private int flushes;

    @Override
    public int frameBytes(ByteBuf head) {
        return head.bytesBefore((byte) '\n') + 1;
    }

    @Override
    public boolean mayBeQuick(ByteBuf frame) {
        return frame.toString(UTF_8).startsWith("quick");
    }

    @Override
    public void receive(ClientRequest request) {
        String line = request.bytes().toString(UTF_8).strip();
        requests.add(request);
        connection.admit(
                request,
                new GatewayConnection.Usage(0, false, false),
                () -> line.endsWith("quick"),
                () -> started.add(line));
    }

    @Override
    public void closed() {}

    private void send(String text) {
        channel.writeInbound(Unpooled.wrappedBuffer(text.getBytes(UTF_8)));
    }

    @Test
    void shouldStartQuickRequestsWithoutThePool() {
        send("quick\nquick\n");

        assertThat(started).hasSize(2);
        assertThat(pool).isEmpty();
    }

    @Test
    void shouldLetNoQuickRequestOvertakeAnother() {
        send("quick but slow\nquick\nslow\nquick again quick\n");
        assertThat(started).isEmpty();

        pool.remove().run();

        assertThat(started).containsExactly("quick but slow", "quick", "slow", "quick again quick");
    }

    @Test
    void shouldFlushOnceForAllResponsesThatAreReady() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                flushes++;
                context.flush();
            }
        });
        send("quick\n".repeat(3));

        requests.forEach(request -> request.response().complete(Unpooled.copiedBuffer("ok", UTF_8)));
        channel.runPendingTasks();

        assertThat(channel.outboundMessages()).hasSize(3);
        assertThat(flushes).isOne();
    }
}
