package io.holdfast.node.gateway;

import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.ReaderState;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.queue.GroupConfigs;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.stream.ReaderCopies;
import io.holdfast.node.stream.ReaderTable;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Action;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Creates and finds {@link GatewayReader}s. A caller sees only the readers that the same user has created. Any thread. */
public final class GatewayReaders {
    final GatewayOperations operations;
    final ReaderCopies copies;
    private final NodeContext node;

    public GatewayReaders(NodeContext node, GatewayOperations operations, ReaderCopies copies) {
        this.node = node;
        this.operations = operations;
        this.copies = copies;
    }

    /**
     * Replaces a reader with the same name.
     *
     * @param config only its start offset, its subjects and its stream_consumer count
     * @throws Refusal if the caller may not read the stream, or has no memory left
     */
    public CompletableFuture<?> create(RequestContext context, String topic, String name, QueueConfig config) {
        node.access().check(context, "FindRecords", Need.topic(Action.ACTION_CONSUME, topic));
        return copies.revise(ReaderState.newBuilder()
                .setTopicId(node.state().topic(topic).getTopicId())
                .setOwner(context.principal().toString())
                .setGroup(QueueGroup.newBuilder()
                        .setTopic(topic)
                        .setName(name)
                        .setGroupId(ThreadLocalRandom.current().nextLong() | 1)
                        .setCreated(Timestamps.fromMillis(WallClock.millis()))
                        .setConfig(GroupConfigs.complete(config)))
                .setNextOffset(config.getStart().getOffset())
                .setDeliveredUntil(config.getStart().getOffset())
                .build());
    }

    public @Nullable GatewayReader find(RequestContext context, String topic, String name) {
        ReaderState reader = copies.table()
                .get(new ReaderTable.Key(topicId(topic), context.principal().toString(), name));
        return reader == null || reader.getDeleted() ? null : new GatewayReader(this, reader);
    }

    public List<QueueGroup> of(RequestContext context, String topic) {
        return own(context, copies.table().of(topicId(topic)));
    }

    public List<QueueGroup> deliveringTo(RequestContext context, String subject) {
        return own(context, copies.table().deliveringTo(subject));
    }

    /** Also counts the readers of other users. Not for responses. */
    public boolean deliversTo(String subject) {
        return !copies.table().deliveringTo(subject).isEmpty();
    }

    /** See {@link ReaderTable#pushVersion}. */
    public long pushVersion() {
        return copies.table().pushVersion();
    }

    private long topicId(String topic) {
        return Objects.requireNonNullElse(node.state().image().topic(topic), TopicRow.getDefaultInstance())
                .getTopicId();
    }

    private static List<QueueGroup> own(RequestContext context, List<ReaderState> readers) {
        String owner = context.principal().toString();
        return readers.stream()
                .filter(one -> one.getOwner().equals(owner))
                .map(ReaderState::getGroup)
                .toList();
    }
}
