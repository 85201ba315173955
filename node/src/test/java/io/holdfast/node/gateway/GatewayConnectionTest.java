package io.holdfast.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections of a protocol whose requests are lines. */
class GatewayConnectionTest implements GatewayConnection.Protocol {
    private static final Caller ANNA = Caller.proven(Principal.ofUser("anna"));

    private final EmbeddedGateways node = new EmbeddedGateways(true);
    private final List<String> lines = new ArrayList<>();
    private final List<ClientRequest> requests = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private GatewayConnection connection;

    @BeforeEach
    void connect() {
        channel.freezeTime();
        connection = node.connect(channel, opened -> this);
    }

    @Override
    public int frameBytes(ByteBuf head) {
        return head.bytesBefore((byte) '\n') + 1;
    }

    @Override
    public void receive(ClientRequest request) {
        lines.add(request.bytes().toString(UTF_8).strip());
        requests.add(request);
    }

    @Override
    public void closed() {
        lines.add("closed");
    }

    @Override
    public void writable() {
        lines.add("writable");
    }

    private void send(String text) {
        channel.writeInbound(Unpooled.wrappedBuffer(text.getBytes(UTF_8)));
    }

    private void answer(int request) {
        requests.get(request).response().complete(Unpooled.copiedBuffer(lines.get(request), UTF_8));
        channel.runPendingTasks();
    }

    private List<String> responses() {
        return channel.outboundMessages().stream()
                .map(response -> ((ByteBuf) response).toString(UTF_8))
                .toList();
    }

    @Test
    void shouldAnswerInTheOrderOfTheRequests() {
        send("fi");
        send("rst\nsec");
        send("o");
        send("nd\n");

        answer(1);
        assertThat(responses()).isEmpty();
        answer(0);

        assertThat(responses()).containsExactly("first", "second");
        assertThat(node.inbound.used()).isZero();
    }

    @Test
    void shouldPassOneSmallRequestAtATimeWithoutMemory() {
        node.inbound.exhaustRequests();

        send("heartbeat\nsecond\n");
        assertThat(lines).containsExactly("heartbeat");

        answer(0);
        assertThat(lines).containsExactly("heartbeat", "second");
    }

    @Test
    void shouldNotReadWhileManyRequestsAreUnanswered() {
        send("request\n".repeat(64));
        assertThat(channel.config().isAutoRead()).isFalse();

        answer(0);

        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void shouldHoldResponsesUntilTheClientReadsAgain() {
        send("request\n");
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        answer(0);
        assertThat(responses()).isEmpty();
        assertThat(lines).containsExactly("request");

        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();

        assertThat(responses()).containsExactly("request");
        assertThat(lines).containsExactly("request", "writable");
    }

    @Test
    void shouldReleaseResponsesThatItNeverSends() {
        send("late\nready\n");
        answer(1);

        channel.close();
        answer(0);

        assertThat(requests).extracting(one -> one.response().join().refCnt()).containsExactly(0, 0);
    }

    @Test
    void shouldCloseIfARequestFails() {
        send("request\n");

        requests.get(0).response().completeExceptionally(Refusal.invalid("wrong"));
        channel.runPendingTasks();

        assertThat(channel.isOpen()).isFalse();
        assertThat(lines).containsExactly("request", "closed");
        assertThat(node.inbound.used()).isZero();
    }

    @Test
    void shouldCloseIfARequestHasNoEnd() {
        for (int i = 0; i < 63; i++) {
            send("x".repeat(1 << 10));
        }
        assertThat(channel.isOpen()).isTrue();

        send("x".repeat(1 << 10));

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldNotKeepAConnectionThatNeverLogsIn() {
        channel.advanceTimeBy(29, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldCountForTheLimitOfItsUser() {
        node.users.limitBy(user -> 1);
        connection.login().become(ANNA);
        ConnectionLogin second =
                node.connect(new EmbeddedChannel(), opened -> this).login();
        assertThatThrownBy(() -> second.become(ANNA))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("connections");
        channel.close();
        second.become(ANNA);
    }

    /** The stream that writes its records belongs to the first user. */
    @Test
    void shouldNotChangeItsUser() {
        ConnectionLogin login = connection.login();
        login.become(Caller.ANONYMOUS);
        login.become(ANNA);
        login.become(Caller.proven(Principal.ofUser("anna")));
        assertThatThrownBy(() -> login.become(Caller.proven(Principal.ofUser("bert"))))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("another user");
    }

    /** A gateway that does nothing about limits must not evade them. */
    @Test
    void shouldLeaveTheLimitsToTheOperationsUnlessItHasAppliedThem() {
        assertThat(connection.context().isCounted()).isFalse();
        assertThat(connection.admittedContext().isCounted()).isTrue();
    }
}
