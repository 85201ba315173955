package io.holdfast.protocols.nats.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.ReplyQueue;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.holdfast.v1.MessageResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Stores the messages of one client in streams, and acknowledges them in their order. On the event loop. */
final class StreamPublisher {
    /** Of the messages that await their acknowledgements. */
    private static final int BYTES_MAX = 4 << 20;

    private static final int MESSAGE_BYTES = 512;

    private final JetStream jetStream;
    private final CommandConnection connection;
    private final RouterSession router;
    private final Consumer<LiveMessage> replies;

    /** By topic, while it has such messages: a stream without a leader must not delay the answers of the others. */
    private final Map<String, Answers> waiting = new HashMap<>();

    private final class Answers {
        private final ReplyQueue queue = new ReplyQueue(connection.loop(), connection::pauseUntil, BYTES_MAX);
        private final String head;
        private int count;

        Answers(StreamDeclaration stream) {
            head = "{\"stream\":" + stream.json().get("name") + ",\"seq\":";
        }
    }

    StreamPublisher(
            JetStream jetStream, CommandConnection connection, RouterSession router, Consumer<LiveMessage> replies) {
        this.jetStream = jetStream;
        this.connection = connection;
        this.router = router;
        this.replies = replies;
    }

    void publish(RouterSession.HomeStream home, LiveMessage message) {
        StreamDeclaration stream = jetStream.declaration(home.topic(), home.config());
        Subject replyTo = stream.flag("no_ack") ? null : message.replyTo();
        LogRecord record;
        try {
            record = withConditions(message.record(), stream);
        } catch (ApiError e) {
            if (replyTo == null) {
                throw Refusal.invalid(String.valueOf(e.getMessage()));
            }
            replies.accept(Replies.of(replyTo, refusal(e, stream)));
            return;
        }
        if (replyTo == null) {
            router.publish(new LiveMessage(message.subject(), message.replyTo(), record));
            return;
        }
        CompletableFuture<MessageResult> result = router.publishAwaited(message.subject(), record);
        Answers answers = waiting.computeIfAbsent(home.topic(), topic -> new Answers(stream));
        answers.count++;
        answers.queue.add(result, MESSAGE_BYTES + (int) record.sizeInBytes(), () -> {
            if (--answers.count == 0) {
                waiting.remove(home.topic());
            }
            replies.accept(Replies.of(replyTo, answer(result.join(), home.topic(), answers.head, stream)));
        });
    }

    private static String answer(MessageResult result, String topic, String head, StreamDeclaration stream) {
        if (result.hasError()) {
            return refusal(ApiError.of(Errors.refusal(result.getError()), 10077), stream);
        }
        if (!result.getStored().hasOffset() || !result.getStored().getTopic().equals(topic)) {
            return refusal(
                    new ApiError(503, 10008, "the stream has changed meanwhile, and may have the message"), stream);
        }
        return head + (result.getStored().getOffset() + 1) + (result.getDuplicate() ? ",\"duplicate\":true}" : "}");
    }

    private static String refusal(ApiError error, StreamDeclaration stream) {
        return error.toJson().put("stream", stream.name()).put("seq", 0).toString();
    }

    /** Adds the headers that the stream obeys. */
    private static LogRecord withConditions(LogRecord record, StreamDeclaration stream) {
        if (record.headers().isEmpty()) {
            return record;
        }
        List<RecordHeader> headers = new ArrayList<>(record.headers());
        for (RecordHeader header : record.headers()) {
            byte[] bytes = header.value();
            String value = bytes == null || !header.name().startsWith("Nats-") ? "" : new String(bytes, UTF_8).trim();
            switch (value.isEmpty() ? "" : header.name()) {
                case "Nats-Expected-Stream" ->
                    ApiError.badIf(!value.equals(stream.name()), 10060, "expected stream does not match");
                case "Nats-Expected-Last-Subject-Sequence" ->
                    headers.add(Replies.header(HeaderNames.EXPECTED_SUBJECT_OFFSET, offset(value)));
                case "Nats-Expected-Last-Sequence" ->
                    headers.add(Replies.header(HeaderNames.EXPECTED_LAST_OFFSET, offset(value)));
                case "Nats-Expected-Last-Msg-Id" -> headers.add(new RecordHeader(HeaderNames.EXPECTED_LAST_ID, bytes));
                case "Nats-Rollup" ->
                    headers.add(Replies.header(
                            HeaderNames.ROLLUP,
                            Ascii.equalsIgnoreCase(value, "sub") ? "subject" : Ascii.toLowerCase(value)));
                case "Nats-Expected-Last-Subject-Sequence-Subject",
                        "Nats-TTL",
                        "Nats-Incr",
                        "Nats-Batch-Id",
                        "Nats-Schedule" -> throw ApiError.unsupported("the header " + header.name());
                default -> {}
            }
        }
        return headers.size() == record.headers().size()
                ? record
                : new LogRecord(record.timestampMs(), record.key(), record.value(), headers);
    }

    /** What is no sequence matches no offset. */
    private static long offset(String sequence) {
        return Objects.requireNonNullElse(Longs.tryParse(sequence), -1L) - 1;
    }
}
