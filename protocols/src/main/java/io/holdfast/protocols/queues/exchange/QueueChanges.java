package io.holdfast.protocols.queues.exchange;

import static io.holdfast.v1.Action.ACTION_CONSUME;
import static io.holdfast.v1.Action.ACTION_CREATE;
import static io.holdfast.v1.Action.ACTION_DELETE;
import static io.holdfast.v1.Action.ACTION_DESCRIBE;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Namespaces;
import io.holdfast.node.message.QueueReader;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.QueueOwners;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueStatus;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Declares, purges and deletes queues for AMQP, STOMP and the API, with the permissions that each step needs. Methods throw or fail with a
 * {@link Refusal}. Any thread; no method blocks.
 */
final class QueueChanges {
    private static final int GENERATED_BYTES = 12;
    private static final int DECLARE_ATTEMPTS = 3;
    /** For counts that a request can do without. */
    private static final Duration COUNT_PATIENCE = Duration.ofSeconds(3);

    private final NodeContext node;
    private final AccessControl access;
    private final Topology topology;
    private final TopologyChanges changes;
    private final QueueReader logged;
    private final QueueReader temporary;
    private final SecureRandom random = new SecureRandom();

    QueueChanges(NodeContext node, Topology topology, QueueReader logged, QueueReader temporary) {
        this.node = node;
        this.access = node.access();
        this.topology = topology;
        this.changes = topology.changes();
        this.logged = logged;
        this.temporary = temporary;
    }

    private QueueReader reader(DeclaredQueue queue) {
        return queue.hasLogged() ? logged : temporary;
    }

    /** The counts come from the place of the queue, so it can take messages when the future completes. */
    CompletableFuture<QueueStatus> declare(
            RequestContext context, DeclareQueueRequest request, QueuePurpose purpose, long connection) {
        // A node that has not heard of a group yet would declare a queue that hides it.
        return TopologyLookups.mayBeGroup(request.getDeclaration().getName())
                ? topology.refreshed().thenCompose(ok -> checkAndDeclare(context, request, purpose, connection))
                : checkAndDeclare(context, request, purpose, connection);
    }

    private CompletableFuture<QueueStatus> checkAndDeclare(
            RequestContext context, DeclareQueueRequest request, QueuePurpose purpose, long connection) {
        QueueDeclaration.Builder named = request.getDeclaration().toBuilder();
        DeclarationRules.checkNotReserved("queue", named.getName());
        if (named.getName().isEmpty()) {
            byte[] bytes = new byte[GENERATED_BYTES];
            random.nextBytes(bytes);
            named.setName(QueueOwners.RANDOM_PREFIX + HexFormat.of().formatHex(bytes));
        }
        QueueDeclaration declaration = DeclarationRules.checked(owned(context, named.build(), purpose, connection));
        if (declaration.getExclusive() && connection == QueueHosts.OPERATOR) {
            throw Refusal.invalid("declare an exclusive queue over AMQP or STOMP: it needs a connection that owns it");
        }
        if (TopologyLookups.group(node.state().image(), declaration.getNamespace(), declaration.getName()) == null) {
            access.checkQuietly(
                    context,
                    QueuePlan.CALL,
                    List.of(ExchangeAccess.queue(ACTION_CREATE, declaration.getNamespace(), declaration.getName())));
        }
        QueuePlan plan = new QueuePlan(
                node,
                topology.hosts(),
                context,
                request.toBuilder().setDeclaration(declaration).build(),
                connection);
        return request.getPlanOnly()
                ? changes.run(context, plan).thenApply(queue -> status(queue, QueueCounts.getDefaultInstance()))
                : declare(context, plan, DECLARE_ATTEMPTS);
    }

