package io.holdfast.node.queue;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Sequence;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The route for the dead letters of temporary queues. It stores those that no queue takes in a dead-letter topic, at least once. Any thread. */
final class TemporaryDeadLetterRoute implements DeadLetterRoute {
    private final DeadLetterRoute exchanges;
    private final DeadLetterWriter writer;
    private final Executor executor;

    TemporaryDeadLetterRoute(DeadLetterRoute exchanges, DeadLetterWriter writer, Executor executor) {
        this.exchanges = exchanges;
        this.writer = writer;
        this.executor = executor;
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
        return exchanges
                .send(namespace, queue, exchange, routingKey, message, cause, attempts)
                .thenCompose(result -> result == Result.STORED
                        ? CompletableFuture.completedFuture(result)
                        : writer.topicOfTemporaryQueues(namespace)
                                .thenComposeAsync(topic -> store(topic, queue, message, cause), executor)
                                .thenApply(stored -> result));
    }

    private CompletableFuture<?> store(TopicRow topic, String queue, BrokerMessage message, Cause cause) {
        LogRecord content = MessageRecords.toRecord(message, WallClock.millis());
        List<RecordHeader> headers = DeadLetterMover.ownHeaders(content);
        DeadLetterMover.header(headers, "queue", queue);
        DeadLetterMover.header(headers, "reason", cause.name().toLowerCase(Locale.ROOT));
        DeadLetterBatch batch = writer.newBatch();
        batch.add(new LogRecord(content.timestampMs(), content.key(), content.value(), headers));
        return writer.append(topic, batch.build(), Sequence.getDefaultInstance());
    }
}
