package io.holdfast.protocols.rocketmq;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** What a handler answers. */
record Response(int code, String remark, Map<String, String> fields, ByteString body) {
    static final int SUCCESS = 0;

    /** A producer repeats its send at another broker. */
    static final int SYSTEM_ERROR = 1;

    static final int NOT_SUPPORTED = 3;
    static final int MESSAGE_ILLEGAL = 13;
    static final int NO_PERMISSION = 16;
    static final int TOPIC_NOT_EXIST = 17;

    static final Response OK = of(Map.of());

    /** The client has its answer already. */
    static final Response SENT = error(-1, "");

    static Response of(Map<String, String> fields) {
        return new Response(SUCCESS, "", fields, ByteString.EMPTY);
    }

    static Response of(JsonNode body) {
        return new Response(SUCCESS, "", Map.of(), ByteString.copyFromUtf8(body.toString()));
    }

    /** The answer to a send. */
    static Response receipt(String positionIds, int queue, long offset, String messageId) {
        return of(Map.of(
                "msgId",
                positionIds,
                "queueId",
                Integer.toString(queue),
                "queueOffset",
                Long.toString(offset),
                "transactionId",
                messageId));
    }

    static Response error(int code, String remark) {
        return new Response(code, remark, Map.of(), ByteString.EMPTY);
    }

    CompletableFuture<Response> now() {
        return CompletableFuture.completedFuture(this);
    }
}
