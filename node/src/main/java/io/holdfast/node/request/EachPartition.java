package io.holdfast.node.request;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes a call for each partition of some topics, a limited number at a time. */
public final class EachPartition {
    private static final int CALLS_AT_ONCE = 64;

    private EachPartition() {}

    public static CompletableFuture<Void> run(
            Stream<TopicRow> topics, Executor executor, Function<GroupId, CompletableFuture<Void>> call) {
        return run(topics.flatMap(EachPartition::of).toList(), executor, call);
    }

    /** A call never waits for that of a later partition. */
    public static CompletableFuture<Void> run(
            List<GroupId> partitions, Executor executor, Function<GroupId, CompletableFuture<Void>> call) {
        List<CompletableFuture<Void>> lanes =
                new ArrayList<>(Collections.nCopies(CALLS_AT_ONCE, CompletableFuture.completedFuture(null)));
        int count = 0;
        for (GroupId partition : partitions) {
            int lane = count++ % CALLS_AT_ONCE;
            lanes.set(lane, lanes.get(lane).thenComposeAsync(ok -> call.apply(partition), executor));
        }
        return CompletableFuture.allOf(lanes.toArray(CompletableFuture[]::new));
    }

    public static Stream<GroupId> of(TopicRow topic) {
        return IntStream.range(0, topic.getAssignmentsCount())
                .mapToObj(partition -> MetadataImage.group(topic, partition));
    }
}
