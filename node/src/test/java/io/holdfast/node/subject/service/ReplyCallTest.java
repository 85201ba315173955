package io.holdfast.node.subject.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.node.subject.router.SlowLeaseRouter;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.RequestReplyResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplyCallTest {
    @Test
    void shouldAwaitTheReplyToARequestThatIsNotConfirmed() {
        SlowLeaseRouter scene = new SlowLeaseRouter();
        List<LiveMessage> requests = new ArrayList<>();
        RouterSession responder = scene.router.open(scene.node::ownRequest, RouterSession.Listener.NONE);
        responder.subscribe(
                SubjectFilter.parse("prices"), null, false, (message, sender) -> requests.add(message), why -> {});
        CompletableFuture<RequestReplyResponse> call = ReplyCall.run(
                scene.node,
                scene.router,
                scene.node.ownRequest(),
                RequestReplyRequest.newBuilder()
                        .setRecord(Record.newBuilder().setSubject("prices"))
                        .build());
        scene.findNoMajority();

        responder.publish(new LiveMessage(
                Objects.requireNonNull(requests.get(0).replyTo()),
                null,
                new LogRecord(0, null, "7".getBytes(UTF_8), List.of())));
        scene.findNoMajority();

        assertThat(call.thenApply(response -> response.getReply().getValue().toStringUtf8()))
                .isCompletedWithValue("7");
    }
}
