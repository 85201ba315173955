package io.holdfast.chaos.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Context;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.v1.MissedRecords;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** A confirmed Subscribe call. It reads only when it is asked for a message. */
final class GrpcSubscriber implements AutoCloseable {
    final List<String> topics;
    final List<MissedRecords> missed = new ArrayList<>();
    /** Of the last response that was read. */
    String position;

    private final Context.CancellableContext call = Context.ROOT.withCancellation();
    private final Iterator<SubscribeResponse> responses;
    private final Deque<SubjectMessage> received = new ArrayDeque<>();

    GrpcSubscriber(Channel node, SubscribeRequest.Builder request) {
        Context outer = call.attach();
        try {
            responses = SubjectServiceGrpc.newBlockingStub(node)
                    .withDeadlineAfter(RunningCluster.PATIENCE.multipliedBy(2))
                    .subscribe(request.build());
        } finally {
            call.detach(outer);
        }
        SubscribeResponse first = responses.next();
        assertThat(first.hasSubscribed()).isTrue();
        topics = first.getSubscribed().getTopicsList();
        position = first.getPosition();
    }

    SubjectMessage next() {
        while (received.isEmpty()) {
            SubscribeResponse response = responses.next();
            received.addAll(response.getMessagesList());
            missed.addAll(response.getMissedList());
            position = response.getPosition().isEmpty() ? position : response.getPosition();
        }
        return received.remove();
    }

    /** Reads until so many live messages have arrived or were dropped, and returns the number of the dropped ones. */
    long countDroppedOf(int published) {
        long arrived = 0;
        long dropped = 0;
        while (arrived + dropped < published) {
            SubscribeResponse response = responses.next();
            arrived += response.getMessagesCount();
            dropped += response.getDropped();
        }
        assertThat(arrived + dropped).isEqualTo(published);
        return dropped;
    }

    /** The next messages, each as {@link #text}. */
    List<String> take(int count) {
        return Stream.generate(this::next)
                .limit(count)
                .map(GrpcSubscriber::text)
                .toList();
    }

    /** Such as {@code a.b=1}, without the spaces that fill a large value. */
    static String text(SubjectMessage message) {
        return message.getRecord().getSubject() + "="
                + message.getRecord().getValue().toStringUtf8().strip();
    }

    @Override
    public void close() {
        call.close();
    }
}
