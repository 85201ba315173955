package io.holdfast.protocols.nats;

import io.holdfast.node.gateway.Logins;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The options of NATS's CONNECT command.
 *
 * @param isVerbose whether it wants +OK for each command
 * @param isPedantic whether it wants an error of its own for an invalid subject
 * @param wantsEcho whether it gets its own messages
 * @param wantsInfo whether it understands an INFO after the first
 */
record ClientOptions(
        boolean isVerbose,
        boolean isPedantic,
        boolean wantsEcho,
        boolean wantsNoResponders,
        boolean wantsInfo,
        HeaderSupport headers) {
    /** Those of a client that has sent no CONNECT. */
    static final ClientOptions DEFAULT = new ClientOptions(true, true, true, false, false, HeaderSupport.NONE);

    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param authorization as in HTTP; null if the client has sent no credentials */
    record Connect(ClientOptions options, @Nullable String authorization, String name, String library) {}

    /** @throws NatsProtocolError if the client asks for something impossible */
    static Connect parse(byte[] json) {
        JsonNode fields = object(json);
        long protocol = fields.path("protocol").asLong(0);
        if (protocol != 0 && protocol != 1) {
            throw new NatsProtocolError(NatsErrors.CLIENT_PROTOCOL);
        }
        boolean hasHeaders = fields.path("headers").asBoolean(false);
        boolean wantsNoResponders = fields.path("no_responders").asBoolean(false);
        if (wantsNoResponders && !hasHeaders) {
            throw new NatsProtocolError(NatsErrors.NO_RESPONDERS_WITHOUT_HEADERS);
        }
        HeaderSupport values = text(fields, "lang").equals("java") ? HeaderSupport.ASCII : HeaderSupport.UTF_8;
        ClientOptions options = new ClientOptions(
                fields.path("verbose").asBoolean(DEFAULT.isVerbose),
                fields.path("pedantic").asBoolean(DEFAULT.isPedantic),
                fields.path("echo").asBoolean(DEFAULT.wantsEcho),
                wantsNoResponders,
                protocol == 1,
                hasHeaders ? values : HeaderSupport.NONE);
        return new Connect(
                options,
                authorization(fields),
                text(fields, "name"),
                text(fields, "lang") + " " + text(fields, "version"));
    }

    private static JsonNode object(byte[] json) {
        try {
            JsonNode fields = JSON.readTree(json);
            if (fields == null || !fields.isObject()) {
                throw new NatsProtocolError(NatsErrors.PARSER);
            }
            return fields;
        } catch (JacksonException e) {
            throw new NatsProtocolError(NatsErrors.PARSER);
        }
    }

    private static @Nullable String authorization(JsonNode fields) {
        String token = text(fields, "auth_token");
        String user = text(fields, "user");
        if (!token.isEmpty()) {
            return "Bearer " + token;
        }
        return user.isEmpty() ? null : Logins.basic(user, text(fields, "pass"));
    }

    private static String text(JsonNode fields, String name) {
        return fields.path(name).asString("");
    }
}
