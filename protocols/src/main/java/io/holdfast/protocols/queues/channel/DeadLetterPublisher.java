package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.QueueOwners;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.protocols.queues.exchange.route.MessageRoute;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the dead letters of all AMQP and STOMP queues of this node. Each queue publishes in its own order and has at most half of the
 * memory, so that its letters hold up no others. It never works on the caller's thread, which may hold the lock of a queue. On a secured
 * cluster, a letter reaches a subject only if the owner of its queue may publish to it.
 */
public final class DeadLetterPublisher implements DeadLetterRoute {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final CompletableFuture<Started> started = new CompletableFuture<>();
    private final Executor executor;
    private final MemoryShare memory;

    // Guarded by this object.
    private final Map<Origin, Letters> underWay = new HashMap<>();

    private record Started(BrokerContext parts, CopySender copySender) {}

    private record Origin(String namespace, String queue) {}

    /** Those of one queue that are on their way. */
    private final class Letters {
        final FutureSequencer sequencer = new FutureSequencer(executor);
        long bytes;

        Letters() {
            sequencer.add(() -> started);
        }
    }

    /** Queues start before the {@link Broker}. Their letters wait for it. */
    public DeadLetterPublisher(NodeContext node) {
        executor = node.executor();
        memory = node.memory()
                .share(MemoryUse.DEAD_LETTERS)
                .limitTo(node.config().limits().nodeBytesInFlightMax() / 2);
    }

    void start(BrokerContext parts) {
        started.complete(new Started(parts, parts.newCopySender(parts.node()::ownRequest)));
    }

    /** Only for the steps of a line. */
    private BrokerContext parts() {
        return started.join().parts;
    }