    /**
     * Makes the caller the owner of a private queue, and of one whose dead letters go to subjects. A caller who may create all queues can
     * name another owner. Over the API, that caller can also name none, so that a restore or an import keeps each queue as it is.
     */
    private QueueDeclaration owned(
            RequestContext context, QueueDeclaration asked, QueuePurpose purpose, long connection) {
        if (!access.isEnforced()) {
            return asked;
        }
        boolean namesOwner = !QueueOwners.of(asked).isEmpty();
        boolean mayChoose =
                access.may(context.principal(), ExchangeAccess.allQueues(ACTION_CREATE, asked.getNamespace()));
        if (mayChoose && (namesOwner || connection == QueueHosts.OPERATOR)) {
            return asked;
        }
        QueueDeclaration queue = QueueOwners.withPurpose(asked, purpose);
        String deadLetters = QueueSettings.of(queue).deadLetterExchange();
        boolean needsOwner = QueueOwners.isPrivate(queue)
                || (deadLetters != null && ExchangeAccess.isOfSubjects(queue.getNamespace(), deadLetters));
        return namesOwner || needsOwner
                ? QueueOwners.withOwner(queue, context.principal().name())
                : queue;
    }

    /** The queue that the plan finds may be about to end, as its last consumer has just left. A new one can end at once too, by x-expires. */
    private CompletableFuture<QueueStatus> declare(RequestContext context, QueuePlan plan, int attemptsLeft) {
        Namespaces before = node.state().image().namespaces();
        return changes.run(context, plan)
                .thenCompose(queue -> counts(context, queue, true)
                        .thenApply(counts -> status(queue, counts))
                        .exceptionallyCompose(failure -> {
                            if (!isGone(failure)) {
                                return before.has(queue)
                                        ? CompletableFuture.failedFuture(failure)
                                        : Errors.afterChange(failure);
                            }
                            return attemptsLeft > 1
                                    ? declare(context, plan, attemptsLeft - 1)
                                    : CompletableFuture.completedFuture(
                                            status(queue, QueueCounts.getDefaultInstance()));
                        }));
    }

    private static QueueStatus status(DeclaredQueue queue, QueueCounts counts) {
        return QueueStatus.newBuilder().setQueue(queue).setCounts(counts).build();
    }

    private static boolean isGone(Throwable failure) {
        return FutureFailures.of(failure) instanceof Refusal refusal
                && refusal.reason() == ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND;
    }

    private CompletableFuture<QueueCounts> counts(RequestContext context, DeclaredQueue queue, boolean isUse) {
        return reader(queue).counts(context, queue, isUse);
    }

