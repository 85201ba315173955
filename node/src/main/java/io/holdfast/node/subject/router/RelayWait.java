package io.holdfast.node.subject.router;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.RelayedTopics;
import io.holdfast.consensus.metadata.RemovedRoutes;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.CutEndRequest;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TopologyCommand;
import io.holdfast.node.backup.PartitionCuts;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.request.EachPartition;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PartitionCut;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Only for feature level 3, whose metadata can keep neither a deleted topic nor a removed route for the relay. A command that removes one
 * first waits until the acknowledged records have passed. Any thread.
 */
public final class RelayWait implements MetadataClient.Precondition {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Duration POLL = Duration.ofMillis(100);

    private final NodeContext node;
    private final Router router;
    private final PartitionCuts cuts;

    public RelayWait(NodeContext node, Router router) {
        this.node = node;
        this.router = router;
        cuts = new PartitionCuts(node);
    }

    @Override
    public CompletableFuture<Void> before(MetadataCommand command, Duration timeout) {
        TopologyCommand topology = command.getTopology();
        boolean mayRemove = command.hasDeleteTopic()
                || command.hasDeleteGroup()
                || topology.hasDeleteQueues()
                || topology.hasDeleteExchange()
                || topology.hasUnbind();
        if (!mayRemove || node.state().image().clusterNodes().featureLevel() != FeatureLevel.THIRD) {
            return DONE;
        }
        return node.metadata()
                .current(timeout)
                .thenComposeAsync(
                        image -> {
                            node.state().publish(image);
                            return image.namespaces()
                                            .root()
                                            .bindingsFrom(Namespace.SUBJECTS)
                                            .isEmpty()
                                    ? DONE
                                    : await(image, command, timeout);
                        },
                        node.executor());
    }

    private CompletableFuture<Void> await(MetadataImage image, MetadataCommand command, Duration timeout) {
        MetadataImage after;
        try {
            after = MetadataCommands.apply(image, image.version() + 1, 0, command, MetadataReply.newBuilder());
        } catch (IOException unknownCommand) {
            throw new UncheckedIOException(unknownCommand);
        }
        List<CompletableFuture<Void>> waits = new ArrayList<>();
        RelayedTopics.of(image)
                .filter(topic -> after.topic(topic.getName()) == null && RelayedTopics.owesRecords(image, topic))
                // To remove the subjects of a topic gives its records up.
                .filter(topic -> SubjectHomes.storesSubjects(topic) || topic.getEndedClaimsCount() == 0)
                .forEach(topic -> waits.add(beforeDeleting(topic, timeout.dividedBy(2))));
        if (!RemovedRoutes.between(image, after).isEmpty()) {
            RequestContext own = node.ownRequest().withDeadline(timeout);
            waits.add(EachPartition.run(
                    RelayedTopics.of(image).filter(this::mayReachQueues),
                    node.executor(),
                    partition -> router.queues().relayed(own, partition)));
        }
        return CompletableFuture.allOf(waits.toArray(CompletableFuture[]::new)).thenRun(() -> {
            TopicRow named = image.topic(command.getDeleteTopic().getName());
            if (named != null) { // another topic may have got the name during the wait
                node.state().topic(named.getName(), named.getTopicId());
            }
        });
    }

    /** Nearly every topic is a home by name. It counts only if that name leads to a queue. */
    private boolean mayReachQueues(TopicRow topic) {
        if (SubjectHomes.storesSubjects(topic) || topic.getEndedClaimsCount() > 0) {
            return true;
        }
        Subject name = RecordSubjects.ofTopic(topic.getName());
        LogRecord empty = new LogRecord(0, null, null, List.of());
        return name != null
                && router.queues().route(new LiveMessage(name, null, empty, null, LiveMessage.Origin.LOG)) != null;
    }

    private CompletableFuture<Void> beforeDeleting(TopicRow topic, Duration patience) {
        RequestContext own = node.ownRequest().withDeadline(patience);
        AtomicBoolean mayHaveRecords = new AtomicBoolean(SubjectHomes.storesSubjects(topic));
        return EachPartition.run(
                        Stream.of(topic),
                        node.executor(),
                        partition -> passed(own, partition, () -> mayHaveRecords.set(true)))
                .orTimeout(patience.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(failure -> {
                    // A home by name without leaders must remain deletable.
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
