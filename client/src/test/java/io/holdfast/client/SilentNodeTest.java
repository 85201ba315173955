package io.holdfast.client;

import static io.holdfast.client.ScriptedSubjects.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ConnectivityState;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first address is that of a paused node: its system accepts connections, and nothing answers. */
class SilentNodeTest {
    private final ServerSocket paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final String address = "127.0.0.1:" + paused.getLocalPort();
    /** It also loads gRPC before any timeout runs. */
    private final ScriptedNode node = new ScriptedNode();

    SilentNodeTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        node.close();
        paused.close();
    }

    @Test
    void shouldSendACallThatCannotBeRepeatedToTheNextNode() throws Exception {
        try (HoldfastClient client = HoldfastClient.connect(ClientSettings.builder(address + "," + node.address())
                .connectTimeout(Duration.ofMillis(500))
                .requestTimeout(Duration.ofMinutes(1))
                .build())) {
            client.subjects().publish(Message.of("a.b", "x")).exceptionally(unanswered -> null);

            var call = next(node.subjects.published);
            call.to().onCompleted();
            assertThat(call.request().getRecords(0).getSubject()).isEqualTo("a.b");
        }
    }

    @Test
    void shouldAskAnotherNodeAfterACallThatGotNoAnswer() {
        List<String> asked = new ArrayList<>();
        try (Connections connections = new Connections(
                ClientSettings.builder(address + "," + node.address()).build())) {
            UnaryCalls calls = new UnaryCalls(connections, Duration.ofMinutes(1));
            for (int call = 0; call < 2; call++) {
                assertThatThrownBy(() -> calls.call(false, null, channel -> {
                            asked.add(channel.authority());
                            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
                        }))
                        .hasMessageContaining("no answer came before the deadline");
            }
        }

        assertThat(asked).containsExactly(address, node.address());
    }

    @Test
    void shouldNotTakeTheAddressForAWrongOne() throws InterruptedException {
        try (Connections connections =
                new Connections(ClientSettings.builder(address).build())) {
            while (connections.to(address).getState(true) != ConnectivityState.TRANSIENT_FAILURE) {
                Thread.sleep(10);
            }

            assertThat(connections.inVainNanos(address)).isZero();
        }
    }

    @Test
    void shouldSayThatNothingWasSent() {
        try (HoldfastClient client = HoldfastClient.connect(ClientSettings.builder(address)
                .connectTimeout(Duration.ofMillis(50))
                .requestTimeout(Duration.ofSeconds(6))
                .build())) {
            assertThatThrownBy(() -> client.topics().create("t", 1, 1))
                    .hasMessageContaining(address)
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            e -> assertThat(e.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED));
        }
    }
}
