package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Netty's codec is the client. */
class WebSocketFramesTest {
    private static final long SEED = Seeds.first();

    private final Random random = new Random(SEED);
    private final EmbeddedChannel server = new EmbeddedChannel();
    private final EmbeddedChannel client =
            new EmbeddedChannel(new WebSocket13FrameEncoder(true), new WebSocket13FrameDecoder(false, false, 1 << 20));
    private final ByteArrayOutputStream arrived = new ByteArrayOutputStream();
    private CommandConnection connection;
    /** The protocol waits for it after its next read. */
    private CompletableFuture<Void> pause;

    private final class Collector implements CommandConnection.Protocol {
        @Override
        public void opened() {}

        @Override
        public int read(ByteBuf bytes) {
            arrived.writeBytes(ByteBufUtil.getBytes(bytes));
            bytes.skipBytes(bytes.readableBytes());
            if (pause != null && !pause.isDone()) {
                connection.pauseUntil(pause);
            }
            return 0;
        }

        @Override
        public void loginTimedOut() {}

        @Override
        public void closed() {}
    }

    @BeforeEach
    void connect() {
        EmbeddedGateways node = new EmbeddedGateways(false);
        node.withRouter();
        connection = node.connectCommands(server, opened -> new Collector(), new WebSocketBinding(List.of(), true));
    }

    @AfterEach
    void release() {
        server.finishAndReleaseAll();
        client.finishAndReleaseAll();
    }

    private ByteBuf encoded(WebSocketFrame... frames) {
        client.writeOutbound((Object[]) frames);
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf part = client.readOutbound(); part != null; part = client.readOutbound()) {
            all.writeBytes(part);
            part.release();
        }
        return all;
    }

    /** The kind and the size of each frame that the client gets, and the code of a close. */
    private List<String> answers() {
        server.runPendingTasks();
        for (ByteBuf bytes = server.readOutbound(); bytes != null; bytes = server.readOutbound()) {
            client.writeInbound(bytes);
        }
        List<String> answers = new ArrayList<>();
        for (WebSocketFrame frame = client.readInbound(); frame != null; frame = client.readInbound()) {
            answers.add(frame.getClass().getSimpleName().replace("WebSocketFrame", " ")
                    + (frame instanceof CloseWebSocketFrame close
                            ? close.statusCode()
                            : frame.content().readableBytes()));
            frame.release();
        }
        return answers;
    }

    @Test
    void shouldPassOnThePayloadOfAnyFragmentsFromAnySplit() {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        List<ByteBuf> payloads = new ArrayList<>();
        for (int size : List.of(0, 125, 126, 65_535, 65_536)) {
            byte[] bytes = new byte[size];
            random.nextBytes(bytes);
            sent.writeBytes(bytes);
            payloads.add(Unpooled.wrappedBuffer(bytes));
        }
        ByteBuf input = encoded(
                new TextWebSocketFrame(payloads.get(0)),
                new BinaryWebSocketFrame(false, 0, payloads.get(1)),
                new PingWebSocketFrame(Unpooled.wrappedBuffer(new byte[3])),
                new ContinuationWebSocketFrame(false, 0, payloads.get(2)),
                new ContinuationWebSocketFrame(true, 0, payloads.get(3)),
                new BinaryWebSocketFrame(payloads.get(4)));

        while (input.isReadable()) {
            server.writeInbound(
                    input.readBytes(Math.min(input.readableBytes(), 1 + random.nextInt(1 << random.nextInt(12)))));
        }

        assertThat(arrived.toByteArray()).as("seed %d", SEED).isEqualTo(sent.toByteArray());
        assertThat(answers()).containsExactly("Pong 3");
    }

    @Test
    void shouldSendEachFrameAsAMessageAndAsTextIfItCan() {
        connection.output().answer(new byte[125]);
        connection.output().delivery(new byte[70_000], 126);
        connection.output().message(new byte[65_534], new byte[1], new byte[] {-1});
        connection.close();

        assertThat(answers()).containsExactly("Text 125", "Text 126", "Binary 65536", "Close 1000");
    }

    @Test
    void shouldHandleWhatHasArrivedBeforeTheClientsClose() {
        pause = new CompletableFuture<>();
        server.writeInbound(
                encoded(new TextWebSocketFrame("a"), new TextWebSocketFrame("b"), new CloseWebSocketFrame()));
        assertThat(answers()).isEmpty();

        pause.complete(null);

        assertThat(answers()).containsExactly("Close 1000");
        assertThat(arrived.toByteArray()).containsExactly('a', 'b');
    }

    /** Without a mask, with a reserved bit, an unknown opcode, a stray continuation, a long ping, a negative length. */
    @ParameterizedTest
    @ValueSource(strings = {"8100", "c180", "8380", "8080", "89fe", "82ffffffffffffffffff00000000"})
    void shouldCloseAfterAnInvalidFrame(String hex) {
        server.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));

        assertThat(answers()).containsExactly("Close 1002");
        assertThat(server.isActive()).isFalse();
    }

    @Test
    void shouldNotInterruptALargeMessageWithAPongOrTheClose() {
        connection.output().delivery(new byte[5], List.of(ByteString.copyFrom(new byte[900_000])));
        server.writeInbound(encoded(new PingWebSocketFrame(), new CloseWebSocketFrame()));

        assertThat(answers()).containsExactly("Text 900005", "Pong 0", "Close 1000");
    }
}
