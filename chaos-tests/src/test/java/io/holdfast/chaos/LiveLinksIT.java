package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubjectServiceGrpc.SubjectServiceBlockingStub;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Live messages between three nodes. Node 1 publishes. */
class LiveLinksIT extends HealthyCluster {
    private static final String PROBE = "probe";
    private static final List<String> TEXTS =
            IntStream.range(0, 100).mapToObj(Integer::toString).toList();

    private final List<Subscriber> subscribers = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
    }

    @AfterEach
    void unsubscribe() {
        subscribers.forEach(subscriber -> subscriber.call.cancel("the test has ended", null));
    }

    private static final class Subscriber extends ClientCall.Listener<SubscribeResponse> {
        final ClientCall<SubscribeRequest, SubscribeResponse> call;
        final List<String> received = new CopyOnWriteArrayList<>();

        Subscriber(int node) {
            call = cluster.channel(node)
                    .newCall(SubjectServiceGrpc.getSubscribeMethod(), CallOptions.DEFAULT.withWaitForReady());
        }

        @Override
        public void onMessage(SubscribeResponse response) {
            response.getMessagesList()
                    .forEach(message ->
                            received.add(message.getRecord().getValue().toStringUtf8()));
        }

        List<String> texts() {
            return received.stream().filter(text -> !text.equals(PROBE)).toList();
        }
    }

    /** Waits for a message from node 1, because on a slow machine "subscribed" may come before the other nodes know. */
    private Subscriber subscribe(int node, String subject, String group) {
        Subscriber subscriber = new Subscriber(node);
        subscribers.add(subscriber);
        subscriber.call.start(subscriber, new Metadata());
        subscriber.call.sendMessage(SubscribeRequest.newBuilder()
                .addSubjects(subject)
                .setGroup(group)
                .build());
        subscriber.call.halfClose();
        subscriber.call.request(Integer.MAX_VALUE);
        await("a message on node " + node, PATIENCE, () -> {
            publish(subject, List.of(PROBE));
            return !subscriber.received.isEmpty();
        });
        return subscriber;
    }

    private static SubjectServiceBlockingStub publisher() {
        return SubjectServiceGrpc.newBlockingStub(cluster.channel(1));
    }

    private static void publish(String subject, List<String> texts) {
        PublishMessagesRequest.Builder request = PublishMessagesRequest.newBuilder();
        texts.forEach(text -> request.addRecordsBuilder().setSubject(subject).setValue(ByteString.copyFromUtf8(text)));
        publisher().publishMessages(request.build());
    }

    private static void awaitLinks(int node, int links) {
        await(
                links + " links of node " + node,
                PATIENCE,
                () -> cluster.metric(node, "holdfast_live_linked_nodes") == links);
    }

    @Test
    void shouldGiveEachMessageToEachSubscriberAndToOneMemberOfAGroup() {
        Subscriber plain = subscribe(3, "jobs.new", "");
        Subscriber one = subscribe(2, "jobs.new", "workers");
        Subscriber other = subscribe(3, "jobs.new", "workers");

        publish("jobs.new", TEXTS);

        await(
                "all messages",
                PATIENCE,
                () -> plain.texts().size() + one.texts().size() + other.texts().size() >= 2 * TEXTS.size());
        assertThat(plain.texts()).isEqualTo(TEXTS);
        assertThat(Stream.concat(one.texts().stream(), other.texts().stream()))
                .containsExactlyInAnyOrderElementsOf(TEXTS);
    }

    @Test
    void shouldForgetTheSubscribersOfAStoppedNodeAndLinkItAgain() {
        subscribe(2, "service.time", "");
        awaitLinks(3, 2);

        cluster.stop(2); // it has opened one of its streams, and accepted the other
        try {
            awaitLinks(1, 1);
            awaitLinks(3, 1);
            assertThatThrownBy(() -> publisher()
                            .requestReply(RequestReplyRequest.newBuilder()
                                    .setRecord(Record.newBuilder().setSubject("service.time"))
                                    .setWait(Durations.fromMillis(PATIENCE.toMillis()))
                                    .build()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            failure -> assertThat(Errors.refusal(failure).reason())
                                    .isEqualTo(ErrorReason.ERROR_REASON_NO_RESPONDERS));
        } finally {
            cluster.start(2);
        }

        List.of(1, 2, 3).forEach(node -> awaitLinks(node, 2));
        Subscriber again = subscribe(2, "service.time", "");
        publish("service.time", TEXTS);
        await("all messages", PATIENCE, () -> again.texts().equals(TEXTS));
    }
}
