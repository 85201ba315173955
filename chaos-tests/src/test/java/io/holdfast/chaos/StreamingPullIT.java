package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.DeleteSubscriptionRequest;
import com.google.pubsub.v1.ModifyAckDeadlineRequest;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The parts of Pub/Sub's delivery that Google's libraries hide or never use, with requests to different nodes. */
class StreamingPullIT extends HealthyCluster {
    private static final AtomicInteger PROJECTS = new AtomicInteger();

    private final String project = "projects/p" + PROJECTS.incrementAndGet();
    private final String topic = project + "/topics/orders";
    private final String name = project + "/subscriptions/mail";

    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    /** The leases last longer than the test waits, so only the acknowledgement can free a place. */
    @Test
    void shouldContinueWhenAnotherNodeGetsTheAcknowledgement() throws Exception {
        subscribe(false, 5);
        Call call = new Call(first().setMaxOutstandingMessages(2));
        List<String> held = call.ackIds(2);

        acknowledge(2, held.subList(0, 1));
        call.ackIds(1);
        acknowledge(3, held);
        call.ackIds(1);

        assertThat(pull()).hasSize(1);
    }

    @Test
    void shouldSendOneMessageAtATimeIfEachExceedsTheBytes() throws Exception {
        subscribe(false, 3);
        Call call = new Call(first().setMaxOutstandingBytes(1));

        call.send(next().addAllAckIds(call.ackIds(1)));
        call.ackIds(1);

        assertThat(pull()).hasSize(1);
    }

    @Test
    void shouldDeliverAgainToAFullStreamWhoseDeadlineHasPassed() throws Exception {
        subscribe(false, 1);
        Call call = new Call(first().setMaxOutstandingMessages(1));
        List<String> expired = call.ackIds(1);

        call.send(next().addAllModifyDeadlineAckIds(expired)
                .addModifyDeadlineSeconds(1)
                .setStreamAckDeadlineSeconds(500));

        assertThat(call.ackIds(1)).isNotEqualTo(expired);
        acknowledge(2, expired);
    }

    @Test
    void shouldAnswerPingsAndConfirmEachAcknowledgement() throws Exception {
        subscribe(true, 1);
        Call call = new Call(first().setProtocolVersion(1));
        List<String> ids = call.ackIds(1);

        call.send(next());
        assertThat(call.response().getSubscriptionProperties().getExactlyOnceDeliveryEnabled())
                .isTrue();
        call.send(next().addAllAckIds(ids).addAckIds("?"));
        call.requests.onCompleted();

        StreamingPullResponse.AcknowledgeConfirmation confirmed =
                call.response().getAcknowledgeConfirmation();
        assertThat(confirmed.getAckIdsList()).isEqualTo(ids);
        assertThat(confirmed.getInvalidAckIdsList()).containsExactly("?");
        assertThat(call.end()).isEqualTo(Code.OK);
    }

    @Test
    void shouldListAllFailedIdsOrNone() throws Exception {
        subscribe(true, 500);
        List<String> ids = pull();
        assertThat(ids).hasSize(500);
        subscriber(1)
                .modifyAckDeadline(ModifyAckDeadlineRequest.newBuilder()
                        .setSubscription(name)
                        .addAllAckIds(ids.subList(1, 500))
                        .build());

        com.google.rpc.Status few = StatusProto.fromThrowable(catchThrowable(() -> acknowledge(2, ids.subList(0, 2))));
        com.google.rpc.Status many = StatusProto.fromThrowable(catchThrowable(() -> acknowledge(2, ids)));

        assertThat(few.getDetails(0).unpack(ErrorInfo.class).getMetadataMap())
                .isEqualTo(Map.of(ids.get(1), "PERMANENT_FAILURE_INVALID_ACK_ID"));
        assertThat(many.getDetailsList()).isEmpty();
        assertThat(List.of(few.getCode(), many.getCode()))
                .as("clients must not take the first id for failed")
                .containsOnly(Code.ABORTED.value());
        assertThat(Status.fromThrowable(catchThrowable(() -> acknowledge(2, ids.subList(1, 500))))
                        .getCode())
                .isEqualTo(Code.INVALID_ARGUMENT);

        ManagedChannel roomy = ManagedChannelBuilder.forTarget(cluster.address(2))
                .usePlaintext()
                .maxInboundMetadataSize(4 << 20)
                .build();
        var all = AcknowledgeRequest.newBuilder()
                .setSubscription(name)
                .addAllAckIds(ids)
                .build();
        com.google.rpc.Status listed = StatusProto.fromThrowable(
                catchThrowable(() -> SubscriberGrpc.newBlockingStub(roomy).acknowledge(all)));
        roomy.shutdownNow();
        assertThat(listed.getDetails(0).unpack(ErrorInfo.class).getMetadataMap())
                .containsOnlyKeys(ids.subList(1, 500));
        acknowledge(2, ids.subList(0, 1));
    }

