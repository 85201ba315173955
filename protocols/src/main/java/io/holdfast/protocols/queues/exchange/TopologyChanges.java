package io.holdfast.protocols.queues.exchange;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.TopologyCommand;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Changes the AMQP declarations in the metadata, step by step, until they match a request. A plan decides the next {@link TopologyStep} from
 * an image. The metadata group checks each command again, so this node's image is good enough to send one. Only the current metadata can tell
 * that nothing is to do, or that the request is impossible. Any thread; does not block.
 */
final class TopologyChanges {
    /** A node that does not answer delays a change no longer, unless it may still route messages without it. */
    private static final Duration SPREAD_MAX = Duration.ofSeconds(1);

    private static final long UNANSWERED_PAUSE_MS = 50;

    private final NodeContext node;
    private final SharedCall<Void> spreads = new SharedCall<>(this::spreadCurrent);

    /** No node routes by older metadata than these. */
    private volatile long spreadVersion;

    TopologyChanges(NodeContext node) {
        this.node = node;
    }

    static TopologyCommand.Builder in(String namespace) {
        return TopologyCommand.newBuilder().setNamespace(namespace);
    }

    /** @param plan can run several times; it throws a {@link Refusal} if the request is impossible */
    <T> CompletableFuture<T> run(RequestContext context, Function<MetadataImage, TopologyStep<T>> plan) {
        Run<T> run = new Run<>(context.withDeadline(context.left()), plan);
        TopologyStep<T> step;
        try {
            step = plan.apply(node.state().image());
        } catch (Refusal refusal) {
            return refusal.reason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED
                    ? CompletableFuture.failedFuture(refusal)
                    : run.decide();
        }
        return step instanceof TopologyStep.Done ? run.decide() : run.take(step);
    }

    /** Completes when no node routes without this committed version. Concurrent changes share the work. It never fails. */
    private CompletableFuture<Void> spread(long version) {
        return version <= spreadVersion
                ? CompletableFuture.completedFuture(null)
                : spreads.ask()
                        .exceptionallyCompose(noLeader -> node.metadata().appliedEverywhere(version, SPREAD_MAX));
    }

    /** Idle followers would hear of a commit only with a later heartbeat. A read of the current metadata sends one to all at once. */
    private CompletableFuture<Void> spreadCurrent() {
        return node.metadata()
                .current(SPREAD_MAX)
                .thenCompose(image -> node.metadata()
                        .appliedEverywhere(image.version(), SPREAD_MAX)
                        .thenRun(() -> spreadVersion = image.version()));
    }

    private final class Run<T> {
        private final RequestContext context;
        private final Function<MetadataImage, TopologyStep<T>> plan;

        Run(RequestContext context, Function<MetadataImage, TopologyStep<T>> plan) {
            this.context = context;
            this.plan = plan;
        }

        CompletableFuture<T> decide() {
            return node.metadata()
                    .current(context.left())
                    .thenComposeAsync(
                            image -> {
                                node.state().publish(image);
                                return take(plan.apply(image));
                            },
                            node.executor());
        }

        CompletableFuture<T> take(TopologyStep<T> step) {
            if (step instanceof TopologyStep.Last<T> last) {
                return submit(
                        last.command(),
                        reply -> spread(reply.getIndex())
                                .thenApply(ok -> last.result().apply(reply)));
            }
            // If nothing is to do, another request may have done it a moment ago.
            return step instanceof TopologyStep.First<T> first
                    ? submit(first.command(), reply -> decide().exceptionally(Errors::afterChange))
                    : spread(node.state().image().version()).thenApply(ok -> ((TopologyStep.Done<T>) step).result());
        }

        private CompletableFuture<T> submit(
                TopologyCommand command, Function<MetadataReply, CompletableFuture<T>> ifDone) {
            return node.metadata()
                    .submit(MetadataCommand.newBuilder().setTopology(command).build(), context.left())
                    .handle((reply, failure) -> failure != null
                            ? afterFailure(failure)
                            : switch (reply.getResult()) {
                                case METADATA_RESULT_DONE -> ifDone.apply(reply);
                                case METADATA_RESULT_VERSION_MISMATCH -> decideAgain();
                                default -> throw Refusal.invalid(reply.getMessage());
                            })
                    .thenCompose(next -> next);
        }

        private CompletableFuture<T> decideAgain() {
            if (context.left().isZero()) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again in a moment: other changes of the same declaration came first");
            }
            return decide();
        }

        /** If the leader has died with the command, the metadata tell whether it took effect. */
        private CompletableFuture<T> afterFailure(Throwable failure) {
            if (!(FutureFailures.of(failure) instanceof Refusal refusal)
                    || refusal.outcome() != WriteOutcome.WRITE_OUTCOME_UNKNOWN) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            node.timer().schedule(() -> pause.complete(null), UNANSWERED_PAUSE_MS, TimeUnit.MILLISECONDS);
            return pause.thenCompose(ok -> decide())
                    .exceptionallyCompose(again -> CompletableFuture.failedFuture(
                            FutureFailures.of(again) instanceof Refusal later ? later.withUnknownOutcome() : again));
        }
    }
}
