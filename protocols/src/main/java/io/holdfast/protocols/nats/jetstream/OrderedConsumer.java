package io.holdfast.protocols.nats.jetstream;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** A consumer that is only a position in the memory of its connection: a watch, a list of keys, a download. On the event loop. */
final class OrderedConsumer implements ConsumerSource {
    final ConsumerName name;
    private final JetStream jetStream;
    private final FindRecordsRequest find;
    private final long createdMs = WallClock.millis();
    private volatile ConsumerDeclaration declaration;
    private long usedNanos = System.nanoTime();
    private long deliveries;
    private long deliveredUntil;
    private long position;

    /** Where the last take has ended. */
    private volatile long takenUntil;

    OrderedConsumer(
            JetStream jetStream,
            ConsumerName name,
            long topicId,
            ConsumerDeclaration declaration,
            ConsumerStart start) {
        this.jetStream = jetStream;
        this.name = name;
        this.declaration = declaration;
        position = start.offset();
        deliveredUntil = position;
        find = FindRecordsRequest.newBuilder()
                .setTopic(name.topic())
                .setTopicId(topicId)
                .setLastPerSubjectUntil(start.lastPerSubjectUntil())
                .setReaderId(ThreadLocalRandom.current().nextLong() | 1)
                .build();
    }

    @Override
    public ConsumerDeclaration declaration() {
        return declaration;
    }

    void setDeclaration(ConsumerDeclaration changed) {
        declaration = changed;
    }

    String topic() {
        return find.getTopic();
    }

    private CompletableFuture<FindRecordsResponse> find(RequestContext context, Demand.Limits limits) {
        return jetStream.call(
                context,
                StreamServiceGrpc.getFindRecordsMethod(),
                find.toBuilder()
                        .addAllSubjects(declaration.filters())
                        .setStart(Start.newBuilder().setOffset(position))
                        .setRecordsMax(limits.messages())
                        .setBytesMax(limits.bytes())
                        .setWait(Durations.fromNanos(limits.waitNanos()))
                        .build());
    }

    @Override
    public CompletableFuture<List<Delivery>> take(RequestContext context, Demand.Limits limits) {
        long before = deliveries;
        return find(context, limits).thenApply(found -> {
            takenUntil = found.getNextOffset();
            int count = found.getRecordsCount();
            return IntStream.range(0, count)
                    .mapToObj(i -> Delivery.newBuilder()
                            .setRecord(found.getRecords(i))
                            .setNumber(before + i + 1)
                            .setPending(found.getPending() + count - 1 - i)
                            .build())
                    .toList();
        });
    }

    @Override
    public void sent(List<Delivery> taken, int count) {
        deliveries += count;
        deliveredUntil =
                count == 0 ? deliveredUntil : taken.get(count - 1).getRecord().getOffset() + 1;
        position = count == taken.size()
                ? takenUntil
                : taken.get(count).getRecord().getOffset();
        usedNanos = System.nanoTime();
    }

    @Override
    public void keepAlive(RequestContext context) {
        usedNanos = System.nanoTime();
    }

    boolean isInactive() {
        return System.nanoTime() - usedNanos > declaration.number("inactive_threshold");
    }

    CompletableFuture<DescribeStreamConsumerResponse> describe(RequestContext context) {
        DescribeStreamConsumerResponse.Builder counts = DescribeStreamConsumerResponse.newBuilder()
                .setGroup(QueueGroup.newBuilder().setCreated(Timestamps.fromMillis(createdMs)))
                .setDeliveries(deliveries)
                .setSettledDeliveries(deliveries)
                .setDeliveredUntil(deliveredUntil)
                .setSettledUntil(deliveredUntil);
        return find(context, new Demand.Limits(0, 1, 0))
                .thenApply(found -> counts.setPending(found.getPending()).build());
    }
}