    /** For operators, who prefer a quick error to a long wait. */
    CompletableFuture<QueueCounts> countsSoon(RequestContext context, DeclaredQueue queue) {
        return counts(context, queue, false)
                .copy()
                .orTimeout(COUNT_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? Refusal.of(
                                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                                        "try again in a moment: the node of "
                                                + TopologyLookups.describe(queue.getDeclaration())
                                                + " has not answered")
                                : failure));
    }

    /** Whether a queue exists is only for those who may see it. */
    CompletableFuture<DeclaredQueue> find(
            RequestContext context, String call, Action action, String namespace, String name, long connection) {
        MetadataImage image = node.state().image();
        DeclaredQueue group = TopologyLookups.group(image, namespace, name);
        boolean isGroup = group != null && topology.queue(namespace, name) == null;
        Need byName = ExchangeAccess.queue(action, namespace, name);
        if (!isGroup) {
            access.checkQuietly(context, call, List.of(byName));
        }
        return topology.findQueue(namespace, name, connection).thenApply(queue -> {
            access.checkQuietly(
                    context,
                    call,
                    action == ACTION_CONSUME
                            ? ExchangeAccess.toConsume(queue)
                            : List.of(ExchangeAccess.queue(action, queue)));
            return queue;
        });
    }

    CompletableFuture<QueueStatus> check(RequestContext context, String namespace, String name, long connection) {
        return find(context, "GetQueue", ACTION_DESCRIBE, namespace, name, connection)
                .thenCompose(queue -> counts(context, queue, true).thenApply(counts -> status(queue, counts)));
    }

    CompletableFuture<Long> purge(RequestContext context, String namespace, String name, long connection) {
        return find(context, "PurgeQueue", ACTION_CONSUME, namespace, name, connection)
                .thenCompose(queue -> {
                    if (queue.hasLogged()) {
                        access.audit(context, "PurgeQueue", ExchangeAccess.toConsume(queue));
                    }
                    return reader(queue).purge(context, queue);
                });
    }

    /** Returns the number of messages that were ready. */
    CompletableFuture<Long> delete(
            RequestContext context, String namespace, String name, Conditions conditions, long connection) {
        return find(context, "DeleteQueue", ACTION_DELETE, namespace, name, connection)
                .thenCompose(queue -> delete(context, queue, conditions))
                .exceptionallyCompose(failure -> isGone(failure)
                        ? CompletableFuture.completedFuture(0L)
                        : CompletableFuture.failedFuture(failure));
    }

    /** When a queue may be deleted. */
    record Conditions(boolean ifUnused, boolean ifEmpty, boolean planOnly) {}

    private CompletableFuture<Long> delete(RequestContext context, DeclaredQueue queue, Conditions conditions) {
        if (TopologyLookups.isGroup(queue)) {
            throw Refusal.invalid("delete the group with holdfast queue delete: '"
                    + queue.getDeclaration().getName() + "' is not a declared queue");
        }
        if (queue.hasLogged()) {
            access.check(context, "DeleteQueue", ExchangeAccess.queue(ACTION_DELETE, queue));
        }
        CompletableFuture<QueueCounts> counted = conditions.ifUnused || conditions.ifEmpty
                ? counts(context, queue, false)
                : countsSoon(context, queue).exceptionally(unreachable -> QueueCounts.getDefaultInstance());
        return counted.thenCompose(counts -> {
            if (conditions.ifUnused && counts.getConsumers() > 0) {
                throw hasConsumers(queue);
            }
            if (conditions.ifEmpty && counts.getReady() > 0) {
                throw hasMessages(queue);
            }
            if (conditions.planOnly) {
                return CompletableFuture.completedFuture(counts.getReady());
            }
            return close(context, queue, conditions)
                    .thenCompose(ok -> changes.run(
                                    context,
                                    image -> image.namespaces().has(queue)
                                            ? TopologyStep.change(QueueRemoval.command(List.of(queue)))
                                            : TopologyStep.unchanged())
                            .exceptionallyCompose(failure -> conditions.ifUnused || conditions.ifEmpty
                                    ? Errors.afterChange(failure) // the queue is closed
                                    : CompletableFuture.failedFuture(failure)))
                    .thenApply(isChanged -> counts.getReady());
        });
    }

    /** Checks the conditions again, in one step with the end of the queue. */
    private CompletableFuture<Void> close(RequestContext context, DeclaredQueue queue, Conditions conditions) {

        if (!conditions.ifUnused && !conditions.ifEmpty) {
            return CompletableFuture.completedFuture(null);
        }
        return reader(queue)
                .closeIf(context, queue, conditions.ifUnused, conditions.ifEmpty)
                .thenAccept(isClosed -> {
                    if (!isClosed) {
                        throw conditions.ifEmpty ? hasMessages(queue) : hasConsumers(queue);
                    }
                });
    }

    private static Refusal hasConsumers(DeclaredQueue queue) {
        return inUse(queue, "cancel its consumers first: ", " is in use", "consumers");
    }

    private static Refusal hasMessages(DeclaredQueue queue) {
        return inUse(queue, "consume or purge its messages first: ", " is not empty", "messages");
    }

    private static Refusal inUse(DeclaredQueue queue, String advice, String state, String has) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_IN_USE,
                advice + TopologyLookups.describe(queue.getDeclaration()) + state,
                Map.of("queue", queue.getDeclaration().getName(), "has", has));
    }
}
