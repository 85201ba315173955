package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.TestResponses;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpConnectionTest {
    private static final Timeouts TIMEOUTS =
            new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(3), Duration.ofSeconds(4));
    private static final int BODY_BYTES_MAX = 10_000;

    private final List<String> received = new ArrayList<>();
    /** What {@code /wait} answers. */
    private final CompletableFuture<Answer> later = new CompletableFuture<>();

    private final TestInbound inbound = new TestInbound(1 << 20, 1 << 20);
    private final Deque<Runnable> otherThread = new ArrayDeque<>();
    private EmbeddedChannel channel;

    @BeforeEach
    void connect() {
        channel = connection();
    }

    private EmbeddedChannel connection() {
        EmbeddedChannel one = new EmbeddedChannel();
        one.freezeTime();
        one.pipeline()
                .addLast(
                        new HttpServerCodec(new HttpDecoderConfig()
                                .setMaxInitialLineLength(200)
                                .setMaxHeaderSize(500)),
                        new HttpConnection(
                                new ClientSocket(one, new UserConnections(), inbound.memory, TestResponses.ample()),
                                this::open,
                                TIMEOUTS,
                                Runnable::run));
        one.pipeline().fireChannelActive();
        return one;
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private Pages.Opened open(RequestHead head) {
        if (head.headers().contains("Slow")) {
            head.headers().remove("Slow"); // each thread counts as the loop of an embedded channel
            WouldBlock.leaveEventLoop(head, otherThread::add);
        }
        if (head.path().equals("/refused")) {
            throw Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, "wait", Duration.ofSeconds(7));
        }
        return new Pages.Opened(BODY_BYTES_MAX, body -> {
            received.add(head.path() + " " + new String(body, UTF_8));
            if (head.path().equals("/broken")) {
                throw new IllegalStateException("a defect");
            }
            return head.path().equals("/wait")
                    ? later
                    : CompletableFuture.completedFuture(Answer.text(200, "answer to " + head.path()));
        });
    }

    private String send(String text) {
        return send(channel, text);
    }

    private static String send(EmbeddedChannel to, String text) {
        to.writeInbound(Unpooled.copiedBuffer(text, UTF_8));
        return read(to);
    }

    /** All that was sent to the client since the last call. */
    private static String read(EmbeddedChannel from) {
        from.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = from.readOutbound(); part != null; part = from.readOutbound()) {
            text.append(part.toString(UTF_8));
            part.release();
        }
        return text.toString();
    }

    private void pass(Duration time) {
        channel.advanceTimeBy(time.toMillis(), java.util.concurrent.TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }

    @Test
    void shouldKeepBodiesAndTheOrderWhileAnotherThreadDecides() {
        String rest = " HTTP/1.1\r\nSlow: yes\r\nContent-Length: 2\r\n\r\nhi";
        assertThat(send("POST /a" + rest + "POST /refused" + rest + "GET /c HTTP/1.1\r\n\r\n"))
                .isEmpty();
        assertThat(channel.config().isAutoRead()).isFalse();

        otherThread.remove().run();
        assertThat(read(channel)).contains("answer to /a");
        otherThread.remove().run();

        assertThat(read(channel)).containsSubsequence("OVERLOADED", "answer to /c");
        assertThat(received).containsExactly("/a hi", "/c ");
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void shouldAskForTheBodyOnlyAfterAnotherThreadHasDecided() {
        assertThat(send("POST /a HTTP/1.1\r\nSlow: yes\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n"))
                .isEmpty();

        otherThread.remove().run();

        assertThat(read(channel)).startsWith("HTTP/1.1 100");
        assertThat(send("hi")).contains("answer to /a");
    }

    @Test
    void shouldAnswerPipelinedRequestsInTheirOrder() {
        String answers = send(
                "GET /wait HTTP/1.1\r\n\r\nPOST /b HTTP/1.1\r\nContent-Length: 2\r\n\r\nhiGET /c HTTP/1.1\r\n\r\n");
        assertThat(answers).isEmpty();
        assertThat(received).containsExactly("/wait ");

        later.complete(Answer.text(200, "first"));

        assertThat(read(channel)).containsSubsequence("first", "answer to /b", "answer to /c");
        assertThat(received).containsExactly("/wait ", "/b hi", "/c ");
        assertThat(channel.isOpen()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "400, 'nonsense\r\n\r\n'",
        "400, 'GET /a HTTP/1.1\r\nContent-Length: -1\r\n\r\n'",
        "400, 'POST /a HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n'",
        "400, 'POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n\r\n'",
    })
    void shouldCloseAfterWhatIsNotHttp(int status, String request) {
        assertThat(send(request)).startsWith("HTTP/1.1 " + status).contains("application/problem+json");
        assertThat(channel.isOpen()).isFalse();
        assertThat(received).isEmpty();
    }

    @Test
    void shouldLimitLinesAndHeaders() {
        assertThat(send("GET /" + "a".repeat(300) + " HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 414");
        assertThat(send(connection(), "GET / HTTP/1.1\r\na: " + "b".repeat(600) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431");
    }

    @Test
    void shouldRefuseTooLargeBodiesAndGoOn() {
        assertThat(send("POST /a HTTP/1.1\r\nContent-Length: 10001\r\n\r\n")).isEmpty();
        assertThat(send("x".repeat(10_001))).startsWith("HTTP/1.1 413");
        assertThat(send("POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2711\r\n" + "x".repeat(10_001)
                        + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 413");
        assertThat(send("GET /b HTTP/1.1\r\n\r\n")).contains("answer to /b");
        assertThat(received).containsExactly("/b ");
    }

    @Test
    void shouldNotSkipMoreThanNecessary() {
        assertThat(send("POST /a HTTP/1.1\r\nContent-Length: 999999999\r\n\r\n"))
                .startsWith("HTTP/1.1 413");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldLimitTheBodiesOfAllConnections() {
        EmbeddedChannel other = connection();
        Runnable release = inbound.exhaustRequests();
        String allButOneByte = "POST /a HTTP/1.1\r\nContent-Length: 9000\r\n\r\n" + "x".repeat(8_999);

        assertThat(send(allButOneByte + "x")).isEmpty();
        assertThat(send(other, "POST /login HTTP/1.1\r\nContent-Length: 2\r\n\r\nme"))
                .contains("answer to /login");

        release.run();
        assertThat(read(channel)).contains("answer to /a");
        // A client that goes away gives its memory back.
        assertThat(send(other, allButOneByte)).isEmpty();
        other.finishAndReleaseAll();
        assertThat(inbound.used()).isZero();
    }

    @Test
    void shouldAskForTheBodyOnlyIfItAcceptsTheRequest() {
        String expecting = " HTTP/1.1\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n";
        assertThat(send("POST /a" + expecting)).startsWith("HTTP/1.1 100");
        assertThat(send("hi")).contains("answer to /a");
        assertThat(send("POST /refused" + expecting))
                .startsWith("HTTP/1.1 503")
                .contains("Retry-After: 7", "\"reason\":\"OVERLOADED\"", "\"outcome\":\"NOT_APPLIED\"");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldAnswerDespiteADefect() {
        assertThat(send("GET /broken HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 500")
                .contains("\"reason\":\"INTERNAL\"");
        assertThat(send("GET /b HTTP/1.1\r\n\r\n")).contains("answer to /b");
    }

    @Test
    void shouldCloseConnectionsThatSendTooSlowly() {
        send("GET / HT");
        pass(Duration.ofMillis(900));
        assertThat(channel.isOpen()).isTrue();
        pass(Duration.ofMillis(200));
        assertThat(channel.isOpen()).isFalse();

        channel = connection();
        assertThat(send("GET /b HTTP/1.1\r\n\r\n")).contains("answer to /b");
        pass(Duration.ofMillis(1900));
        send("POST /c HTTP/1.1\r\nContent-Length: 10\r\n\r\n1");
        pass(Duration.ofMillis(2900));
        assertThat(channel.isOpen()).isTrue();
        send("2");
        pass(Duration.ofHours(1));
        assertThat(channel.isOpen()).as("a body has no deadline").isTrue();
        inbound.pass(Duration.ofSeconds(31));
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldSendOnlyTheHeadersOfAStreamIfAsked() {
        later.complete(Answer.events(stream -> stream.send("an event")));
        assertThat(send("HEAD /wait HTTP/1.1\r\n\r\n"))
                .contains("text/event-stream")
                .doesNotContain("an event");
        assertThat(send("GET /wait HTTP/1.1\r\n\r\n")).contains("text/event-stream", "an event");
    }

    @Test
    void shouldWaitForAnswersThatTakeTime() {
        send("GET /wait HTTP/1.1\r\n\r\n");
        pass(Duration.ofHours(1));
        later.complete(Answer.text(200, "at last"));
        assertThat(read(channel)).contains("at last");
    }

    @Test
    void shouldDecompressBodies() throws IOException {
        assertThat(sendGzip(gzip("x".repeat(BODY_BYTES_MAX)))).startsWith("HTTP/1.1 200");
        assertThat(sendGzip(Bytes.concat(gzip("two "), gzip("members")))).startsWith("HTTP/1.1 200");
        assertThat(sendGzip(new byte[0])).startsWith("HTTP/1.1 200");

        assertThat(received).containsExactly("/a " + "x".repeat(BODY_BYTES_MAX), "/a two members", "/a ");
    }

    @Test
    void shouldLimitDecompressedBodies() throws IOException {
        assertThat(sendGzip(gzip("x".repeat(BODY_BYTES_MAX + 1)))).startsWith("HTTP/1.1 413");
        Runnable release = inbound.exhaustRequests();
        assertThat(sendGzip(gzip("x".repeat(6_000)))).startsWith("HTTP/1.1 503");
        release.run();

        assertThat(received).isEmpty();
        assertThat(inbound.used()).isZero();
    }

    @Test
    void shouldRefuseDamagedGzip() throws IOException {
        byte[] whole = gzip("a record");

        assertThat(sendGzip(Arrays.copyOf(whole, whole.length - 1))).startsWith("HTTP/1.1 400");
        assertThat(sendGzip("plain".getBytes(UTF_8))).startsWith("HTTP/1.1 400");
        assertThat(received).isEmpty();
    }

    private String sendGzip(byte[] body) {
        send("POST /a HTTP/1.1\r\nContent-Encoding: GZIP\r\nContent-Length: " + body.length);
        channel.writeInbound(Unpooled.wrappedBuffer("\r\n\r\n".getBytes(UTF_8), body));
        return read(channel);
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }
}