    @Test
    void shouldEndAStreamForEachInvalidRequest() throws Exception {
        subscribe(false, 1);
        assertThat(new Call(first().clearSubscription()).end()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(new Call(first().setStreamAckDeadlineSeconds(9)).end()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(new Call(first().setSubscription(name + "x")).end()).isEqualTo(Code.NOT_FOUND);
        for (StreamingPullRequest.Builder second : List.of(
                next().addAckIds("AAAAAAAAAAAAAAAAAAAA"),
                next().addModifyDeadlineSeconds(10),
                next().addAllModifyDeadlineAckIds(pull()).addModifyDeadlineSeconds(-1),
                next().setStreamAckDeadlineSeconds(601),
                next().setMaxOutstandingMessages(1),
                next().setMaxOutstandingBytes(1),
                next().setProtocolVersion(1))) {
            Call call = new Call(first());

            call.send(second);

            assertThat(call.end()).as(second.toString()).isEqualTo(Code.INVALID_ARGUMENT);
        }
    }

    @Test
    void shouldEndAFullStreamWhoseSubscriptionIsDeleted() throws Exception {
        subscribe(false, 1);
        Call call = new Call(first().setMaxOutstandingMessages(1));
        call.ackIds(1);

        subscriber(2)
                .deleteSubscription(DeleteSubscriptionRequest.newBuilder()
                        .setSubscription(name)
                        .build());

        assertThat(call.end()).isEqualTo(Code.NOT_FOUND);
    }

    private void subscribe(boolean exactlyOnce, int messages) {
        PublisherGrpc.PublisherBlockingStub publisher = PublisherGrpc.newBlockingStub(cluster.channel(2));
        publisher.createTopic(Topic.newBuilder().setName(topic).build());
        subscriber(3)
                .createSubscription(Subscription.newBuilder()
                        .setName(name)
                        .setTopic(topic)
                        .setAckDeadlineSeconds(600)
                        .setEnableExactlyOnceDelivery(exactlyOnce)
                        .build());
        PubsubMessage message = PubsubMessage.newBuilder()
                .setData(ByteString.copyFromUtf8("order"))
                .build();
        publisher.publish(PublishRequest.newBuilder()
                .setTopic(topic)
                .addAllMessages(Collections.nCopies(messages, message))
                .build());
    }

    private static SubscriberGrpc.SubscriberBlockingStub subscriber(int node) {
        return SubscriberGrpc.newBlockingStub(cluster.channel(node));
    }

    private List<String> pull() {
        return subscriber(3)
                .pull(PullRequest.newBuilder()
                        .setSubscription(name)
                        .setMaxMessages(1000)
                        .build())
                .getReceivedMessagesList()
                .stream()
                .map(ReceivedMessage::getAckId)
                .toList();
    }

    private void acknowledge(int node, List<String> ids) {
        subscriber(node)
                .acknowledge(AcknowledgeRequest.newBuilder()
                        .setSubscription(name)
                        .addAllAckIds(ids)
                        .build());
    }

    private StreamingPullRequest.Builder first() {
        return next().setSubscription(name).setStreamAckDeadlineSeconds(600);
    }

    private static StreamingPullRequest.Builder next() {
        return StreamingPullRequest.newBuilder();
    }

    /** A stream to node 1. */
    private static final class Call implements StreamObserver<StreamingPullResponse> {
        private final BlockingQueue<StreamingPullResponse> responses = new LinkedBlockingQueue<>();
        private final CompletableFuture<Code> end = new CompletableFuture<>();
        private final StreamObserver<StreamingPullRequest> requests =
                SubscriberGrpc.newStub(cluster.channel(1)).streamingPull(this);

        Call(StreamingPullRequest.Builder first) {
            send(first);
        }

        void send(StreamingPullRequest.Builder request) {
            requests.onNext(request.build());
        }

        StreamingPullResponse response() throws InterruptedException {
            StreamingPullResponse response = responses.poll(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(response).as("a response; the end: %s", end.getNow(null)).isNotNull();
            return response;
        }

        List<String> ackIds(int expected) throws InterruptedException {
            List<ReceivedMessage> messages = response().getReceivedMessagesList();
            assertThat(messages).hasSize(expected);
            return messages.stream().map(ReceivedMessage::getAckId).toList();
        }

        Code end() throws Exception {
            return end.get(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public void onNext(StreamingPullResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(Status.fromThrowable(failure).getCode());
        }

        @Override
        public void onCompleted() {
            end.complete(Code.OK);
        }
    }
}
