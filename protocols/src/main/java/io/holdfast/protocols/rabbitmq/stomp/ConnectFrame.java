package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.node.gateway.Logins;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The headers of STOMP's CONNECT frame.
 *
 * @param authorization as in HTTP; null if the client has sent no credentials
 * @param host the name of a namespace, or of the machine that the client has connected to
 */
record ConnectFrame(
        StompVersion version,
        HeartBeats heartBeats,
        @Nullable String authorization,
        String host,
        @Nullable String clientId) {
    static final String DEFAULT_NAMESPACE = "/";

    /** @throws StompError if a header is invalid */
    static ConnectFrame of(StompFrame connect) {
        StompVersion version = StompVersion.agree(connect.text("accept-version"));
        StompFrame frame = version == StompVersion.V1_0 ? connect.trimmed() : connect;
        String host = text(frame, "host");
        return new ConnectFrame(
                version,
                HeartBeats.agree(frame.text("heart-beat")),
                authorization(text(frame, "login"), text(frame, "passcode")),
                host.isEmpty() ? DEFAULT_NAMESPACE : host,
                frame.text("client-id"));
    }

    private static String text(StompFrame frame, String name) {
        return Objects.requireNonNullElse(frame.text(name), "");
    }

    /** Without a user, the passcode is an API key or a token. */
    private static @Nullable String authorization(String user, String passcode) {
        if (user.isEmpty()) {
            return passcode.isEmpty() ? null : "Bearer " + passcode;
        }
        return Logins.basic(user, passcode);
    }
}
