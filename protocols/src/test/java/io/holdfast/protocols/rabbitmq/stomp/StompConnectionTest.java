package io.holdfast.protocols.rabbitmq.stomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.message.BrokerDeclarations.Declared;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.node.message.ContentMemory;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.TypedValues;
import io.holdfast.protocols.queues.channel.ScriptedBroker;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.TypedValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dialogues with a broker that answers when the test says so. In their text, {@code |} stands for LF and {@code ^} for NUL. */
class StompConnectionTest {
    private static final int MEMORY_BYTES = 400_000;

    private final EmbeddedGateways node = new EmbeddedGateways(false);
    private final ScriptedBroker broker = new ScriptedBroker();
    private final ContentMemory memory = new ContentMemory(MemoryShare.of(MEMORY_BYTES));
    private final GatewayMetrics metrics = GatewayMetrics.of(new MetricRegistry(), "stomp");
    private boolean hasOnlyRoot = true;
    private final List<String> namespaces = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final StompGateway gateway = new StompGateway(new StompGateway.Shared(
            (contexts, namespace, revoked) -> {
                namespaces.add(namespace);
                return namespace.equals("/")
                        ? CompletableFuture.completedFuture(broker.session)
                        : CompletableFuture.failedFuture(
                                Refusal.of(ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND, "create it"));
            },
            new ClusterHosts(Set.of("node-1.example.com", "proxy:8443"), () -> hasOnlyRoot),
            1 << 20,
            memory,
            metrics,
            false));
    private String session = "";

    @BeforeEach
    void open() {
        node.withRouter();
        channel.freezeTime();
        node.connectCommands(channel, gateway);
    }

    @AfterEach
    void shouldLeaveNothingBehind() {
        channel.finishAndReleaseAll();
        assertThat(List.of(
                        memory.used(),
                        node.inbound.memory.uploads().used(),
                        metrics.connections().getCount(),
                        metrics.consumers().getCount()))
                .containsOnly(0L);
    }

    private String connect(String headers) {
        String answer = say("CONNECT|" + headers + "|^");
        session = answer.replaceFirst(".*\\|session:([^|]*)\\|.*", "$1");
        return answer;
    }

    private void connect() {
        assertThat(connect("accept-version:1.2|")).startsWith("CONNECTED|");
    }

    /** Returns the answer. {@code $} stands for what all ids of messages begin with. */
    private String say(String text) {
        String frames = text.replace("$", session + "@@").replace('|', '\n').replace('^', '\0');
        channel.writeInbound(Unpooled.copiedBuffer(frames, ISO_8859_1));
        return read();
    }

