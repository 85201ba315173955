package io.holdfast.protocols.rabbitmq.stomp;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.record.Truncation;
import io.holdfast.v1.ErrorReason;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The content of a STOMP ERROR frame. Its title is the one that RabbitMQ gives. As there, the connection survives a frame that is merely
 * wrong, and ends after one that cannot be read or that the broker refuses.
 */
final class StompError extends RuntimeException {
    private static final long serialVersionUID = 1L;
    /** A detail can repeat what the client has sent. */
    private static final int DETAIL_CHARACTERS_MAX = 2_000;

    final String title;
    final String detail;
    final boolean isFatal;

    private StompError(String title, String detail, boolean isFatal) {
        super(title, null, false, false);
        this.title = title;
        this.detail = Truncation.abbreviate(detail, DETAIL_CHARACTERS_MAX);
        this.isFatal = isFatal;
    }

    static StompError of(String title, String detail) {
        return new StompError(title, detail, false);
    }

    static StompError fatal(String title, String detail) {
        return new StompError(title, detail, true);
    }

    static StompError invalidHeader(String name, String advice) {
        return of("Invalid header", "Header '" + name + "' is not valid: " + advice);
    }

    static StompError of(Throwable failure) {
        if (FutureFailures.of(failure) instanceof StompError own) {
            return own;
        }
        Refusal refusal = Errors.refusal(failure);
        String title = title(refusal);
        return fatal(title, title.toUpperCase(Locale.ROOT) + " - " + refusal.message());
    }

    /** The names of AMQP's reply codes. */
    private static String title(Refusal refusal) {
        return switch (refusal.cure()) {
            case WAITING, NEW_LOGIN -> "internal_error";
            case RETRY -> refusal.reason() == ErrorReason.ERROR_REASON_OVERLOADED ? "resource_error" : "internal_error";
            case NOBODY -> lastingTitle(refusal);
        };
    }

    private static String lastingTitle(Refusal refusal) {
        return switch (refusal.reason()) {
            case ERROR_REASON_NAMESPACE_NOT_FOUND,
                    ERROR_REASON_EXCHANGE_NOT_FOUND,
                    ERROR_REASON_QUEUE_NOT_FOUND,
                    ERROR_REASON_TOPIC_NOT_FOUND,
                    ERROR_REASON_TOPIC_DELETED,
                    ERROR_REASON_GROUP_NOT_FOUND -> "not_found";
            case ERROR_REASON_UNAUTHENTICATED, ERROR_REASON_PERMISSION_DENIED, ERROR_REASON_CONSUMER_EXCLUSIVE ->
                "access_refused";
            case ERROR_REASON_QUEUE_LOCKED -> "resource_locked";
            case ERROR_REASON_DISK_FULL -> "resource_error";
            case ERROR_REASON_INTERNAL, ERROR_REASON_DATA_DAMAGED -> "internal_error";
            default -> "precondition_failed";
        };
    }

    /** The frame without its end, so that the caller can add headers. */
    StompFrameWriter head(StompVersion version) {
        return new StompFrameWriter("ERROR", version)
                .header("message", title)
                .header("content-type", "text/plain")
                .header("version", StompVersion.ALL);
    }

    ByteString body() {
        return ByteString.copyFromUtf8(detail.replace("\0", "%00") + "\n");
    }

    /** @param receipt that the failed frame has asked for */
    byte[] frame(StompVersion version, @Nullable ByteString receipt) {
        StompFrameWriter frame = head(version);
        if (receipt != null) {
            frame.header("receipt-id", receipt);
        }
        return frame.end(body());
    }
}
