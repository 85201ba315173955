package io.holdfast.node.schedule;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.schedule.PreparedQuestions;
import io.holdfast.consensus.schedule.PreparedQuestions.Question;
import io.holdfast.internal.v1.OfferQuestionsRequest;
import io.holdfast.internal.v1.PreparedQuestionServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.v1.ScheduledRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks about the prepared records of the partitions that this node leads. It offers a page of questions to one node after another, until
 * each has found a watcher. Partitions take turns, so the node holds the questions of only one. Rounds do not overlap.
 */
final class QuestionRounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuestionRounds.class);
    private static final long ROUND_MS = 200;
    private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final PreparedWatchers watchers;
    private final LongSupplier clockMs;
    private final Counter asked;
    private final Map<PartitionReplica, PreparedQuestions> partitions = new HashMap<>();
    /** The nodes that have failed in this round. */
    private final Set<Integer> silent = new HashSet<>();

    private final RepeatedTask task;
    private volatile CompletableFuture<Void> round = CompletableFuture.completedFuture(null);

    QuestionRounds(NodeContext node, PreparedWatchers watchers, LongSupplier clockMs) {
        this.node = node;
        this.watchers = watchers;
        this.clockMs = clockMs;
        asked = node.metrics().registry().counter("holdfast.prepared.questions");
        task = new RepeatedTask(
                this::begin, () -> !node.state().openReplicas().isEmpty(), ROUND_MS, node.executor(), node.timer());
    }

    private void begin() {
        if (!round.isDone()) {
            return;
        }
        Map<PartitionReplica, String> topics = new HashMap<>();
        for (PartitionReplica replica : node.state().openReplicas()) {
            if (replica.schedule().leads() && replica.schedule().prepared() > 0) {
                TopicRow topic =
                        node.state().image().topic(replica.group().group().topicId());
                if (topic != null && TopicRole.permits(topic, TopicUse.EXPIRE)) {
                    topics.put(replica, topic.getName());
                }
            }
        }
        partitions.keySet().retainAll(topics.keySet());
        silent.clear();
        topics.forEach((replica, topic) -> round = round.thenComposeAsync(ok -> step(replica, topic), node.executor())
                .exceptionally(failure -> {
                    if (replica.schedule().leads()) { // otherwise the next leader asks
                        LOG.warn("cannot ask about the prepared records of topic {}", topic, failure);
                    }
                    return null;
                }));
    }

    private CompletableFuture<Void> step(PartitionReplica replica, String topic) {
        long nowMs = clockMs.getAsLong();
        PreparedQuestions partition =
                partitions.computeIfAbsent(replica, one -> new PreparedQuestions(one.schedule(), nowMs));
        List<Question> questions = partition.step(nowMs);
        List<ScheduledRecord> records = questions.stream()
                .map(one -> SchedulePages.toApi(
                        replica.group().group(), one.position(), one.record().record()))
                .toList();
        Set<String> taken = new HashSet<>();
        List<Integer> nodes = new ArrayList<>(node.state().image().nodes().keySet());
        Collections.shuffle(nodes);
        CompletableFuture<Void> offers = CompletableFuture.completedFuture(null);
        for (int target : nodes) {
            offers = offers.thenCompose(ok -> offer(target, topic, records, taken));
        }
        return offers.thenRun(() -> {
            asked.inc(taken.size());
            for (int i = 0; i < questions.size(); i++) {
                partition.offered(
                        questions.get(i), taken.contains(records.get(i).getScheduleId()));
            }
        });
    }

    /** @param taken the ids of the records that have found a watcher; it adds to them */
    private CompletableFuture<Void> offer(int target, String topic, List<ScheduledRecord> records, Set<String> taken) {
        if (taken.size() == records.size()
                || silent.contains(target)
                || node.state().isDown(target)) {
            return CompletableFuture.completedFuture(null);
        }
        OfferQuestionsRequest request = OfferQuestionsRequest.newBuilder()
                .setTopic(topic)
                .addAllRecords(records.stream()
                        .filter(one -> !taken.contains(one.getScheduleId()))
                        .toList())
                .build();
        return node.forwarder()
                .runOn(
                        node.ownRequest().withDeadline(OFFER_TIMEOUT),
                        target,
                        () -> watchers.offer(request),
                        other ->
                                PreparedQuestionServiceGrpc.newFutureStub(other).offerQuestions(request))
                .handleAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                taken.addAll(response.getScheduleIdsList());
                            } else {
                                silent.add(target);
                            }
                            return null;
                        },
                        node.executor());
    }

    @Override
    public void close() {
        task.close();
    }
}