    private String read() {
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            text.append(bytes.toString(ISO_8859_1));
            bytes.release();
        }
        return text.toString().replace('\n', '|').replace('\0', '^').replace(session + "@@", "$");
    }

    private String after(Duration time) {
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runScheduledPendingTasks();
        return read();
    }

    private String complete(Object result) {
        broker.lastRequest().complete(result);
        return read();
    }

    private static Declared declared(String queue) {
        return new Declared(queue, QueueCounts.getDefaultInstance());
    }

    private String consuming() {
        return complete((QueueConsumer) () -> CompletableFuture.completedFuture(null));
    }

    private String deliver(String... names) {
        broker.receiver.receive(
                Stream.of(names).map(name -> broker.held(name, 0)).toList());
        return read();
    }

    private void subscribeAndGet(String mode, String... names) {
        connect();
        say("SUBSCRIBE|id:s|destination:/amq/queue/q|ack:" + mode + "||^");
        consuming();
        deliver(names);
        broker.calls.clear();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "login: guest|passcode: guest|; |version:1.0|",
                "accept-version:1.0,1.1,2.0|; |version:1.1|",
                "accept-version:1.2, 1.1|heart-beat:10,2500|; |heart-beat:2500,1000|version:1.2|",
                "accept-version:2.0|; ERROR|message:Version mismatch|content-type:text/plain|version:1.0,1.1,1.2|",
                "heart-beat:1|; ERROR|message:Bad CONNECT|",
                "host:/missing|; ERROR|message:Bad CONNECT|"
            })
    void shouldAgreeOnTheTermsOrClose(String headers, String expected) {
        assertThat(connect(headers)).contains(expected);
        assertThat(channel.isActive()).isEqualTo(!expected.startsWith("ERROR"));
    }

    @Test
    void shouldTakeAnUnknownHostForTheNameOfTheMachine() {
        assertThat(connect("host:broker.example.com|")).startsWith("CONNECTED|");
        assertThat(namespaces).containsExactly("broker.example.com", "/");
    }

    @ParameterizedTest
    @CsvSource({
        "shpo, ERROR",
        "shop.eu, ERROR",
        "shop:eu, ERROR",
        "localhost, CONNECTED",
        "10.0.0.7, CONNECTED",
        "10.0.0.7:61613, CONNECTED",
        "::1, CONNECTED",
        "[::1], CONNECTED",
        "Node-1.example.com, CONNECTED",
        "proxy, CONNECTED"
    })
    void shouldTakeOnlyAddressesAndOwnNamesForTheRootBesideOtherVirtualHosts(String host, String answer) {
        hasOnlyRoot = false;

        assertThat(connect("host:" + host + "|")).startsWith(answer + "|");
    }

    @Test
    void shouldHandleNothingBeforeConnect() {
        assertThat(say("SEND|destination:/topic/a||^")).startsWith("ERROR|message:Illegal command|");
        assertThat(broker.calls).isEmpty();
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void shouldCloseAConnectionThatNeverConnects() {
        assertThat(after(StompConnection.CONNECT_TIME_MAX)).startsWith("ERROR|message:Bad CONNECT|");
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void shouldBeatAndCloseAfterSilenceUnlessTheNodeKeepsTheClientWaiting() {
        connect("accept-version:1.2|heart-beat:1000,2000|");
        Duration second = Duration.ofSeconds(1);
        say("SUBSCRIBE|id:s|destination:/amq/queue/q||^");
        assertThat(List.of(after(second), after(second), after(second), after(second)))
                .containsOnly("|");

        consuming();
        assertThat(after(second)).isEqualTo("|");
        say("|");
        assertThat(after(second) + after(second)).isEqualTo("||");
        assertThat(after(second)).contains("ERROR|message:Heart-beat timeout|");
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void shouldAnswerInOrderWhenTheMessagesAreStored() {
        connect();
        assertThat(say("SEND|destination:/topic/a|receipt:1||^SEND|destination:/topic/b|receipt:2||^"
                        + "NONSENSE|receipt:3||^BEGIN|transaction:t|receipt:4||^"))
                .isEmpty();

        broker.publishes.get(1).complete(Published.NOT_STORED);
        assertThat(read()).isEmpty();
        broker.publishes.get(0).complete(Published.STORED);

        assertThat(read())
                .startsWith("RECEIPT|receipt-id:1||^|ERROR|message:Message not stored|")
                .containsSubsequence("receipt-id:2|", "ERROR|message:Bad command|", "receipt-id:3|")
                .endsWith("RECEIPT|receipt-id:4||^|");
    }

    @Test
    void shouldReportAMessageWithoutReceiptThatIsNotStored() {
        connect();
        say("SEND|destination:/exchange/x/a||^");

        broker.publishes.get(0).complete(Published.NOT_STORED);

        assertThat(read()).startsWith("ERROR|message:Message not stored|");
    }

    @Test
    void shouldDeclareAQueueOnceAndAgainAfterItWasDeleted() {
        connect();
        String send = "SEND|destination:/queue/q|x-message-ttl:5|receipt:r||^";
        say(send + send);
        assertThat(broker.calls).singleElement().asString().contains("declareQueue", "durable: true", "int64: 5");
        complete(declared("q"));
        broker.publishes.get(0).complete(Published.STORED);
        broker.publishes.get(1).complete(Published.UNROUTED);

        assertThat(read()).startsWith("RECEIPT|receipt-id:r||^|ERROR|message:Message not stored|");
        say(send);
        assertThat(broker.requests).hasSize(2);
    }

    @Test
    void shouldHandleNoFrameAfterARefusalButAnswerTheEarlierOnes() {
        connect();
        say(
                "SEND|destination:/topic/a|receipt:1||^SEND|destination:/queue/q|durable:false||^SEND|destination:/topic/b||^");
        broker.lastRequest()
                .completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_DECLARATION_MISMATCH, "differs"));
        assertThat(read()).isEmpty();

        broker.publishes.get(0).complete(Published.STORED);

        assertThat(read())
                .startsWith("RECEIPT|receipt-id:1||^|ERROR|message:precondition_failed|")
                .contains("PRECONDITION_FAILED - differs");
        assertThat(broker.publishes).hasSize(1);
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void shouldStopReadingWhileTheBrokerOrTheAnswersAreBehind() {
        connect();
        String send = "SEND|destination:/topic/a|receipt:" + "r".repeat(30_000) + "||^";
        broker.pause = new CompletableFuture<>();
        say(send.repeat(50));
        assertThat(broker.publishes).hasSize(1);

        broker.pause.complete(null);
        read();
        assertThat(broker.publishes).hasSize(35);

        List.copyOf(broker.publishes).forEach(result -> result.complete(Published.STORED));
        read();
        assertThat(broker.publishes).hasSize(50);
    }

    @Test
    void shouldConfirmASubscriptionBeforeItsFirstMessage() {
        connect();
        say("SUBSCRIBE|id:s|destination:/amq/queue/q|receipt:r||^");

        assertThat(deliver("q")).isEmpty();
        assertThat(consuming())
                .isEqualTo("RECEIPT|receipt-id:r||^|"
                        + "MESSAGE|subscription:s|destination:/amq/queue/q|message-id:$1|redelivered:false||^|");
        assertThat(broker.calls).endsWith("ACCEPT q");
    }

    /** RabbitMQ 3.10 has chosen this name. */
    @Test
    void shouldNameADurableSubscriptionAsRabbitMqDoes() {
        connect();

        say("SUBSCRIBE|id:sub-1|destination:/topic/news|durable:true||^");

        assertThat(broker.calls).singleElement().asString().contains("stomp-subscription-9jdnAJ8XKU6sYDzdutFVcg");
    }

    @Test
    void shouldSettleAllEarlierMessagesInModeClient() {
        subscribeAndGet("client", "a", "b", "c", "d");

        assertThat(say("ACK|id:$2||^NACK|id:$4|requeue:false||^")).isEmpty();
        assertThat(broker.calls).containsExactly("ACCEPT a", "ACCEPT b", "REJECT c", "REJECT d");
        assertThat(say("ACK|id:$1||^")).startsWith("ERROR|message:Message not found|");
        assertThat(say("ACK|id:other@@1||^")).startsWith("ERROR|message:Invalid header|");
    }

    @Test
    void shouldSettleSingleMessagesEvenAfterUnsubscribe() {
        subscribeAndGet("client-individual", "a", "b", "c");

        assertThat(say("UNSUBSCRIBE|id:s||^ACK|id:$2||^NACK|id:$3||^") + deliver("late"))
                .isEmpty();
        assertThat(broker.calls).containsExactly("ACCEPT b", "REQUEUE c", "RELEASE late");
    }

    @Test
    void shouldShowTheBrokerOnlyWhatCommits() {
        subscribeAndGet("client", "a", "b", "c");
        String work = "BEGIN|transaction:t||^SEND|destination:/topic/x|transaction:t||^"
                + "ACK|id:$2|transaction:t||^ACK|id:$1|transaction:t||^NACK|id:$3|transaction:t||^";

        assertThat(say(work + "ABORT|transaction:t||^" + work + "COMMIT|transaction:t|receipt:r||^"))
                .isEmpty();
        assertThat(broker.calls).containsExactly("commit [x] [a, b]");
        assertThat(complete(List.of(Published.STORED))).isEqualTo("RECEIPT|receipt-id:r||^|");
        assertThat(broker.calls).endsWith("REQUEUE c");
        assertThat(memory.used()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"SEND|destination:/nowhere/x|transaction:t||^", "ACK|id:$1|transaction:t||^NACK|id:$1||^"})
    void shouldNotCommitAPartOfATransaction(String frames) {
        subscribeAndGet("client", "a");
        say("BEGIN|transaction:t||^SEND|destination:/topic/x|transaction:t||^" + frames);

        assertThat(say("COMMIT|transaction:t||^")).startsWith("ERROR|message:Bad transaction|");
        assertThat(broker.calls).noneMatch(call -> call.startsWith("commit"));
    }

    @Test
    void shouldLimitTheMemoryOfBodiesWithoutALength() {
        connect();
        String piece = "x".repeat(MEMORY_BYTES / 10);
        say("SEND|destination:/topic/a||" + piece);
        say(piece + piece);
        assertThat(say("^")).isEmpty();
        assertThat(broker.publishes).hasSize(1);
        assertThat(memory.used()).isZero();
        broker.publishes.get(0).complete(Published.STORED);

        say("SEND|destination:/topic/a||" + piece.repeat(6));
        assertThat(node.inbound.used()).isEqualTo(6L * piece.length());
    }

    @ParameterizedTest
    @CsvSource({"content-length:10000|", "''"})
    void shouldLetAWholeMessageWaitForMemoryButNotALogin(String length) {
        Runnable release = node.inbound.exhaustRequests();
        connect();

        assertThat(say("SEND|destination:/topic/a|" + length + "|" + "x".repeat(10_000) + "^"))
                .isEmpty();
        assertThat(broker.publishes).isEmpty();

        release.run();
        assertThat(read()).isEmpty();
        assertThat(broker.publishes).hasSize(1);
    }

    @Test
    void shouldNameTheSubscriptionWhoseQueueIsDeleted() {
        subscribeAndGet("auto");

        broker.receiver.ended(Refusal.of(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND, "it was deleted"));

        assertThat(read())
                .startsWith("ERROR|message:Server cancelled subscription|")
                .contains("|subscription:s|");
        assertThat(channel.isActive()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"x-stream-offset:first", "ack:sometimes", "prefetch-count:-1", "x-expires:soon", "durable:yes"})
    void shouldRefuseASubscriptionThatItCannotServeAsAsked(String header) {
        connect();

        assertThat(say("SUBSCRIBE|id:s|destination:/topic/a|" + header + "||^"))
                .startsWith("ERROR|message:Invalid header|");
        assertThat(broker.calls).isEmpty();
    }

    @Test
    void shouldAcceptTheHeadersOfActiveMqThatRabbitMqIgnores() {
        connect();

        assertThat(
                        say(
                                "SEND|destination:/topic/a|AMQ_SCHEDULED_DELAY:5||^SUBSCRIBE|id:s|destination:/topic/a|selector:a > 1|activemq.noLocal:true||^"))
                .isEmpty();
        assertThat(broker.calls).hasSize(2);
    }

    @Test
    void shouldObeyTheDelayOfActiveMqAndRefuseItsSchedules() {
        StompFrame send = new StompFrame(
                "SEND", Map.of("AMQ_SCHEDULED_DELAY", ByteString.copyFromUtf8("5000")), ByteString.EMPTY);
        connect();

        assertThat(MessageHeaders.toMessage(send, StompDestination.parse("/queue/q"), 0)
                        .delayMs())
                .isEqualTo(5_000);
        assertThat(say("SEND|destination:/topic/a|AMQ_SCHEDULED_CRON:0 0 * * *||^"))
                .startsWith("ERROR|message:Invalid header|");
        assertThat(broker.calls).isEmpty();
    }

    @Test
    void shouldLimitTheNameOfATemporaryQueue() {
        connect();

        assertThat(say("SUBSCRIBE|id:s|destination:/temp-queue/" + "q".repeat(256) + "||^"))
                .startsWith("ERROR|message:Invalid destination|");
        assertThat(broker.calls).isEmpty();
    }

    @Test
    void shouldSendNoHeaderThatAClientWhichTrimsNamesTakesForOneOfTheFrame() {
        TypedValue zero = TypedValues.of("0");
        Map<String, TypedValue> headers = Map.of(" content-length", zero, "ack\t", zero, " own", zero);
        StompFrameWriter frame = new StompFrameWriter("MESSAGE", StompVersion.V1_2);

        MessageHeaders.write(new BrokerMessage("", "q", MessageProperties.NONE, headers, ByteString.EMPTY), frame);

        assertThat(new String(frame.end(), ISO_8859_1)).isEqualTo("MESSAGE\n own:0\n\n\0\n");
    }

    @Test
    void shouldConfirmDisconnectAfterTheEarlierMessages() {
        connect();
        assertThat(say("SEND|destination:/topic/a||^DISCONNECT|receipt:r||^SEND|destination:/topic/b||^"))
                .isEmpty();

        broker.publishes.get(0).complete(Published.UNROUTED);

        assertThat(read()).isEqualTo("RECEIPT|receipt-id:r||^|");
        assertThat(broker.calls).containsExactly("publish a");
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void shouldSendTheLastReceiptsBeforeTheNodeStops() {
        connect();
        say("SEND|destination:/topic/a|receipt:1||^");

        gateway.drain();
        assertThat(read() + say("SEND|destination:/topic/b||^")).isEmpty();
        broker.publishes.get(0).complete(Published.STORED);

        assertThat(read()).startsWith("RECEIPT|receipt-id:1||^|ERROR|message:connection_forced|");
        assertThat(broker.publishes).hasSize(1);
    }
}