    @Override
    public CompletableFuture<Result> send(
            String namespace,
            String queue,
            String exchange,
            @Nullable String routingKey,
            BrokerMessage message,
            Cause cause,
            Attempts attempts) {
        Origin origin = new Origin(namespace, queue);
        long bytes = MessageSizes.bytes(message);
        Letters letters = take(origin, bytes);
        if (letters == null) {
            return CompletableFuture.failedFuture(Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED, "too many dead letters wait for their queues", RETRY_AFTER));
        }
        CompletableFuture<PublishOutcome> outcome = new CompletableFuture<>();
        long nowMs = WallClock.millis();
        letters.sequencer.handOver(() -> started.thenCompose(
                        ok -> plan(origin, DeathHeaders.noted(message, queue, cause, exchange, routingKey, nowMs)))
                .thenCompose(copies -> sendEach(copies, attempts, outcome))
                .exceptionally(failure -> {
                    outcome.completeExceptionally(failure);
                    return null;
                }));
        return outcome.whenComplete((known, failure) -> giveBack(origin, letters, bytes))
                .exceptionally(DeadLetterPublisher::ofUnsent)
                .thenApply(known -> result(known, attempts));
    }

    /** Null if no memory is left. */
    private synchronized @Nullable Letters take(Origin origin, long bytes) {
        Letters known = underWay.get(origin);
        if ((known != null && known.bytes + bytes > memory.bytesMax() / 2) || !memory.tryTake(bytes)) {
            return null;
        }
        Letters letters = underWay.computeIfAbsent(origin, absent -> new Letters());
        letters.bytes += bytes;
        return letters;
    }

    private synchronized void giveBack(Origin origin, Letters letters, long bytes) {
        memory.release(bytes);
        letters.bytes -= bytes;
        if (letters.bytes == 0) {
            underWay.remove(origin);
        }
    }

    private CompletableFuture<List<MessageCopy>> plan(Origin origin, BrokerMessage letter) {
        return parts().copies().staysOnNode(origin.namespace, letter.exchange(), DeathHeaders.keys(letter))
                ? CompletableFuture.completedFuture(copies(origin, letter))
                : parts().router().recentMetadata().prove().thenApply(ok -> copies(origin, letter));
    }

    private List<MessageCopy> copies(Origin origin, BrokerMessage letter) {
        Set<String> cycle = DeathHeaders.cycle(letter);
        MessageRoute all = route(origin, letter);
        MessageRoute route =
                all.only(queue -> !cycle.contains(queue.getDeclaration().getName()));
        CopyRouter.Routed made = parts().copies().make(letter, route);
        List<MessageCopy> copies = made.copies();
        if (copies.isEmpty()
                && all.queues().size() + all.delayed().size()
                        > route.queues().size() + route.delayed().size()) {
            throw Refusal.invalid("change the dead-letter exchange: the letter would circle without end");
        }
        MetadataImage image = parts().node().state().image();
        // A home with a dead-letter exchange of its own could send the letter round again.
        SubjectCopies.add(
                image,
                letter,
                all,
                made,
                (subject, home) -> mayPublish(origin, letter, subject, home)
                        && (home == null
                                || image.groups().of(home.topic().getName()).stream()
                                        .noneMatch(group -> group.getConfig().hasDeadLetterExchange())));
        return copies;
    }

    /** Without an owner, the permission for the dead-letter exchange was checked only when it was set. */
    private MessageRoute route(Origin origin, BrokerMessage letter) {
        Principal owner = owner(origin);
        List<String> keys = DeathHeaders.keys(letter);
        return owner == null
                        || keys.stream()
                                .allMatch(key -> parts().node().access().may(owner, ExchangeAccess.toUseKey(key)))
                ? parts().copies().route(origin.namespace, letter.exchange(), keys, letter)
                : parts().copies().routeWithoutSubscribers(origin.namespace, letter.exchange(), keys, letter);
    }

    /**
     * Another user than the owner can have set the dead-letter exchange. That user has shown the permission for the subject only if the exchange
     * is {@code amq.topic} itself, and never the permission for a home by name.
     */
    private boolean mayPublish(Origin origin, BrokerMessage letter, Subject subject, @Nullable Home home) {
        AccessControl access = parts().node().access();
        Principal owner = owner(origin);
        return !access.isEnforced()
                || (owner != null
                        && ExchangeAccess.isOfSubjects(origin.namespace, letter.exchange())
                        && (home == null || !home.isByName())
                        && access.may(owner, ExchangeAccess.toUseKey(subject.toString())));
    }

    private @Nullable Principal owner(Origin origin) {
        DeclaredQueue queue = parts().topology().queue(origin.namespace, origin.queue);
        String owner = queue == null ? "" : QueueOwners.of(queue.getDeclaration());
        return owner.isEmpty() ? null : Principal.ofUser(owner);
    }

    /** Like {@link CopySender#send}, without the copies that an earlier attempt has stored. */
    private CompletableFuture<Void> sendEach(
            List<MessageCopy> copies, Attempts attempts, CompletableFuture<PublishOutcome> outcome) {
        CompletableFuture<Void> begun = CompletableFuture.completedFuture(null);
        CompletableFuture<PublishOutcome> all = CompletableFuture.completedFuture(PublishOutcome.GONE);
        for (MessageCopy copy : copies) {
            String destination = destination(copy);
            CompletableFuture<PublishOutcome> one = new CompletableFuture<>();
            if (attempts.hasStored(destination)) {
                one.complete(PublishOutcome.STORED);
            } else if (isTooLarge(copy)) {
                one.complete(PublishOutcome.UNFIT);
            } else {
                List<MessageCopy> due = List.of(attempts.hasTried(destination) ? withoutOverflow(copy) : copy);
                begun = begun.thenCompose(
                        ok -> started.join().copySender.send(() -> CompletableFuture.completedFuture(due), one));
            }
            all = all.thenCombine(one.exceptionally(unknown -> PublishOutcome.FAILED), (soFar, ofCopy) -> {
                boolean isSent = ofCopy == PublishOutcome.STORED
                        || (ofCopy == PublishOutcome.GONE && copy.isForUnknownReaders());
                attempts.note(destination, isSent);
                return isSent && copy.isForUnknownReaders() ? soFar : soFar.and(ofCopy);
            });
        }
        all.thenAccept(outcome::complete);
        return begun;
    }

    /** Such a letter goes to the dead-letter topic instead. */
    private boolean isTooLarge(MessageCopy copy) {
        NodeContext node = parts().node();
        return copy instanceof MessageCopy.Logged logged
                && logged.record().sizeInBytes() - NewEntry.GROWTH_BYTES_MAX
                        > logged.bytesMax(node.state().image(), node.config().limits());
    }

    private static String destination(MessageCopy copy) {
        if (copy instanceof MessageCopy.Logged logged) {
            return "topic " + logged.topic().getTopicId();
        }
        return copy instanceof MessageCopy.Temporary temporary
                ? "queue " + temporary.queue().getQueueId()
                : "live";
    }

    private static MessageCopy withoutOverflow(MessageCopy copy) {
        return copy instanceof MessageCopy.Logged logged ? logged.withoutOverflow() : copy;
    }

    /** An invalid letter would be as invalid in each further attempt. */
    private static PublishOutcome ofUnsent(Throwable failure) {
        Refusal why = Errors.refusal(failure);
        if (why.reason() != ErrorReason.ERROR_REASON_INVALID_REQUEST) {
            throw why;
        }
        return PublishOutcome.UNFIT;
    }

    private Result result(PublishOutcome outcome, Attempts attempts) {
        Result result = switch (outcome) {
            case STORED -> Result.STORED;
            case GONE -> Result.UNROUTED;
            case REFUSED, NO_ROOM -> Result.FULL;
            case READ_ONLY -> Result.READ_ONLY;
            case UNFIT -> Result.UNFIT;
            case FAILED ->
                throw Refusal.later(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "a queue of the dead-letter exchange did not answer in time",
                                RETRY_AFTER)
                        .withUnknownOutcome();
        };
        if (attempts.end(result)) {
            (outcome == PublishOutcome.STORED ? parts().metrics().deadLetters : parts().metrics().unroutedDeadLetters)
                    .inc();
        }
        return result;
    }
}
