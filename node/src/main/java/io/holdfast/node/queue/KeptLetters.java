package io.holdfast.node.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.GroupLag;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.queue.letters.LetterTopic;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Counts the dead letters of a group that are still in its dead-letter topic. Some may have been purged, or the topic deleted. The leader
 * of that topic gives the answer. For a chosen topic it is an upper bound, because all its records count. Any thread.
 */
final class KeptLetters {
    /** Returned if the number could not be determined. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    private static final long PATIENCE_MS = 2_000;
    private static final Start LATEST = Start.newBuilder().setLatest(true).build();

    private final ClusterState state;
    private final GroupLag lag;

    KeptLetters(ClusterState state, Forwarder forwarder) {
        this.state = state;
        this.lag = new GroupLag(state, forwarder);
    }

    /** Never fails; completes with {@link #UNKNOWN} if there is no answer. */
    private CompletableFuture<Long> count(RequestContext context, String topic, String group) {
        MetadataImage image = state.image();
        TopicRow letters = image.topic(LetterTopic.of(image, topic, group).name());
        if (letters == null) {
            return CompletableFuture.completedFuture(0L);
        }
        try {
            return lag.measure(
                            context,
                            TopicPartition.newBuilder()
                                    .setTopic(letters.getName())
                                    .build(),
                            LATEST,
                            true)
                    .handle((facts, failure) -> failure == null
                            ? facts.getEnd() - facts.getLogStartOffset() - facts.getSkippedBefore()
                            : Long.valueOf(UNKNOWN))
                    .completeOnTimeout(UNKNOWN, PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (Refusal deletedMeanwhile) {
            return CompletableFuture.completedFuture(0L);
        }
    }

    /** Corrects the counts of dead letters in a group's partitions by those that are no longer in the dead-letter topic. */
    CompletableFuture<List<QueuePartition>> without(
            RequestContext context, GroupRow group, List<QueuePartition> partitions) {
        return partitions.stream().allMatch(partition -> partition.getDead() == partition.getDeadPending())
                ? CompletableFuture.completedFuture(partitions)
                : count(context, group.getTopic(), group.getName()).thenApply(kept -> atMost(kept, partitions));
    }

    private static List<QueuePartition> atMost(long kept, List<QueuePartition> partitions) {
        long left = kept;
        List<QueuePartition> corrected = new ArrayList<>();
        for (QueuePartition partition : partitions) {
            long moved = Math.min(partition.getDead() - partition.getDeadPending(), left);
            left -= moved;
            corrected.add(partition.toBuilder()
                    .setDead(partition.getDeadPending() + moved)
                    .build());
        }
        return corrected;
    }
}
