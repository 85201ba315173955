package io.holdfast.protocols.rocketmq;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A request or a response. The accessors throw a {@link Refusal} if the client has sent something else than they expect.
 *
 * @param opaque pairs a response with its request
 * @param isBinary whether the header has the binary form instead of JSON
 * @param version of the sender's program, as RocketMQ numbers them
 */
record RocketMqFrame(
        int code,
        int opaque,
        int flags,
        boolean isBinary,
        String language,
        int version,
        String remark,
        Map<String, String> fields,
        ByteString body) {
    static final int JSON_BODY_BYTES_MAX = 1 << 20;

    /** 4.9.8. Clients use SQL filters only with brokers of a recent version. */
    private static final int VERSION = 409;

    private static final String LANGUAGE = "JAVA";
    private static final int RESPONSE = 1;
    private static final int ONE_WAY = 2;

    static RocketMqFrame oneWay(int code, Map<String, String> fields, ByteString body) {
        return new RocketMqFrame(code, 0, ONE_WAY, false, LANGUAGE, VERSION, "", fields, body);
    }

    RocketMqFrame answer(Response response) {
        return new RocketMqFrame(
                response.code(),
                opaque,
                RESPONSE,
                isBinary,
                LANGUAGE,
                VERSION,
                response.remark(),
                response.fields(),
                response.body());
    }

    boolean isResponse() {
        return (flags & RESPONSE) != 0;
    }

    boolean isOneWay() {
        return (flags & ONE_WAY) != 0;
    }

    String text(String field) {
        String value = fields.get(field);
        if (value == null) {
            throw Refusal.invalid("set the field " + field + " of request " + code);
        }
        return value;
    }

    String text(String field, String otherwise) {
        return fields.getOrDefault(field, otherwise);
    }

    long number(String field) {
        Long number = Longs.tryParse(text(field));
        if (number == null) {
            throw Refusal.invalid("write a number into the field " + field + " of request " + code);
        }
        return number;
    }

    long number(String field, long otherwise) {
        return fields.containsKey(field) ? number(field) : otherwise;
    }

    int integer(String field) {
        long number = number(field);
        if (number != (int) number) {
            throw Refusal.invalid("write a number of 32 bits into the field " + field + " of request " + code);
        }
        return (int) number;
    }

    int integer(String field, int otherwise) {
        return fields.containsKey(field) ? integer(field) : otherwise;
    }

    /** The body, which must be an object. */
    JsonNode json() {
        if (body.size() > JSON_BODY_BYTES_MAX) {
            throw Refusal.invalid("send at most " + JSON_BODY_BYTES_MAX + " bytes of JSON in request " + code);
        }
        return FrameCodec.object(body.toByteArray());
    }
}
