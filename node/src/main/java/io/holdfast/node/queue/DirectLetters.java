package io.holdfast.node.queue;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.request.NodeContext;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.WallClock;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Sequence;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Stores messages in the dead-letter topics of declared queues, at least once. No queue group has these messages, so they cannot be redriven.
 * Any thread; it does not block.
 */
final class DirectLetters implements DeadLetterRoute.Direct {
    private final NodeContext node;
    private final DeadLetterWriter writer;

    DirectLetters(NodeContext node, DeadLetterWriter writer) {
        this.node = node;
        this.writer = writer;
    }

    @Override
    public CompletableFuture<Void> store(DeclaredQueue queue, BrokerMessage message, String reason) {
        String name = queue.getDeclaration().getName();
        if (queue.hasTemporary()) {
            return storeOfTemporary(queue.getDeclaration().getNamespace(), name, message, reason);
        }
        MetadataImage image = node.state().image();
        GroupRow group = image.groups()
                .get(queue.getLogged().getTopic(), queue.getLogged().getGroup());
        return group == null
                ? CompletableFuture.completedFuture(null)
                : append(writer.topic(image, group), name, message, reason);
    }

    CompletableFuture<Void> storeOfTemporary(String namespace, String queue, BrokerMessage message, String reason) {
        return append(writer.topicOfTemporaryQueues(namespace), queue, message, reason);
    }

    private CompletableFuture<Void> append(
            CompletableFuture<TopicRow> topic, String queue, BrokerMessage message, String reason) {
        return topic.thenComposeAsync(
                found -> CompletableFuture.allOf(
                        writer.append(found, batch(queue, message, reason), Sequence.getDefaultInstance())),
                node.executor());
    }

    private ByteBuffer batch(String queue, BrokerMessage message, String reason) {
        LogRecord content = MessageRecords.toRecord(message, WallClock.millis());
        List<RecordHeader> headers = DeadLetterMover.ownHeaders(content);
        DeadLetterMover.header(headers, "queue", queue);
        DeadLetterMover.header(headers, "reason", reason);
        DeadLetterBatch batch = writer.newBatch();
        batch.add(new LogRecord(content.timestampMs(), content.key(), content.value(), headers));
        return batch.build();
    }
}
