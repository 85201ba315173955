package io.holdfast.node.consumer;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The topics of a member that only a gateway knows. Those that keep records for groups are stored with its group, so that they keep them
 * before its first commit, and while the member or its coordinator restarts. Any thread.
 */
public final class GatewaySubscription {
    private final ClusterState state;
    private final Supplier<Set<String>> topics;
    private final Predicate<String> mayRead;
    private final Function<Set<Long>, CompletableFuture<Void>> write;

    private volatile Stored stored = new Stored(-1, Set.of());

    private record Stored(long metadataVersion, Set<Long> topicIds) {}

    GatewaySubscription(
            ClusterState state,
            Supplier<Set<String>> topics,
            Predicate<String> mayRead,
            Function<Set<Long>, CompletableFuture<Void>> write) {
        this.state = state;
        this.topics = topics;
        this.mayRead = mayRead;
        this.write = write;
    }

    /** The topics that the member may read. It can name any others, so they say nothing about its owner. */
    public List<String> readTopics() {
        return topics.get().stream().filter(mayRead).toList();
    }

    /** Completes when the group has the topics that keep records by the current metadata. */
    public CompletableFuture<Void> store() {
        MetadataImage image = state.image();
        Stored before = stored;
        if (before.metadataVersion == image.version()) {
            return CompletableFuture.completedFuture(null);
        }
        Set<Long> topicIds = topics.get().stream()
                .map(image.topics()::get)
                .filter(Objects::nonNull)
                .filter(topic -> GroupAccess.keepsRecordsForGroups(topic) && mayRead.test(topic.getName()))
                .map(TopicRow::getTopicId)
                .collect(Collectors.toSet());
        CompletableFuture<Void> written =
                before.topicIds.containsAll(topicIds) ? CompletableFuture.completedFuture(null) : write.apply(topicIds);
        return written.thenRun(() -> stored = new Stored(image.version(), topicIds));
    }
}
