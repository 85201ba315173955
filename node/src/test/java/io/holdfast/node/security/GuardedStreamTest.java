package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.FakeClient;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a client hears when its stream is refused while requests are in progress. */
class GuardedStreamTest {
    private final FakeClient<String> client = new FakeClient<>();
    private final List<String> operated = new ArrayList<>();

    private GuardedStream<String, String> stream(boolean writes) {
        return new GuardedStream<>(
                new RequestContext(
                        Caller.proven(Principal.ofUser("nobody")),
                        "",
                        0,
                        false,
                        false,
                        new CompletableFuture<>()), // so each check fails
                "Receive",
                new AccessControl(new ClusterState("cluster", 1), true, new AuditLog(null)),
                writes,
                request -> List.of(),
                client,
                ended -> {});
    }

    /** The operation may be about to store the record. A client that believed otherwise would send it again. */
    @Test
    void shouldNotDenyWhatTheOperationMayHaveWritten() {
        GuardedStream<String, String> stream = stream(true);
        RequestStream<String> requests = stream.checked(operated::add);
        requests.receive("record");
        stream.checkAgain();
        requests.receive("too late");

        assertThat(client.refusal().reason()).isEqualTo(ErrorReason.ERROR_REASON_UNAUTHENTICATED);
        assertThat(client.refusal().outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
        assertThat(operated).containsExactly("record");
    }

    @Test
    void shouldSayThatNothingWasWrittenIfTheOperationGotNothing() {
        GuardedStream<String, String> stream = stream(true);
        RequestStream<String> requests = stream.checked(operated::add);
        stream.checkAgain();
        requests.receive("record");

        assertThat(client.refusal().outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
        assertThat(operated).isEmpty();
    }

    @Test
    void shouldPassOnHowMuchTheOperationWantsBuffered() {
        stream(false).bufferUpTo(512 << 10);

        assertThat(client.readyBytes).isEqualTo(512 << 10);
    }

    @Test
    void shouldSayThatAReaderHasWrittenNothing() {
        GuardedStream<String, String> stream = stream(false);
        stream.checked(operated::add).receive("read");
        stream.checkAgain();

        assertThat(client.refusal().outcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED);
    }
}
