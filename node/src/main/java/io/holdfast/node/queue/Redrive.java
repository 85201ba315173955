package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.QueueCuts;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeadNumbers;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.internal.v1.QueueRedrive;
import io.holdfast.internal.v1.RedrivePartitionRequest;
import io.holdfast.internal.v1.RedrivePartitionResponse;
import io.holdfast.internal.v1.RedriveState;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.letters.Redriver;
import io.holdfast.node.queue.letters.StoredDeadLetter;
import io.holdfast.node.request.ByPartition;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.RedriveResult;
import io.holdfast.v1.SeekQueueGroupRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Redrives dead letters: makes the records available to their group again, at the leader of their partition. If the original record no
 * longer exists, a copy is created from the dead letter and appended for this group only. Any thread; does not block.
 */
final class Redrive implements Redriver {
    private final ClusterState state;
    private final LocalQueues local;
    private final DeadLetterReads reads;
    private final Forwarder forwarder;
    private final RedriveForecast forecast;

    Redrive(ClusterState state, LocalQueues local, DeadLetterReads reads, Forwarder forwarder) {
        this.state = state;
        this.local = local;
        this.reads = reads;
        this.forwarder = forwarder;
        this.forecast = new RedriveForecast(state, local, forwarder);
    }

    /** False for a compacted topic, because an old record that is appended last would supersede later ones of its key. */
    static boolean canCopy(ClusterState state, GroupRow group) {
        TopicRow topic = state.image().topic(group.getTopicId());
        return topic != null && !topic.getConfig().hasCompaction();
    }

    /** The dead letters of the group that this one replaces; null if the request does not contain them. */
    static @Nullable DeadNumbers numbers(SeekQueueGroupRequest request) {
        if (request.getDeadLetterState().isEmpty()) {
            return null;
        }
        DeadNumbers numbers = QueueCuts.deadNumbers(request.getDeadLetterState());
        if (numbers != null && request.getPartitionsCount() == 1) {
            return numbers;
        }
        throw Refusal.invalid("use the dead_letter_state of one partition as DescribeQueueGroup returned it");
    }

    static RedriveResult result(@Nullable RedriveState state, @Nullable Throwable failure) {
        Throwable why = failure != null ? failure : state == null ? Refusal.replacedMeanwhile() : refusal(state);
        return why == null
                ? RedriveResult.getDefaultInstance()
                : RedriveResult.newBuilder().setError(Errors.item(why)).build();
    }

    private static @Nullable Refusal refusal(RedriveState state) {
        return switch (state) {
            case REDRIVE_STATE_REDRIVEN -> null;
            case REDRIVE_STATE_ALREADY ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_DEAD_LETTER_REDRIVEN,
                        "nothing to do: the dead letter was already redriven");
            case REDRIVE_STATE_GONE ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_RECORD_NOT_FOUND,
                        "publish the record again: neither the record nor a copy of it exists");
            case REDRIVE_STATE_IN_TIER ->
                Refusal.invalid("publish the record again if readers of the topic may see it twice: it is in the tier,"
                        + " where queue groups cannot read it");
            default ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_DEAD_LETTER_NOT_FOUND,
                        "redrive only dead letters of this group: it has no such dead letter");
        };
    }

    static QueueRedrive toInternal(DeadLetter letter) {
        return QueueRedrive.newBuilder()
                .setOffset(letter.getOffset())
                .setNumber(letter.getNumber())
                .build();
    }

    @Override
    public CompletableFuture<List<RedriveResult>> plan(
            RequestContext context, GroupRow group, List<StoredDeadLetter> letters) {
        return forecast.of(context, group, letters);
    }

    /** Never fails. */
    @Override
    public CompletableFuture<List<RedriveResult>> run(
            RequestContext context, GroupRow group, List<DeadLetter> letters) {
        return ask(context, group, letters, Map.of()).thenCompose(results -> {
            List<DeadLetter> gone = new ArrayList<>();
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).getError().getReason() == ErrorReason.ERROR_REASON_RECORD_NOT_FOUND) {
                    gone.add(letters.get(i));
                }
            }
            return gone.isEmpty() || !canCopy(state, group)
                    ? CompletableFuture.completedFuture(results)
                    : copy(context, group, gone).thenApply(copied -> {
                        List<RedriveResult> all = new ArrayList<>();
                        for (int i = 0; i < results.size(); i++) {
                            all.add(copied.getOrDefault(letters.get(i), results.get(i)));
                            copied.computeIfPresent( // in case the request contains the letter twice
                                    letters.get(i),
                                    (letter, result) -> result.hasError()
                                            ? result
                                            : result(RedriveState.REDRIVE_STATE_ALREADY, null));
                        }
                        return all;
                    });
        });
    }

    private CompletableFuture<Map<DeadLetter, RedriveResult>> copy(
            RequestContext context, GroupRow group, List<DeadLetter> gone) {
        Map<DeadLetter, RedriveResult> byLetter = new HashMap<>();
        return reads.copies(context, group, gone, copies -> {
                    List<DeadLetter> found = List.copyOf(copies.keySet());
                    return ask(context, group, found, copies).thenAccept(results -> {
                        for (int i = 0; i < found.size(); i++) {
                            byLetter.put(found.get(i), results.get(i));
                        }
                    });
                })
                .handle((ok, failure) -> {
                    if (failure != null) {
                        gone.forEach(letter -> byLetter.putIfAbsent(letter, result(null, failure)));
                    }
                    return byLetter;
                });
    }

    private CompletableFuture<List<RedriveResult>> ask(
            RequestContext context, GroupRow group, List<DeadLetter> letters, Map<DeadLetter, ByteString> copies) {
        return forwarder.runEach(
                context,
                letters,
                some -> ByPartition.ask(
                        some,
                        DeadLetter::getPartition,
                        (partition, part) -> ask(context, group, partition, part, copies),
                        failure -> result(null, failure)),
                RedriveResult::getError);
    }

    private CompletableFuture<List<RedriveResult>> ask(
            RequestContext context,
            GroupRow group,
            int partition,
            List<DeadLetter> letters,
            Map<DeadLetter, ByteString> copies) {
        RedrivePartitionRequest.Builder request = RedrivePartitionRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setPartition(partition);
        for (int i = 0; i < letters.size(); i++) {
            DeadLetter letter = letters.get(i);
            request.addDeadLetters(toInternal(letter));
            ByteString copy = copies.get(letter);
            if (copy != null) {
                request.putCopies(i, copy);
            }
        }
        RedrivePartitionRequest ask = request.build();
        return forwarder.run(
                context,
                GroupId.ofPartition(group.getTopicId(), partition),
                () -> local.redrive(group.getGroupId(), partition, ask.getDeadLettersList(), ask.getCopiesMap()),
                node -> GrpcFutures.map(
                        QueueNodeServiceGrpc.newFutureStub(node).redrivePartition(ask),
                        RedrivePartitionResponse::getResultsList));
    }
}
