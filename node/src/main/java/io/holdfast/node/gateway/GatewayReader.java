package io.holdfast.node.gateway;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ReaderState;
import io.holdfast.node.queue.GroupConfigs;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.stream.ReaderCopies;
import io.holdfast.node.stream.ReaderTable;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A position in a stream, for a client that acknowledges nothing: a watch, a list of keys, a download. It exists only in the memory of the
 * nodes, until it is unused for its {@code idle_max}. Each record goes to one of the connections that read it. Any thread; one take at a
 * time.
 */
public final class GatewayReader {
    private final GatewayOperations operations;
    private final ReaderCopies copies;
    private final ReaderTable.Key key;
    private final long id;

    /** Where the last take has begun. */
    private volatile ReaderState before;

    GatewayReader(GatewayReaders readers, ReaderState state) {
        operations = readers.operations;
        copies = readers.copies;
        key = ReaderTable.Key.of(state);
        id = state.getGroup().getGroupId();
        before = state;
    }

    /** Its name and settings; null if it has ended. */
    public @Nullable QueueGroup group() {
        return find().map(ReaderState::getGroup).orElse(null);
    }

    private Optional<ReaderState> find() {
        return Optional.ofNullable(copies.table().get(key))
                .filter(state -> state.getGroup().getGroupId() == id);
    }

    private ReaderState state() {
        return find().orElseThrow(() ->
                Refusal.of(ErrorReason.ERROR_REASON_GROUP_NOT_FOUND, "create the reader again: it has ended"));
    }

    /** Keeps the reader from ending. Call it a few times per second, also during a take. */
    public void used() {
        copies.table().used(key);
    }

    /**
     * Reads the next records, and moves the position past them.
     *
     * @param limits records_max, bytes_max and wait
     */
    public CompletableFuture<List<Delivery>> take(RequestContext context, FindRecordsRequest limits) {
        ReaderState from = state();
        before = from;
        return read(context, from, limits).thenCompose(found -> {
            if (context.isCancelled() || found.getNextOffset() <= from.getNextOffset()) {
                return CompletableFuture.completedFuture(List.of());
            }
            int count = found.getRecordsCount();
            List<Delivery> taken = IntStream.range(0, count)
                    .mapToObj(i -> Delivery.newBuilder()
                            .setRecord(found.getRecords(i))
                            .setNumber(from.getDeliveries() + i + 1)
                            .setPending(found.getPending() + count - 1 - i)
                            .build())
                    .toList();
            return copies.offer(moved(from, taken, found.getNextOffset())
                            .setStep(from.getStep() + 1)
                            .build())
                    .thenCompose(hasWon ->
                            hasWon || count == 0 ? CompletableFuture.completedFuture(taken) : take(context, limits));
        });
    }

    /** The client has got only the first records of the last take. If another connection has read since, its records come again too. */
    public void giveBack(List<Delivery> taken, int sent) {
        ReaderState.Builder back = moved(
                before, taken.subList(0, sent), taken.get(sent).getRecord().getOffset());
        find().ifPresent(now -> copies.rewind(back.setGroup(now.getGroup())
                .setRevision(now.getRevision())
                .setArbiter(now.getArbiter())
                .setStep(now.getStep() + 1)
                .build()));
    }

    private static ReaderState.Builder moved(ReaderState from, List<Delivery> delivered, long nextOffset) {
        ReaderState.Builder moved =
                from.toBuilder().setNextOffset(nextOffset).setDeliveries(from.getDeliveries() + delivered.size());
        return delivered.isEmpty()
                ? moved
                : moved.setDeliveredUntil(
                        delivered.get(delivered.size() - 1).getRecord().getOffset() + 1);
    }

    private CompletableFuture<FindRecordsResponse> read(
            RequestContext context, ReaderState from, FindRecordsRequest limits) {
        QueueConfig config = from.getGroup().getConfig();
        return operations.call(
                context,
                StreamServiceGrpc.getFindRecordsMethod(),
                limits.toBuilder()
                        .setTopic(from.getGroup().getTopic())
                        .setTopicId(from.getTopicId())
                        .setReaderId(id)
                        .addAllSubjects(config.getSubjectsList())
                        .setLastPerSubjectUntil(config.getStreamConsumer().getLastPerSubjectUntil())
                        .setStart(Start.newBuilder().setOffset(from.getNextOffset()))
                        .build());
    }

    /** As far as this node knows, and without the pending records. */
    public DescribeStreamConsumerResponse progress() {
        return progress(find().orElse(before)).build();
    }

    private static DescribeStreamConsumerResponse.Builder progress(ReaderState state) {
        return DescribeStreamConsumerResponse.newBuilder()
                .setGroup(state.getGroup())
                .setDeliveries(state.getDeliveries())
                .setSettledDeliveries(state.getDeliveries())
                .setDeliveredUntil(state.getDeliveredUntil())
                .setSettledUntil(state.getDeliveredUntil());
    }

    public CompletableFuture<DescribeStreamConsumerResponse> describe(RequestContext context) {
        FindRecordsRequest none =
                FindRecordsRequest.newBuilder().setRecordsMax(0).setBytesMax(1).build();
        return current()
                .thenCompose(state -> read(context, state, none)
                        .thenApply(found ->
                                progress(state).setPending(found.getPending()).build()));
    }

    public CompletableFuture<?> update(QueueConfig config) {
        return current()
                .thenCompose(state -> copies.revise(state.toBuilder()
                        .setGroup(state.getGroup().toBuilder().setConfig(GroupConfigs.complete(config)))
                        .build()));
    }

    private CompletableFuture<ReaderState> current() {
        return FutureFailures.caught(() -> copies.offer(state())).thenApply(hasWon -> state());
    }

    public CompletableFuture<?> delete() {
        return copies.delete(state());
    }
}
