package io.holdfast.protocols.nsq;

import com.google.protobuf.ByteString;
import io.holdfast.record.Truncation;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * What a client asks for in IDENTIFY.
 *
 * @param heartbeatMs negative for none
 */
record NsqIdentity(
        String name,
        String host,
        String library,
        boolean negotiates,
        boolean wantsTls,
        long heartbeatMs,
        long timeoutMs) {
    static final NsqIdentity DEFAULT = new NsqIdentity("", "", "", false, false, 30_000, 60_000);
    static final int READY_MAX = 2500;
    static final long TIMEOUT_MS_MAX = 900_000;
    private static final long HEARTBEAT_MS_MAX = 60_000;
    private static final int TEXT_CHARACTERS_MAX = 256;
    private static final long MS_MIN = 1_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @throws NsqError if it is invalid */
    static NsqIdentity parse(ByteString body) {
        JsonNode json;
        try {
            json = JSON.readTree(body.newInput());
        } catch (JacksonException e) {
            throw invalid("needs a body in JSON");
        }
        if (json.path("sample_rate").asLong(0) != 0) {
            throw invalid("must not set sample_rate: Holdfast delivers each message");
        }
        return new NsqIdentity(
                text(json, "client_id"),
                text(json, "hostname"),
                text(json, "user_agent"),
                json.path("feature_negotiation").asBoolean(false),
                json.path("tls_v1").asBoolean(false),
                json.path("heartbeat_interval").asLong(0) == -1
                        ? -1
                        : millis(json, "heartbeat_interval", DEFAULT.heartbeatMs, HEARTBEAT_MS_MAX),
                millis(json, "msg_timeout", DEFAULT.timeoutMs, TIMEOUT_MS_MAX));
    }

    private static String text(JsonNode json, String field) {
        return Truncation.abbreviate(json.path(field).asString(""), TEXT_CHARACTERS_MAX);
    }

    private static long millis(JsonNode json, String field, long ifZero, long max) {
        long ms = json.path(field).asLong(0);
        if (ms != 0 && (ms < MS_MIN || ms > max)) {
            throw invalid("needs a " + field + " from " + MS_MIN + " to " + max);
        }
        return ms == 0 ? ifZero : ms;
    }

    private static NsqError invalid(String detail) {
        return new NsqError("BAD_BODY", "IDENTIFY " + detail);
    }

    String answer(boolean startsTls, boolean needsLogin) {
        return !negotiates
                ? "OK"
                : JSON.createObjectNode()
                        .put("version", NsqGateway.VERSION)
                        .put("max_rdy_count", READY_MAX)
                        .put("max_msg_timeout", TIMEOUT_MS_MAX)
                        .put("msg_timeout", timeoutMs)
                        .put("tls_v1", startsTls)
                        .put("deflate", false)
                        .put("deflate_level", 0)
                        .put("max_deflate_level", 0)
                        .put("output_buffer_size", 0)
                        .put("output_buffer_timeout", 0)
                        .put("snappy", false)
                        .put("sample_rate", 0)
                        .put("auth_required", needsLogin)
                        .toString();
    }

    static String loggedIn(String user) {
        return JSON.createObjectNode()
                .put("identity", user)
                .put("identity_url", "")
                .put("permission_count", 1)
                .toString();
    }
}
