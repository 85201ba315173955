package io.holdfast.protocols.queues.relay;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.BoundQueues;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.protocols.queues.channel.BrokerContext;
import io.holdfast.protocols.queues.channel.CopySender;
import io.holdfast.protocols.queues.channel.MessageCopy;
import io.holdfast.protocols.queues.channel.PublishOutcome;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lets the publishers of subjects store their messages in the AMQP queues that are bound to {@code amq.topic}. Any thread. */
public final class SubjectQueues implements BoundQueues, AutoCloseable {
    private final BrokerContext parts;
    private final SubjectRoutes routes;
    private final LogRelay relay;

    private SubjectQueues(BrokerContext parts, AppendValidator appends, DeadLetterRoute.Direct letters) {
        this.parts = parts;
        NodeContext node = parts.node();
        routes = new SubjectRoutes(node.state(), parts.copies(), node.access().isEnforced());
        relay = new LogRelay(parts, new RelayRoutes(routes), appends, letters);
    }

    /** Starts the relay, and connects the router of subjects with the bound queues. */
    public static SubjectQueues serve(BrokerContext parts, AppendValidator appends, DeadLetterRoute.Direct letters) {
        SubjectQueues queues = new SubjectQueues(parts, appends, letters);
        parts.router().serve(queues);
        return queues;
    }

    @Override
    public void close() {
        relay.close();
    }

    @Override
    public @Nullable Routed route(LiveMessage message) {
        return routes.route(message);
    }

    @Override
    public BoundQueues.Sender open() {
        return new QueueSender();
    }

    @Override
    public void relay(PartitionReplica replica) {
        relay.wake(replica);
    }

    @Override
    public CompletableFuture<Void> relayed(RequestContext context, GroupId partition) {
        return relay.await(context, partition);
    }

    private final class QueueSender implements BoundQueues.Sender {
        private final FutureSequencer sequencer =
                new FutureSequencer(parts.node().executor());
        private final CopySender copySender = parts.newCopySender(parts.node()::ownRequest);

        @Override
        public CompletableFuture<Void> send(Routed routed) {
            SubjectRoutes.Match match = (SubjectRoutes.Match) routed;

            List<MessageCopy> copies;
            try {
                copies = routes.copies(match);
            } catch (Refusal invalid) {
                return CompletableFuture.failedFuture(invalid);
            }
            Limits limits = parts.node().config().limits();
            boolean isTooLarge = copies.removeIf(copy -> copy instanceof MessageCopy.Logged logged
                    && match.live().record().sizeInBytes()
                            > logged.bytesMax(parts.node().state().image(), limits));
            return copySender
                    .send(sequencer, copies)
                    .thenAccept(known -> check(isTooLarge ? known.and(PublishOutcome.UNFIT) : known));
        }

        private void check(PublishOutcome outcome) {
            parts.metrics().fromSubject(outcome);
            if (outcome == PublishOutcome.REFUSED || outcome == PublishOutcome.NO_ROOM) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_TOPIC_FULL,
                        "try again later: a queue that is bound to amq.topic is full",
                        outcome == PublishOutcome.REFUSED ? Map.of(OVERFLOW, "true") : Map.of());
            }
            if (outcome == PublishOutcome.UNFIT) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                        "send a smaller message: a queue that is bound to amq.topic does not take this one");
            }
            outcome.checkNotLost();
        }

        @Override
        public @Nullable CompletableFuture<Void> pause() {
            return copySender.pause(sequencer);
        }
    }
}
