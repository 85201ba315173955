package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CancelledRequestTest {
    @Test
    void shouldKeepNothingOfTheEndedRequestsOfAConnection() {
        RequestContext connection = RequestContext.ofNode(1);
        List<String> cancelled = new ArrayList<>();
        CompletableFuture<String> answered = new CompletableFuture<>();
        CompletableFuture<String> failed = new CompletableFuture<>();
        connection.whenCancelledBefore(answered, () -> cancelled.add("answered"));
        connection.whenCancelledBefore(new CompletableFuture<>(), () -> cancelled.add("waiting"));
        connection.whenCancelledBefore(failed, () -> cancelled.add("failed"));

        answered.complete("reply");
        failed.completeExceptionally(new IllegalStateException());
        assertThat(connection.cancelled().getNumberOfDependents()).isEqualTo(1);

        connection.cancelled().complete(null);
        assertThat(cancelled).containsExactly("waiting");
    }
}
