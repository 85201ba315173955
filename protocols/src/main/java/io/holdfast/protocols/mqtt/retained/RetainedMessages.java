package io.holdfast.protocols.mqtt.retained;

import com.google.common.hash.Hashing;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainResult;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.router.Router;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The retained MQTT messages of the cluster. Callers check the permissions. Any thread; no method blocks. Futures fail with a refusal. */
public final class RetainedMessages {
    private static final int BATCH_BYTES_MAX = 512 << 10;

    private final NodeContext node;
    private final Limits limits;
    private final RetainedShards shards;
    private final ChangeSender sender;
    private final UndeliveredMessages undelivered;

    /**
     * @param record with the headers of its subjects
     * @param retainedMs when the message was retained, in milliseconds since 1970
     * @param writer tells it from other messages of the subject
     */
    public record Retained(Subject subject, LogRecord record, long retainedMs, RetainWriter writer) {
        public Retained with(LogRecord same) {
            return new Retained(subject, same, retainedMs, writer);
        }
    }

    /** @param next where the next page continues; null after the last page. A page before the last can be empty */
    public record Page(List<Retained> messages, @Nullable Subject next) {}

    /**
     * The place of a message among those of its client. One that comes late, from any node, does not replace a later one.
     *
     * @param dueMs when a message that may have waited for long was due, in milliseconds since 1970; 0 for now
     */
    public record Turn(String clientId, long epoch, long sequence, long dueMs) {}

    /** Adds the services of retained messages to the node. */
    public RetainedMessages(NodeContext node, LogServices log, Router router, LiveBus bus) {
        undelivered = new UndeliveredMessages(node, bus::delivered);
        this.node = node;
        limits = node.config().limits();
        shards = new RetainedShards(node, log.appends(), router.recentMetadata());
        sender = new ChangeSender(
                shards,
                node.executor(),
                Timer.of(node.timer(), node.executor()),
                Math.min(BATCH_BYTES_MAX, limits.batchBytesMax()),
                limits.nodeBytesInFlightMax() / 2,
                node.memory().share(MemoryUse.WRITES));
        node.api().addInternal(shards.service(undelivered));
        node.api().add(new RetainedOperations(node, shards, this).service());
    }

    /**
     * Reads the messages that match, in the order of their subjects. It sees each message that was acknowledged before the call.
     *
     * @param after {@link Page#next} of the page before; null for the first page
     * @param messagesMax the page has fewer if they are large
     */
    public CompletableFuture<Page> read(List<SubjectFilter> filters, @Nullable Subject after, int messagesMax) {
        ReadRetainedRequest.Builder request = ReadRetainedRequest.newBuilder()
                .setAfter(after == null ? "" : after.toString())
                .setMessagesMax(messagesMax);
        filters.forEach(filter -> request.addFilters(filter.toString()));
        return shards.read(request.build())
                .thenApply(page -> new Page(
                        page.getMessagesList().stream()
                                .map(found -> new Retained(
                                        Subject.parse(found.getSubject()),
                                        RecordConversion.ofStored(found.getRecord()),
                                        found.getRetainMs(),
                                        found.getWriter()))
                                .toList(),
                        page.getNext().isEmpty() ? null : Subject.parse(page.getNext())));
    }

    /**
     * Completes after the live copies of these messages have arrived. A subscriber must not get them earlier. The result lacks the messages
     * that their topics have refused. Never fails.
     */
    public CompletableFuture<Page> delivered(Page page) {
        return undelivered
                .await(page.messages())
                .thenApply(withdrawn -> new Page(
                        page.messages().stream()
                                .filter(one -> !withdrawn.contains(one.writer()))
                                .toList(),
                        page.next()));
    }

    /**
     * Replaces the message of a subject, after the earlier calls. Completes when a majority has flushed it.
     *
     * @param record with the headers of its subjects. With an empty value, the subject has no message afterwards
     * @param expireMs in milliseconds since 1970; 0 for never
     */
    public CompletableFuture<Void> retain(Subject subject, LogRecord record, long expireMs, Turn turn) {

        RetainedRow.Builder row =
                row(record).setRetainMs(turn.dueMs).setExpireMs(expireMs).setWriter(writer(turn));
        return change(RetainChange.newBuilder()
                        .setSubject(subject.toString())
                        .setRow(row)
                        .build())
                .thenAccept(hasChanged -> {});
    }

    /** Reads of the subject wait until a message that is retained is also delivered, or refused. */
    public void delivering(Subject subject, CompletableFuture<Void> delivered) {
        undelivered.add(subject, delivered);
    }

    /** Undoes a recent {@link #retain}, unless the subject has a later message. */
    public CompletableFuture<Void> withdraw(Subject subject, Turn turn) {
        undelivered.withdraw(writer(turn).build());
        return change(RetainChange.newBuilder()
                        .setSubject(subject.toString())
                        .setWithdraws(writer(turn))
                        .build())
                .thenAccept(hasChanged -> {});
    }

    private static RetainWriter.Builder writer(Turn turn) {
        long client = clientHash(turn.clientId);
        return RetainWriter.newBuilder().setClient(client).setEpoch(turn.epoch).setSequence(turn.sequence);
    }

    /** The number that stands for a client. Rows store it, so it must not change. */
    public static long clientHash(String clientId) {
        return Hashing.sha256().hashString(clientId, StandardCharsets.UTF_8).asLong();
    }

    static RetainedRow.Builder row(LogRecord record) {
        RetainedRow.Builder row = RetainedRow.newBuilder();
        byte[] value = record.value();
        return value == null || value.length == 0
                ? row
                : row.setRecord(RecordConversion.toApi(record).toByteString());
    }

    /** Completes with whether a message was stored or deleted. */
    CompletableFuture<Boolean> change(RetainChange change) {
        int bytes = change.getRow().getRecord().size();
        if (bytes > limits.batchBytesMax()) {
            return CompletableFuture.failedFuture(Refusal.of(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    "retain a smaller message: it has " + bytes + " bytes, the limit is " + limits.batchBytesMax()));
        }
        return sender.send(change).thenApply(result -> {
            if (result == RetainResult.RETAIN_RESULT_FULL) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "delete retained messages, or raise limits.retained-size: together they may have "
                                + limits.retainedBytesMax() + " bytes, in equal parts for their partitions");
            }
            if (result == RetainResult.RETAIN_RESULT_DISK_FULL) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_DISK_FULL,
                        "free space on the node that leads " + SystemTopics.RETAINED + ": its disk is nearly full",
                        Duration.ofSeconds(1));
            }
            return result == RetainResult.RETAIN_RESULT_CHANGED;
        });
    }
}
