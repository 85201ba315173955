package io.holdfast.protocols.mqtt.session.publish;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.node.subject.router.BoundQueues.Routed;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Turn;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.store.MessageHomes;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredAt;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Routes MQTT wills and QoS 2 messages like other messages, when the shard of their session publishes them. Any thread. */
public final class OutboxHomes implements MessageHomes {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** The relay goes on after it, so a slow queue need not hold up the outbox. */
    private static final Duration QUEUES_PATIENCE = Duration.ofSeconds(2);

    private final NodeContext node;
    private final PublishContext publishing;
    private final LiveBus bus;

    public OutboxHomes(NodeContext node, PublishContext publishing, LiveBus bus) {
        this.node = node;
        this.publishing = publishing;
        this.bus = bus;
    }

    @Override
    public Record record(String clientId, Publication publication) {
        return RecordConversion.toApi(PublishHeaders.toStored(publication, clientId));
    }

    /** The permission for a will is checked again here, and the will is retained. {@link SessionPublisher} has done both for any other message. */
    @Override
    public CompletableFuture<@Nullable TopicRow> home(SessionMessage message) {
        Subject subject = Subject.parse(message.getRecord().getSubject());
        if (!message.hasWillUser()) {
            return topic(subject, message.getQos() > 0);
        }
        LogRecord stored = stored(message);
        boolean mayStore = publishing.checkPermission(contextOf(message.getWillUser()), subject, message.getRetain());
        CompletableFuture<Void> retained = message.getRetain() ? retainWill(subject, stored, message.getEpoch()) : DONE;
        // Only the relay can wait for a full queue, and it needs the will in a topic.
        boolean needsTopic =
                mayStore && (message.getQos() > 0 || publishing.queues().route(live(message, null)) != null);
        return retained.thenCompose(ok -> topic(subject, needsTopic));
    }

    private CompletableFuture<@Nullable TopicRow> topic(Subject subject, boolean needsTopic) {
        if (needsTopic) {
            return publishing.topicOf(subject).<@Nullable TopicRow>thenApply(topic -> topic);
        }
        Home home = node.state().image().homes().of(subject);
        return CompletableFuture.<@Nullable TopicRow>completedFuture(home == null ? null : home.topic());
    }

    private RequestContext contextOf(String user) {
        Caller caller = user.isEmpty() ? Caller.ANONYMOUS : Caller.proven(Principal.ofUser(user));
        return new RequestContext(
                caller, "", node.ownRequest().callerDeadlineNanos(), false, false, new CompletableFuture<>());
    }

    /** A will above the limits for retained messages is still published. */
    private CompletableFuture<Void> retainWill(Subject subject, LogRecord stored, long epoch) {
        String clientId = Objects.requireNonNullElse(PublishHeaders.clientId(stored), "");
        return publishing
                .retain(subject, stored, new Turn(clientId, epoch, Long.MAX_VALUE, stored.timestampMs()))
                .exceptionally(failure -> {
                    Refusal refusal = Errors.refusal(failure);
                    return switch (refusal.reason()) {
                        case ERROR_REASON_QUOTA_EXCEEDED, ERROR_REASON_RECORD_TOO_LARGE -> publishing.lost(refusal);
                        default -> throw refusal;
                    };
                });
    }

    @Override
    public CompletableFuture<Void> published(SessionMessage message, @Nullable StoredAt at) {
        LiveMessage live = live(message, at);
        CompletableFuture<Void> delivered = deliver(live, at);
        boolean isRelayed = at != null;
        Routed routed = isRelayed ? null : publishing.queues().route(live);
        return routed == null
                ? delivered
                : CompletableFuture.allOf(delivered, publishing.queues().open().send(routed));
    }

    private static LiveMessage live(SessionMessage message, @Nullable StoredAt at) {
        LogRecord stored = stored(message);
        return new LiveMessage(
                Subject.parse(message.getRecord().getSubject()),
                RecordSubjects.replyTo(stored.headers()),
                RecordSubjects.without(stored),
                at == null ? null : at.getTopic(),
                Origin.PUBLISHER);
    }

    /** It waits for the other nodes, because the client's next message can reach them by another link. */
    private CompletableFuture<Void> deliver(LiveMessage live, @Nullable StoredAt at) {
        MetadataImage image = node.state().image();
        TopicRow topic = at != null && at.hasOffset() ? image.topic(at.getTopic()) : null;
        LiveMessage placed = at == null || topic == null
                ? live
                : live.at(new RecordLocation(topic.getTopicId(), at.getPartition(), at.getOffset()));
        return bus.publish(placed, null) ? bus.delivered() : DONE;
    }

    @Override
    public CompletableFuture<Void> queued(GroupId partition) {
        return publishing
                .queues()
                .relayed(node.ownRequest().withDeadline(QUEUES_PATIENCE), partition)
                .exceptionally(late -> null);
    }

    private static LogRecord stored(SessionMessage message) {
        return RecordConversion.toLog(message.getRecord(), WallClock.millis());
    }
}
