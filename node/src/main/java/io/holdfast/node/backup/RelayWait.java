package io.holdfast.node.backup;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.CutEndRequest;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.DeletionGate;
import io.holdfast.node.request.EachPartition;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PartitionCut;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Keeps a topic from being deleted before its records have reached the queues that are bound to their subjects. Any thread. */
public final class RelayWait implements DeletionGate {
    private static final Duration POLL = Duration.ofMillis(100);

    private final NodeContext node;
    private final PartitionCuts cuts;

    public RelayWait(NodeContext node) {
        this.node = node;
        cuts = new PartitionCuts(node);
    }

    /** Completes when the relay has passed all records that are acknowledged now. Fails after half of the time that the request has. */
    @Override
    public CompletableFuture<Void> beforeDeleting(RequestContext context, String name) {
        TopicRow known = node.state().image().topic(name);
        if (known != null && !isRelayed(known)) {
            return CompletableFuture.completedFuture(null);
        }
        return node.metadata()
                .current(context.left())
                .thenComposeAsync(
                        image -> {
                            node.state().publish(image);
                            TopicRow topic = image.topic(name);
                            return topic != null && isRelayed(topic) && hasBindings(image)
                                    ? await(topic, context.left().dividedBy(2))
                                    : CompletableFuture.completedFuture(null);
                        },
                        node.executor());
    }

    /** A topic whose subjects were removed gives its records up. */
    private boolean isRelayed(TopicRow topic) {
        boolean isByName = topic.getEndedClaimsCount() == 0 && node.state().isRelayedByName(topic);
        return (SubjectHomes.storesSubjects(topic) || isByName) && !Mirrors.isReadOnly(topic);
    }

    private static boolean hasBindings(MetadataImage image) {
        Namespace root = image.namespaces().get(DeclaredNames.ROOT);
        return image.supports(FeatureLevel.THIRD)
                && root != null
                && !root.bindingsFrom(ExchangeAccess.SUBJECTS).isEmpty();
    }

    private CompletableFuture<Void> await(TopicRow topic, Duration patience) {
        RequestContext own = node.ownRequest().withDeadline(patience);
        AtomicBoolean mayHaveRecords = new AtomicBoolean(SubjectHomes.storesSubjects(topic));
        return EachPartition.run(
                        Stream.of(topic),
                        node.executor(),
                        partition -> passed(own, partition, () -> mayHaveRecords.set(true)))
                .orTimeout(patience.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(failure -> {
                    // Nearly every topic is a home by name, and one without leaders must remain deletable.
                    if (!mayHaveRecords.get()) {
                        return null;
                    }
                    throw Refusal.later(
                            ErrorReason.ERROR_REASON_UNAVAILABLE,
                            "try again when its partitions have leaders and the queues have room or are unbound, or remove its subjects to give the records up: topic '"
                                    + topic.getName() + "' may have records for bound queues",
                            Duration.ofSeconds(1));
                });
    }

    /** Asks until the deadline. The first answer fixes the end, so later records do not prolong the wait. */
    private CompletableFuture<Void> passed(RequestContext context, GroupId partition, Runnable ifBehind) {
        CutEndRequest request = CutEndRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .build();
        AtomicLong end = new AtomicLong(Long.MAX_VALUE);
        Refusal behind = Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "wait: the relay is behind");
        return Retry.every(POLL, Timer.of(node.timer(), node.executor()))
                .within(context.left())
                .run(
                        () -> cuts.end(context, request).thenAccept(answer -> {
                            PartitionCut cut = answer.getPartition();
                            long until = end.accumulateAndGet(cut.getEndOffset(), Math::min);
                            if (cut.getUnrelayedCount() > 0 && cut.getUnrelayed(0) < until) {
                                ifBehind.run();
                                throw behind;
                            }
                        }),
                        failure -> behind.equals(FutureFailures.of(failure)));
    }
}
