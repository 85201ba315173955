package io.holdfast.protocols.rocketmq;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.OversizedRecords;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Translates one pull to a read, and its result to the answer.
 *
 * @param topic the client's name
 * @param isRetry whether the topic has the retries of the group that pulls
 */
record Pull(
        String topic, boolean isRetry, long offset, int messagesMax, int bytesMax, long waitMs, MessageFilter filter) {
    static final int MESSAGES_MAX = 1_024;
    static final int BYTES_MAX = 256 << 10;
    /** Below the time for which the core serves a read. Clients pull again at once. */
    static final int WAIT_MS_MAX = 8_000;
    /** Clients close the connection at a larger frame, and would never get past the message. */
    static final int BODY_BYTES_MAX = FrameCodec.FRAME_BYTES_MAX - (64 << 10);

    static final int NOT_FOUND = 19;
    static final int NO_MATCH = 20;
    static final int OFFSET_MOVED = 21;

    private static final int SEARCHED_MESSAGES = 256;
    private static final int WAITS = 2;

    /** An answer, and the messages in it. */
    record Page(Response response, List<RocketMqMessage> messages) {}

    static Pull of(RocketMqFrame request, MessageFilter filter) {
        String topic = request.text("topic");
        int bytes = request.integer("maxMsgBytes", 0);
        return new Pull(
                topic,
                readsRetries(request),
                request.number("queueOffset"),
                Ints.constrainToRange(request.integer("maxMsgNums"), 1, MESSAGES_MAX),
                bytes <= 0 ? BYTES_MAX : Math.min(bytes, BYTES_MAX),
                (request.integer("sysFlag") & WAITS) == 0
                        ? 0
                        : Longs.constrainToRange(request.number("suspendTimeoutMillis", 0), 0, WAIT_MS_MAX),
                filter);
    }

    static boolean readsRetries(RocketMqFrame request) {
        return request.text("topic").equals(RocketMqNames.RETRY + request.text("consumerGroup"));
    }

    ReadRequest.Builder read() {
        return ReadRequest.newBuilder()
                .setStart(Start.newBuilder().setOffset(offset))
                .setRecordsMax(
                        filter.equals(MessageFilter.ALL) ? messagesMax : Math.max(messagesMax, SEARCHED_MESSAGES))
                .setBytesMax(bytesMax)
                .setWait(Durations.fromMillis(waitMs));
    }

    Page page(ReadResponse read, long topicId, byte[] storeHost, OversizedRecords oversized) {
        List<RocketMqMessage> messages = new ArrayList<>();
        List<ByteString> encoded = new ArrayList<>();
        long next = read.getNextOffset();
        for (StoredRecord stored : read.getRecordsList()) {
            boolean fits = stored.getRecord().getValue().size() <= BODY_BYTES_MAX;
            if (messages.size() == messagesMax || (!fits && !messages.isEmpty())) {
                next = stored.getOffset();
                break;
            }
            RocketMqMessage message = RocketMqMessage.of(topicId, stored);
            if (filter.condition().test(message.properties())) {
                if (!fits) {
                    throw oversized.refusal(RocketMqNames.topic(topic), stored);
                }
                messages.add(message);
                encoded.add(MessageCodec.encode(
                        message,
                        topic,
                        new MessagePosition(isRetry, stored.getPartition(), stored.getOffset()),
                        Headers.millis(stored.getAppendTime()),
                        storeHost));
            }
        }
        int code = !messages.isEmpty() ? Response.SUCCESS : next > offset ? NO_MATCH : NOT_FOUND;
        return new Page(
                answer(code, next, read.getLogStartOffset(), read.getHighWatermark(), ByteString.copyFrom(encoded)),
                messages);
    }

    /** The answer without messages, for a queue with these bounds. */
    Response within(long start, long end) {
        long next = Math.max(start, Math.min(offset, end));
        return answer(next == offset ? NOT_FOUND : OFFSET_MOVED, next, start, end, ByteString.EMPTY);
    }

    Response failed(Throwable failure) {
        if (FutureFailures.of(failure) instanceof RocketMqError) {
            return RocketMqError.response(failure);
        }
        Refusal refusal = Errors.refusal(failure);
        String start = refusal.facts().get("log_start_offset");
        String end = refusal.facts().get("high_watermark");
        if (refusal.reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE && start != null && end != null) {
            return within(Long.parseLong(start), Long.parseLong(end));
        }
        return refusal.reason() == ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND && RocketMqNames.isOfGroup(topic)
                ? within(0, 0)
                : RocketMqError.response(refusal);
    }

    private static Response answer(int code, long next, long start, long end, ByteString body) {
        return new Response(
                code,
                "",
                Map.of(
                        "nextBeginOffset",
                        Long.toString(next),
                        "minOffset",
                        Long.toString(start),
                        "maxOffset",
                        Long.toString(end),
                        "suggestWhichBrokerId",
                        "0"),
                body);
    }
}
