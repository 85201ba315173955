package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.Truncation;
import io.holdfast.v1.ErrorReason;
import org.jspecify.annotations.Nullable;

/**
 * The texts of {@code -ERR}, which clients compare with those of nats-server. Go's client closes for good after a text that it does not
 * know. It reports and survives each text that begins with "Permissions Violation". So every refusal of a single message begins like that,
 * and gives its reason after the subject.
 */
final class NatsErrors {
    static final String UNKNOWN_OPERATION = "Unknown Protocol Operation";
    static final String PARSER = "Parser Error";
    static final String CONTROL_LINE = "maximum control line exceeded";
    static final String PAYLOAD = "Maximum Payload Violation";
    static final String CLIENT_PROTOCOL = "invalid client protocol";
    static final String NO_RESPONDERS_WITHOUT_HEADERS = "no responders requires headers support";
    static final String HEADERS_NOT_SUPPORTED = "message headers not supported";
    static final String AUTHORIZATION = "Authorization Violation";
    static final String LOGIN_TIMEOUT = "Authentication Timeout";
    static final String LOGIN_EXPIRED = "User Authentication Expired";
    static final String STALE = "Stale Connection";
    static final String INVALID_FILTER = "Invalid Subject";
    static final String INVALID_SUBJECT = "Invalid Publish Subject";

    private static final String CONNECTIONS = "maximum connections exceeded";
    private static final String SUBSCRIPTIONS = "maximum subscriptions exceeded";
    /** jnats refuses a line of more than 4,096 bytes. */
    private static final int CHARACTERS_MAX = 1_000;

    private NatsErrors() {}

    /** The text may contain a client's bytes. They cannot end the line. */
    static byte[] line(String text) {
        String bounded = Truncation.cut(text, CHARACTERS_MAX);
        return ("-ERR '" + CharMatcher.javaIsoControl().replaceFrom(bounded, '?') + "'\r\n").getBytes(UTF_8);
    }

    /** Clients stop reconnecting after {@link #AUTHORIZATION}, so only wrong credentials get it. */
    static String ofLogin(Refusal refusal) {
        return switch (refusal.reason()) {
            case ERROR_REASON_UNAUTHENTICATED, ERROR_REASON_PERMISSION_DENIED -> AUTHORIZATION;
            case ERROR_REASON_QUOTA_EXCEEDED -> CONNECTIONS;
            default -> refusal.message();
        };
    }

    static String ofPublish(String subject, Refusal refusal) {
        return refusal.reason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED
                ? publishViolation(subject)
                : ofPublish(subject, refusal.message());
    }

    static String ofPublish(String subject, String reason) {
        return publishViolation(subject) + ": " + reason;
    }

    private static String publishViolation(String subject) {
        return "Permissions Violation for Publish to \"" + subject + "\"";
    }

    static String ofSubscribe(String filter, @Nullable String group, Refusal refusal) {
        String violation = "Permissions Violation for Subscription to \"" + filter + "\""
                + (group == null ? "" : " using queue \"" + group + "\"");
        return switch (refusal.reason()) {
            case ERROR_REASON_PERMISSION_DENIED -> violation;
            case ERROR_REASON_QUOTA_EXCEEDED -> SUBSCRIPTIONS;
            default -> violation + ": " + refusal.message();
        };
    }
}
