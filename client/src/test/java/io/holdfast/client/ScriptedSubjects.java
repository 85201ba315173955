package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishMessagesResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.RequestReplyResponse;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import io.holdfast.v1.Subscribed;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The SubjectService of a {@link ScriptedNode}. It confirms subscriptions at the position {@code start}; a test answers the rest. */
final class ScriptedSubjects extends SubjectServiceGrpc.SubjectServiceImplBase {
    final BlockingQueue<Call<PublishMessagesRequest, PublishMessagesResponse>> published = new LinkedBlockingQueue<>();
    final BlockingQueue<Call<SubscribeRequest, SubscribeResponse>> subscribed = new LinkedBlockingQueue<>();
    volatile Consumer<StreamObserver<RequestReplyResponse>> request = to -> {};
    /** Whether it answers as a node that does not have the service. */
    volatile boolean isOld;

    record Call<Q, R>(Q request, ServerCallStreamObserver<R> to) {}

    static <T> T next(BlockingQueue<T> calls) throws InterruptedException {
        T call = calls.poll(1, TimeUnit.MINUTES);
        assertThat(call).isNotNull();
        return call;
    }

    @Override
    public void publishMessages(PublishMessagesRequest request, StreamObserver<PublishMessagesResponse> to) {
        if (isOld) {
            super.publishMessages(request, to);
        } else {
            published.add(new Call<>(request, (ServerCallStreamObserver<PublishMessagesResponse>) to));
        }
    }

    @Override
    public void subscribe(SubscribeRequest request, StreamObserver<SubscribeResponse> to) {
        if (isOld) {
            super.subscribe(request, to);
            return;
        }
        to.onNext(SubscribeResponse.newBuilder()
                .setSubscribed(Subscribed.newBuilder().addTopics("t"))
                .setPosition(request.getAfter().isEmpty() ? "start" : request.getAfter())
                .build());
        subscribed.add(new Call<>(request, (ServerCallStreamObserver<SubscribeResponse>) to));
    }

    @Override
    public void requestReply(RequestReplyRequest asked, StreamObserver<RequestReplyResponse> to) {
        request.accept(to);
    }

    /** Messages to {@code a.b}, each with the reply subject {@code re.TEXT}. */
    static SubscribeResponse.Builder messages(String position, String... texts) {
        SubscribeResponse.Builder response = SubscribeResponse.newBuilder().setPosition(position);
        for (String text : texts) {
            response.addMessages(SubjectMessage.newBuilder()
                    .setRecord(Record.newBuilder()
                            .setSubject("a.b")
                            .setReplyTo("re." + text)
                            .setValue(ByteString.copyFromUtf8(text))));
        }
        return response;
    }

    static StatusRuntimeException refusal(ErrorReason reason, WriteOutcome outcome) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.FAILED_PRECONDITION_VALUE)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason.name())
                        .putMetadata("outcome", outcome.name())
                        .build()))
                .build());
    }
}
