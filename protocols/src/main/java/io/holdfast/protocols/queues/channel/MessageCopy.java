package io.holdfast.protocols.queues.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A routed AMQP or STOMP message, in the form that one of its destinations takes. */
public sealed interface MessageCopy {
    /** Whether it goes to whoever has subscribed to its subject, so that nobody may ever take it. */
    default boolean isForUnknownReaders() {
        return this instanceof Live
                || (this instanceof Logged logged
                        && logged.subject != null
                        && logged.topic.getName().equals(FallbackTopic.NAME));
    }

    /**
     * For a logged queue, or for the home of a subject.
     *
     * @param subject null for a queue
     * @param scheduled the same record with its due time; null if it has none
     * @param whenFull gives its outcome if the queue rejects it by its {@code x-overflow}; null if it cannot do so
     */
    record Logged(
            TopicRow topic,
            @Nullable Subject subject,
            LogRecord record,
            @Nullable Record scheduled,
            @Nullable Supplier<CompletableFuture<PublishOutcome>> whenFull)
            implements MessageCopy {
        /** The fallback topic takes a message whether or not a session waits for it. So that copy does not make the message routed. */
        PublishOutcome outcome(PublishResult result) {
            return !result.hasError() && isForUnknownReaders() ? PublishOutcome.GONE : PublishOutcome.of(result);
        }

        /** For a copy that may be sent again: a full queue must not send a dead letter of its own for each attempt. */
        public Logged withoutOverflow() {
            return new Logged(topic, subject, record, scheduled, null);
        }

        /** A topic with a dedup window stores only the first copy with this id. Other topics need no id. */
        Logged withId(String id) {
            if (!topic.getConfig().hasDedupWindow()) {
                return this;
            }
            List<RecordHeader> headers = new ArrayList<>(record.headers());
            headers.add(new RecordHeader(HeaderNames.MESSAGE_ID, id.getBytes(UTF_8)));
            return new Logged(
                    topic,
                    subject,
                    new LogRecord(record.timestampMs(), record.key(), record.value(), headers),
                    scheduled == null
                            ? null
                            : scheduled.toBuilder().setMessageId(id).build(),
                    whenFull);
        }

        /** The limit for a client's message. The leader allows a node more. */
        public int bytesMax(MetadataImage image, Limits limits) {
            boolean isQueued = image.namespaces().isQueue(topic.getName())
                    || topic.getName().equals(FallbackTopic.NAME);
            return (isQueued
                            ? MessageLimits.ofQueued(topic.getConfig(), limits)
                            : MessageLimits.of(topic.getConfig(), limits))
                    .recordBytes();
        }
    }

    /** For a temporary queue. */
    record Temporary(DeclaredQueue queue, BrokerMessage message, Duration delay) implements MessageCopy {
        /** Whether a further attempt is of no use. Nobody can raise the limits of a temporary queue. */
        public boolean isLastAnswer(PublishOutcome outcome) {
            return outcome == PublishOutcome.UNFIT
                    || (outcome == PublishOutcome.REFUSED
                            && QueueSettings.of(queue.getDeclaration()).rejectsForGood(message));
        }
    }

    /** For the subscribers of a subject, or for the consumer of a direct reply. */
    record Live(LiveMessage message) implements MessageCopy {}
}
