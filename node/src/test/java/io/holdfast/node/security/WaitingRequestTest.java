package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests that wait, on a connection that lasts. */
class WaitingRequestTest {
    private final CompletableFuture<Void> connection = new CompletableFuture<>();
    private final RequestContext context = RequestContext.ofNode(1).until(connection);

    private WaitingRequest<byte[]> request() {
        return new WaitingRequest<>(context, new AccessControl(null, false, new AuditLog(null)), "Poll", List.of());
    }

    /** Otherwise, a client that reads for a long time would fill the memory with what it has read. */
    @Test
    void shouldLeaveNothingAtTheConnectionOnceItIsAnswered() {
        for (int i = 0; i < 100; i++) {
            request().answeredBy(CompletableFuture.completedFuture(new byte[1]));
            CompletableFuture<byte[]> later = new CompletableFuture<>();
            request().answeredBy(later);
            later.complete(new byte[1]);
        }
        assertThat(connection.getNumberOfDependents()).isLessThan(5);
    }

    @Test
    void shouldTellTheOperationThatTheClientHasGone() {
        WaitingRequest<byte[]> request = request();
        request.answeredBy(new CompletableFuture<>());
        assertThat(request.context().isCancelled()).isFalse();
        connection.complete(null);
        assertThat(request.context().isCancelled()).isTrue();
    }
}
