package io.holdfast.protocols.nats.jetstream;

import com.google.protobuf.util.Durations;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.DescribeStreamConsumerRequest;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A consumer that is a queue group, of which the connection is a member. On the event loop. */
final class GroupConsumer implements ConsumerSource {
    private final JetStream jetStream;
    private final CommandConnection connection;
    private final ConsumerAcks acknowledgements;
    private final ConsumerName name;
    private final PollRequest poll;
    private final boolean hasAcks;
    private long usedNanos = System.nanoTime();

    GroupConsumer(
            JetStream jetStream,
            CommandConnection connection,
            ConsumerAcks acknowledgements,
            ConsumerName name,
            QueueGroup group,
            String member) {
        this.jetStream = jetStream;
        this.connection = connection;
        this.acknowledgements = acknowledgements;
        this.name = name;
        hasAcks = jetStream.declaration(group).hasAcks();
        poll = PollRequest.newBuilder()
                .setTopic(group.getTopic())
                .setGroup(group.getName())
                .setGroupId(group.getGroupId())
                .setMember(member)
                .setSettlesByOffset(true)
                .build();
    }

    @Override
    public @Nullable ConsumerDeclaration declaration() {
        QueueGroup group = jetStream.catalog.findGroup(connection.context(), poll.getTopic(), poll.getGroup());
        return group == null || group.getGroupId() != poll.getGroupId() ? null : jetStream.declaration(group);
    }

    /** Messages that the client has given back come first. A pull that does not wait must also find the room that it has made. */
    @Override
    public CompletableFuture<List<Delivery>> take(RequestContext context, Demand.Limits limits) {
        PollRequest request = poll.toBuilder()
                .setRecordsMax(limits.messages())
                .setBytesMax(limits.bytes())
                .setWait(Durations.fromNanos(limits.waitNanos()))
                .build();
        return acknowledgements
                .sendWith(
                        name,
                        limits.waitNanos() == 0,
                        () -> jetStream.call(context, QueueServiceGrpc.getPollMethod(), request))
                .thenApply(PollResponse::getDeliveriesList);
    }

    @Override
    public void sent(List<Delivery> taken, int count) {
        usedNanos = System.nanoTime();
        sample(taken.subList(0, count));
        for (int i = hasAcks ? count : 0; i < taken.size(); i++) {
            acknowledgements.add(
                    name,
                    Settlement.newBuilder()
                            .setOffset(taken.get(i).getRecord().getOffset())
                            .setOutcome(i < count ? Outcome.OUTCOME_ACCEPT : Outcome.OUTCOME_RELEASE)
                            .build());
        }
    }

    private void sample(List<Delivery> sent) {
        ConsumerDeclaration consumer = hasAcks && !sent.isEmpty() ? declaration() : null;
        long percent = consumer == null ? 0 : consumer.samplePercent();
        if (percent > 0) {
            sent.stream()
                    .filter(one -> ThreadLocalRandom.current().nextInt(100) < percent)
                    .forEach(one -> jetStream.advisories.sample(AckSubject.of(name, one)));
        }
    }

    @Override
    public void keepAlive(ConsumerDeclaration consumer, boolean isInTake) {
        long threshold = consumer.number("inactive_threshold");
        if (isInTake) {
            usedNanos = System.nanoTime();
        }
        if (threshold <= 0 || System.nanoTime() - usedNanos <= threshold / 4) {
            return;
        }
        usedNanos = System.nanoTime();
        jetStream.call(
                connection.context(),
                StreamServiceGrpc.getDescribeStreamConsumerMethod(),
                DescribeStreamConsumerRequest.newBuilder()
                        .setTopic(poll.getTopic())
                        .setName(poll.getGroup())
                        .setCountsAsUse(true)
                        .build());
    }
}
