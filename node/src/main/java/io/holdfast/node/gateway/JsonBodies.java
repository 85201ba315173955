package io.holdfast.node.gateway;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.message.TypedValues;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads the requests of a {@link JsonGateway} within limits, and writes its responses. Any thread. */
public final class JsonBodies {
    /** A tree takes about 100 bytes of the heap for each. */
    private static final int TOKENS_MAX = 300_000;

    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(TypedValues.DEPTH_MAX)
                    .maxTokenCount(TOKENS_MAX)
                    .build())
            .build());

    private JsonBodies() {}

    public static Response response(int status, Object value) {
        ByteString.Output out = ByteString.newOutput();
        MAPPER.writeValue(out, value);
        return new Response(status, out.toByteString(), Map.of());
    }

    /** Returns an object, or a missing node for an empty body. */
    public static JsonNode parse(byte[] body) {
        try {
            JsonNode parsed = MAPPER.readTree(body);
            if (!parsed.isObject() && !parsed.isMissingNode()) {
                throw Refusal.invalid("not_json: send an object");
            }
            return parsed;
        } catch (StreamConstraintsException e) {
            throw Refusal.invalid(
                    "send at most " + TOKENS_MAX + " names and values, in " + TypedValues.DEPTH_MAX + " levels");
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            throw Refusal.invalid("not_json: correct the body"
                    + (at == null ? "" : " in line " + at.getLineNr() + ", column " + at.getColumnNr()));
        }
    }

    /** Empty for an object or an array, so that a wrong value is not taken for an absent one. */
    public static String text(JsonNode value, String ifAbsent) {
        return value.isContainer() ? "" : value.asString(ifAbsent);
    }

    /** False if it is missing. Some clients send flags as texts. */
    public static boolean flag(JsonNode object, String name) {
        String text = text(object.path(name), "false");
        if (!text.equals("true") && !text.equals("false")) {
            throw Refusal.invalid("not_boolean: set " + name + " to true or false");
        }
        return text.equals("true");
    }
}
