package io.holdfast.protocols.nats.jetstream;

import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.concurrent.CompletableFuture;

/** Where a new consumer begins in its stream. See {@link FindRecordsRequest}. */
record ConsumerStart(long offset, long lastPerSubjectUntil) {
    /** It also checks that the user may read the stream. */
    static CompletableFuture<ConsumerStart> find(
            JetStream jetStream, RequestContext context, String topic, ConsumerDeclaration consumer) {
        FindRecordsRequest.Builder find =
                FindRecordsRequest.newBuilder().setTopic(topic).setRecordsMax(0).setBytesMax(1);
        long wanted = consumer.starts("all")
                ? 0
                : consumer.starts("by_start_sequence")
                        ? ApiJson.unsigned(consumer.json(), "opt_start_seq") - 1
                        : Long.MAX_VALUE;
        if (consumer.starts("last")) {
            find.setLast(true).addAllSubjects(consumer.filters());
        } else if (consumer.starts("by_start_time")) {
            find.getStartBuilder().setTime(ApiJson.parseTime(consumer.text("opt_start_time")));
        } else if (!consumer.starts("all")) {
            find.getStartBuilder().setLatest(true);
        }
        return jetStream
                .call(context, StreamServiceGrpc.getFindRecordsMethod(), find.build())
                .thenApply(found -> consumer.starts("last_per_subject")
                        ? new ConsumerStart(0, found.getNextOffset())
                        : new ConsumerStart(Math.min(wanted, found.getNextOffset()), 0));
    }
}
