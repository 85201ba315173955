package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class RemoteReadsTest {
    private static final FindRecordsResponse EMPTY =
            FindRecordsResponse.newBuilder().setNextOffset(7).build();

    @Test
    void shouldEndTheWaitOfACallerThatCancels() throws Exception {
        RequestContext context = RequestContext.ofNode(1);
        EmptyNode other = new EmptyNode();
        Future<FindRecordsResponse> found = RemoteReads.find(
                context,
                other,
                FindRecordsRequest.newBuilder()
                        .setWait(Durations.fromSeconds(30))
                        .build(),
                1_000);
        assertThat(other.waits).isOne();

        context.cancelled().complete(null);

        assertThat(other.waits).isZero();
        assertThat(found).isDone();
        assertThat(found.get()).isEqualTo(EMPTY);
    }

    private static final class EmptyNode extends Channel {
        int waits;

        @Override
        public String authority() {
            return "other";
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                private Listener<R> answers;

                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    answers = listener;
                }

                @Override
                public void sendMessage(Q request) {
                    if (((FindRecordsRequest) request).hasWait()) {
                        waits++;
                    } else {
                        answers.onMessage(
                                method.parseResponse(EMPTY.toByteString().newInput()));
                        answers.onClose(Status.OK, new Metadata());
                    }
                }

                @Override
                public void cancel(String message, Throwable cause) {
                    waits--;
                }

                @Override
                public void request(int messages) {}

                @Override
                public void halfClose() {}
            };
        }
    }
}
