package io.holdfast.node.queue;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.DeadLetterSource;
import io.holdfast.consensus.queue.DeadLetterSource.DeadLetter;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.QueueDeadRouted;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.log.UserIdRules;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends dead records to the exchange of their group, in order and at least once: the partition keeps each until the exchange has answered
 * for it and for all before it. A letter that no queue takes goes to the dead-letter topic. If its own queue has asked for at-least-once, it
 * waits instead, and later letters can pass it. Any thread.
 */
final class DeadLetterExchangeSender {
    private static final int REMEMBERED_MAX = 100_000;
    private static final Duration REMEMBERED_FOR = Duration.ofMinutes(5);

    private final ClusterState state;
    private final boolean isSecured;
    private final DeadLetterRoute exchanges;
    /** Of the letters that are not finished. One that is forgotten can arrive twice. */
    private final Map<Death, Attempts> attempts = CacheBuilder.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .expireAfterAccess(REMEMBERED_FOR)
            .<Death, Attempts>build()
            .asMap();

    /** Identifies a letter, also after it has got a new number. */
    private record Death(GroupId partition, long groupId, long offset, long timeMs) {
        Death(PartitionReplica replica, GroupRow group, DeadLetter letter) {
            this(
                    replica.group().group(),
                    group.getGroupId(),
                    letter.dead().getOffset(),
                    letter.dead().getLastFailureMs());
        }
    }

    DeadLetterExchangeSender(ClusterState state, boolean isSecured, DeadLetterRoute exchanges) {
        this.state = state;
        this.isSecured = isSecured;
        this.exchanges = exchanges;
    }

    /** Completes with whether there were any letters. Fails if the next attempt should wait. */
    CompletableFuture<Boolean> send(PartitionReplica replica, GroupRow group, List<DeadLetter> letters) {
        List<CompletableFuture<Result>> answers = new ArrayList<>();
        for (DeadLetter letter : letters) {
            CompletableFuture<Result> answer =
                    CompletableFuture.completedFuture(letter).thenCompose(one -> send(replica, group, one));
            answers.add(answer);
            if (answer.isCompletedExceptionally()) {
                break; // the next letter could succeed, and would then precede this one
            }
        }
        // The content of a letter counts only until its answer, and must not be kept for longer.
        List<DeadLetter> sent = letters.stream()
                .map(one -> new DeadLetter(one.dead(), one.epoch(), one.sequence(), null, 0))
                .toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
        return all.exceptionally(reportedBelow -> null)
                .thenApply(ok -> answers.stream()
                        .takeWhile(answer -> !answer.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList())
                .thenCompose(results -> results.isEmpty() ? all : note(replica, group, sent, results))
                .thenCompose(ok -> all)
                .thenApply(ok -> !answers.isEmpty());
    }

    private CompletableFuture<Result> send(PartitionReplica replica, GroupRow group, DeadLetter letter) {
        LogRecord content = letter.content();
        if (content == null || !group.getConfig().hasDeadLetterExchange()) {
            return CompletableFuture.completedFuture(Result.UNFIT);
        }
        DeadLetterExchange target = group.getConfig().getDeadLetterExchange();
        String queue = target.getQueue().isEmpty() ? group.getTopic() : target.getQueue();
        LogRecord sent = isSecured ? UserIdRules.movedFrom(state.image(), group.getTopic(), content) : content;
        BrokerMessage message = MessageRecords.toMessage(RecordConversion.toApi(sent), queue);
        Cause cause = cause(letter.dead().getRoutedAs());
        Function<BrokerMessage, CompletableFuture<Result>> route = dead -> exchanges.send(
                target.getNamespace().isEmpty() ? "/" : target.getNamespace(),
                queue,
                target.getExchange(),
                target.hasRoutingKey() ? target.getRoutingKey() : null,
                dead,
                cause,
                attempts.computeIfAbsent(new Death(replica, group, letter), first -> new Attempts()));
        return DeadLetterRoute.sendByRulesOf(
                state.image().declarationOf(group),
                message,
                cause,
                letter.dead().getReason(),
                route);
    }

    private static Cause cause(DeathCause cause) {
        return switch (cause) {
            case DEATH_CAUSE_EXPIRED -> Cause.EXPIRED;
            case DEATH_CAUSE_OVERFLOWED -> Cause.MAXLEN;
            case DEATH_CAUSE_FAILED -> Cause.DELIVERY_LIMIT;
            default -> Cause.REJECTED;
        };
    }

    /** Tells the partition the results of the first letters. */
    private CompletableFuture<Void> note(
            PartitionReplica replica, GroupRow group, List<DeadLetter> letters, List<Result> results) {
        DeadLetterSource source = replica.queues().coordinator().deadLetters();
        // Topics are demoted one by one. A letter that waits moves to the other cluster with its group.
        Set<Result> waiting = Sets.union(reasonsToWait(group), Set.of(Result.READ_ONLY));
        int count = countLeaving(results.stream().map(waiting::contains).toList(), source, group);
        if (count == 0) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "the dead-letter exchange has no queue for them, or a full or read-only one");
        }
        QueueDeadRouted.Builder routed = QueueDeadRouted.newBuilder();
        for (int i = 0; i < count; i++) {
            long number = letters.get(i).dead().getNumber();
            routed.setBelowNumber(number + 1);
            if (waiting.contains(results.get(i))) {
                routed.addDeferredNumbers(number);
                continue;
            }
            attempts.remove(new Death(replica, group, letters.get(i)));
            if (results.get(i) != Result.STORED) {
                routed.addKeptNumbers(number);
            }
        }
        return source.routed(group.getGroupId(), routed.build()).thenAccept(applied -> {});
    }

    /**
     * Topics are promoted one by one, so the letters of a copy wait for the others. A deleted queue does not wait for a missing one, which
     * has probably been deleted with it.
     */
    private Set<Result> reasonsToWait(GroupRow group) {
        MetadataImage image = state.image();
        if (Mirrors.awaitsPromotions(image, group.getTopicId())) {
            return Set.of(Result.FULL, Result.UNROUTED);
        }
        QueueDeclaration queue = image.declarationOf(group);
        if (queue == null || !QueueSettings.waitsForTargets(queue)) {
            return Set.of();
        }
        return image.draining().get(group.getGroupId()) == null
                ? Set.of(Result.FULL, Result.UNROUTED)
                : Set.of(Result.FULL);
    }

    /** How many letters leave the front of the line. One that waits goes to the back only if it holds up another. */
    private int countLeaving(List<Boolean> waits, DeadLetterSource source, GroupRow group) {
        if (!waits.contains(true)) {
            return waits.size();
        }
        return source.hasForTopic(group.getGroupId()) ? waits.size() : waits.lastIndexOf(false) + 1;
    }
}
