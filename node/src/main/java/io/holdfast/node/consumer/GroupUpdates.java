package io.holdfast.node.consumer;

import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.UpdateInShardRequest;
import io.holdfast.internal.v1.UpdateInShardResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends this node's updates of each group to its coordinator, one at a time. Offsets that wait are merged, and go with the next update. They
 * are lost if that update fails, because a later repetition could overwrite the progress of another member. Any thread.
 */
final class GroupUpdates {
    private static final long MERGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Function<UpdateInShardRequest, CompletableFuture<UpdateInShardResponse>> coordinator;
    private final Executor executor;
    private final Timer timer;

    // By group. Guarded by this object.
    private final Map<String, Map<GroupOffsets.Place, Long>> unsent = new HashMap<>();
    private final Map<String, CompletableFuture<UpdateInShardResponse>> last = new HashMap<>();
    /** Updates that have not begun, and so will take all unsent offsets. */
    private final Map<String, CompletableFuture<UpdateInShardResponse>> waiting = new HashMap<>();

    /** @param executor must not run tasks on the calling thread */
    GroupUpdates(
            Function<UpdateInShardRequest, CompletableFuture<UpdateInShardResponse>> coordinator,
            Executor executor,
            Timer timer) {
        this.coordinator = coordinator;
        this.executor = executor;
        this.timer = timer;
    }

    synchronized void commitLater(String group, GroupOffsets.Place place, long offset) {
        if (!unsent.containsKey(group)) {
            timer.schedule(() -> flush(group), MERGE_NANOS);
        }
        unsent.computeIfAbsent(group, name -> new HashMap<>()).put(place, offset);
    }

    /** Completes when the coordinator has stored the offsets that wait or are on their way. */
    synchronized CompletableFuture<?> flush(String group) {
        if (!unsent.containsKey(group)) {
            return last.getOrDefault(
                    group, CompletableFuture.completedFuture(UpdateInShardResponse.getDefaultInstance()));
        }
        return waiting.computeIfAbsent(
                group, name -> send(UpdateInShardRequest.newBuilder().setName(name), () -> {}));
    }

    /** @param checkAwaited throws if nobody waits for the update any more when its turn comes */
    synchronized CompletableFuture<UpdateInShardResponse> send(
            UpdateInShardRequest.Builder update, Runnable checkAwaited) {
        String group = update.getName();
        CompletableFuture<UpdateInShardResponse> sent = last.getOrDefault(
                        group, CompletableFuture.completedFuture(UpdateInShardResponse.getDefaultInstance()))
                .handle((answer, failure) -> update)
                .thenComposeAsync(
                        next -> {
                            checkAwaited.run();
                            return coordinator.apply(withOffsets(next));
                        },
                        executor);
        last.put(group, sent);
        sent.whenComplete((answer, failure) -> ended(group, sent));
        return sent;
    }

    private synchronized UpdateInShardRequest withOffsets(UpdateInShardRequest.Builder update) {
        waiting.remove(update.getName());
        Map<GroupOffsets.Place, Long> offsets = unsent.remove(update.getName());
        if (offsets != null) {
            offsets.forEach((place, offset) -> update.addOffsetsBuilder()
                    .setTopicId(place.topicId())
                    .setPartition(place.partition())
                    .setOffset(offset));
        }
        return update.build();
    }

    private synchronized void ended(String group, CompletableFuture<UpdateInShardResponse> update) {
        last.remove(group, update);
    }
}
