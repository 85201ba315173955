package io.holdfast.client.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Durations;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import io.holdfast.v1.ItemError;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts errors of nodes and gRPC to {@link HoldfastException}. */
public final class GrpcErrors {
    private static final String REASON_PREFIX = "ERROR_REASON_";
    private static final String OUTCOME_PREFIX = "WRITE_OUTCOME_";

    private GrpcErrors() {}

    /** Whether an item of a call succeeded. */
    public static boolean isSuccess(ItemError result) {
        return result.getReason() == io.holdfast.v1.ErrorReason.ERROR_REASON_UNSPECIFIED;
    }

    /** One item of a call failed. */
    public static HoldfastException of(ItemError error) {
        return new HoldfastException(
                reason(error.getReason().name().substring(REASON_PREFIX.length())),
                outcome(error.getOutcome().name().substring(OUTCOME_PREFIX.length())),
                error.getMessage(),
                error.hasRetryAfter() ? Duration.ofNanos(Durations.toNanos(error.getRetryAfter())) : null,
                error.getMetadataMap());
    }

    /**
     * Converts the failure of a call. Nodes describe it in the status details. Without details the connection broke. The outcome is then
     * unknown, unless there was no connection to send the request over.
     */
    public static HoldfastException of(Throwable failure) {
        if (failure instanceof HoldfastException already) {
            return already;
        }
        Status status = Status.fromThrowable(failure);
        if (status.getCause() instanceof HoldfastException ofClient) {
            return ofClient;
        }
        ErrorReason reason = status.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? ErrorReason.DEADLINE_EXPIRED
                : ErrorReason.UNAVAILABLE;
        WriteOutcome outcome = wasNotSent(status.getCause()) ? WriteOutcome.NOT_APPLIED : WriteOutcome.UNKNOWN;
        Duration retryAfter = null;
        Map<String, String> details = new HashMap<>();
        String message = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        com.google.rpc.Status rich = failure instanceof StatusRuntimeException e ? StatusProto.fromThrowable(e) : null;
        if (reason == ErrorReason.DEADLINE_EXPIRED && (rich == null || rich.getDetailsCount() == 0)) {
            message = "allow more time, or check the nodes and their load: no answer came before the deadline";
        }
        if (rich != null) {
            for (Any detail : rich.getDetailsList()) {
                try {
                    if (detail.is(ErrorInfo.class)) {
                        ErrorInfo info = detail.unpack(ErrorInfo.class);
                        details.putAll(info.getMetadataMap());
                        reason = reason(info.getReason());
                        outcome = outcome(info.getMetadataOrDefault("outcome", "UNKNOWN"));
                    } else if (detail.is(RetryInfo.class)) {
                        retryAfter = Duration.ofNanos(
                                Durations.toNanos(detail.unpack(RetryInfo.class).getRetryDelay()));
                    }
                } catch (InvalidProtocolBufferException e) {
                    message = message + " (with details that this client does not understand)";
                }
            }
        }
        return new HoldfastException(reason, outcome, message, retryAfter, details);
    }

    private static ErrorReason reason(String name) {
        try {
            return ErrorReason.valueOf(name);
        } catch (IllegalArgumentException e) {
            return ErrorReason.OTHER;
        }
    }

    private static WriteOutcome outcome(String name) {
        try {
            return WriteOutcome.valueOf(name);
        } catch (IllegalArgumentException e) {
            return WriteOutcome.UNKNOWN;
        }
    }

    private static boolean wasNotSent(@Nullable Throwable cause) {
        for (Throwable one = cause; one != null; one = one.getCause()) {
            if (one instanceof ConnectException
                    || one instanceof NoRouteToHostException
                    || one instanceof UnknownHostException
                    || one instanceof SslHandshakeTimeoutException) {
                return true;
            }
        }
        return false;
    }
}
