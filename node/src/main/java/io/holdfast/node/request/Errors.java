package io.holdfast.node.request;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts every failure to an error of the API. This is the only class that maps reasons to gRPC codes. */
public final class Errors {
    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);
    private static final String DOMAIN = "holdfast";
    private static final String REASON_PREFIX = "ERROR_REASON_";
    private static final String OUTCOME_PREFIX = "WRITE_OUTCOME_";

    private Errors() {}

    public static Refusal refusal(Throwable failure) {
        Throwable cause = FutureFailures.of(failure);
        if (cause instanceof Refusal refusal) {
            return refusal;
        }
        if (cause instanceof StatusRuntimeException status) {
            return of(status);
        }
        if (cause instanceof TimeoutException) {
            return new Refusal(
                    ErrorReason.ERROR_REASON_DEADLINE_EXPIRED,
                    WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                    "try again, or send less: the node did not finish the request in time",
                    null,
                    Map.of());
        }
        if (cause instanceof RejectedExecutionException) { // the threads of the node have ended
            return Refusal.stopping().withUnknownOutcome();
        }
        LOG.error("unexpected failure of a request", cause);
        return new Refusal(
                ErrorReason.ERROR_REASON_INTERNAL,
                WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                "check the node's log: " + cause,
                null,
                Map.of());
    }

    /** The refusal of an item, as one of the whole request. */
    public static Refusal refusal(ItemError error) {
        return new Refusal(
                error.getReason(),
                error.getOutcome(),
                error.getMessage(),
                error.hasRetryAfter() ? duration(error.getRetryAfter()) : null,
                error.getMetadataMap());
    }

    /** The error that another node returned. If it has no details, the connection broke, and the outcome is unknown. */
    private static Refusal of(StatusRuntimeException failure) {
        ErrorInfo info = detail(failure, ErrorInfo.class);
        RetryInfo retry = detail(failure, RetryInfo.class);
        if (info != null) {
            try {
                return new Refusal(
                        ErrorReason.valueOf(REASON_PREFIX + info.getReason()),
                        WriteOutcome.valueOf(OUTCOME_PREFIX + info.getMetadataOrDefault("outcome", "UNKNOWN")),
                        String.valueOf(failure.getStatus().getDescription()),
                        retry == null ? null : duration(retry.getRetryDelay()),
                        info.getMetadataMap());
            } catch (IllegalArgumentException laterVersion) {
                // then it is as good as no details
            }
        }
        boolean isLate = failure.getStatus().getCode() == io.grpc.Status.Code.DEADLINE_EXCEEDED;
        return new Refusal(
                isLate ? ErrorReason.ERROR_REASON_DEADLINE_EXPIRED : ErrorReason.ERROR_REASON_UNAVAILABLE,
                WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                "try again in a moment: another node did not answer ("
                        + failure.getStatus().getCode() + ")",
                Duration.ofMillis(100),
                Map.of());
    }

    /** The details that a Holdfast node adds to an error; null if there are none. */
    static @Nullable ErrorInfo info(StatusRuntimeException failure) {
        return detail(failure, ErrorInfo.class);
    }

    private static <T extends Message> @Nullable T detail(StatusRuntimeException failure, Class<T> type) {
        Status status = StatusProto.fromThrowable(failure);
        if (status == null) {
            return null;
        }
        for (Any detail : status.getDetailsList()) {
            if (detail.is(type)) {
                try {
                    return detail.unpack(type);
                } catch (InvalidProtocolBufferException e) {
                    return null;
                }
            }
        }
        return null;
    }

    /**
     * The status for a call that may have written something. If the outcome is unknown, the code is UNKNOWN, whatever the reason. With
     * other codes, above all UNAVAILABLE, proxies and the retry policies of gRPC clients would repeat the call.
     */
    public static StatusRuntimeException status(Throwable failure) {
        return status(refusal(failure));
    }

    /** The status for a call that writes nothing, and can therefore always be repeated. */
    public static StatusRuntimeException readStatus(Throwable failure) {
        return status(ofRead(failure));
    }

    /** For {@code exceptionally} on the steps that follow a change: throws their failure, which then cannot say NOT_APPLIED. */
    public static <T> T afterChange(Throwable failure) {
        throw refusal(failure).withUnknownOutcome();
    }

    /** The refusal of a call that writes nothing: its outcome is known. */
    public static Refusal ofRead(Throwable failure) {
        Refusal refusal = refusal(failure);
        if (refusal.outcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED) {
            return refusal;
        }
        return new Refusal(
                refusal.reason(),
                WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
                refusal.message(),
                refusal.retryAfter(),
                refusal.facts());
    }

    private static StatusRuntimeException status(Refusal refusal) {
        Map<String, String> metadata = new HashMap<>(refusal.facts());
        metadata.put("outcome", refusal.outcome().name().substring(OUTCOME_PREFIX.length()));
        Status.Builder status = Status.newBuilder()
                .setCode(code(refusal).value())
                .setMessage(refusal.message())
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain(DOMAIN)
                        .setReason(refusal.reason().name().substring(REASON_PREFIX.length()))
                        .putAllMetadata(metadata)
                        .build()));
        Duration retryAfter = retryAfter(refusal);
        if (retryAfter != null) {
            status.addDetails(Any.pack(
                    RetryInfo.newBuilder().setRetryDelay(duration(retryAfter)).build()));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }

    public static ItemError item(Throwable failure) {
        Refusal refusal = refusal(failure);
        ItemError.Builder item = ItemError.newBuilder()
                .setReason(refusal.reason())
                .setMessage(refusal.message())
                .setOutcome(refusal.outcome())
                .putAllMetadata(refusal.facts());
        Duration retryAfter = retryAfter(refusal);
        if (retryAfter != null) {
            item.setRetryAfter(duration(retryAfter));
        }
        return item.build();
    }

    /** Clients take a refusal without this time for final. */
    private static @Nullable Duration retryAfter(Refusal refusal) {
        return refusal.retryAfter() == null && refusal.cure() != Cure.NOBODY ? Duration.ZERO : refusal.retryAfter();
    }

    private static com.google.protobuf.Duration duration(Duration duration) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(duration.getSeconds())
                .setNanos(duration.getNano())
                .build();
    }

    private static Duration duration(com.google.protobuf.Duration duration) {
        return Duration.ofSeconds(duration.getSeconds(), duration.getNanos());
    }

    private static io.grpc.Status.Code code(Refusal refusal) {
        if (refusal.outcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN) {
            return io.grpc.Status.Code.UNKNOWN;
        }
        return switch (refusal.reason()) {
            case ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_KEYS_MOVED,
                    ERROR_REASON_PRODUCER_FENCED,
                    ERROR_REASON_SEQUENCE_GAP,
                    ERROR_REASON_UNKNOWN_PRODUCER,
                    ERROR_REASON_LEASE_LOST,
                    ERROR_REASON_LEASE_TOTAL_REACHED,
                    ERROR_REASON_RECORD_NOT_PARKED,
                    ERROR_REASON_DEAD_LETTER_REDRIVEN,
                    ERROR_REASON_OWNERSHIP_LOST,
                    ERROR_REASON_MEMBER_FENCED,
                    ERROR_REASON_INSTANCE_IN_USE,
                    ERROR_REASON_SUBJECT_CLAIMED,
                    ERROR_REASON_TOPIC_READ_ONLY,
                    ERROR_REASON_GROUP_NOT_EMPTY,
                    ERROR_REASON_DECLARATION_MISMATCH,
                    ERROR_REASON_QUEUE_LOCKED,
                    ERROR_REASON_IN_USE,
                    ERROR_REASON_SCHEMA_CONFLICT,
                    ERROR_REASON_ALREADY_DECIDED,
                    ERROR_REASON_CONSUMER_EXCLUSIVE,
                    ERROR_REASON_TRANSACTION_EXPIRED,
                    ERROR_REASON_TRANSACTION_NOT_OPEN,
                    ERROR_REASON_READ_TOO_STALE -> io.grpc.Status.Code.FAILED_PRECONDITION;
            case ERROR_REASON_TOPIC_NOT_FOUND,
                    ERROR_REASON_TOPIC_DELETED,
                    ERROR_REASON_PARTITION_NOT_FOUND,
                    ERROR_REASON_GROUP_NOT_FOUND,
                    ERROR_REASON_NO_RESPONDERS,
                    ERROR_REASON_NAMESPACE_NOT_FOUND,
                    ERROR_REASON_EXCHANGE_NOT_FOUND,
                    ERROR_REASON_QUEUE_NOT_FOUND,
                    ERROR_REASON_SESSION_NOT_FOUND,
                    ERROR_REASON_CONNECTION_NOT_FOUND,
                    ERROR_REASON_SNAPSHOT_NOT_FOUND,
                    ERROR_REASON_SCHEMA_NOT_FOUND,
                    ERROR_REASON_SCHEDULE_NOT_FOUND,
                    ERROR_REASON_DEAD_LETTER_NOT_FOUND,
                    ERROR_REASON_RECORD_NOT_FOUND,
                    ERROR_REASON_USER_NOT_FOUND,
                    ERROR_REASON_TRANSACTION_NOT_FOUND,
                    ERROR_REASON_NODE_NOT_FOUND -> io.grpc.Status.Code.NOT_FOUND;
            case ERROR_REASON_TOPIC_EXISTS,
                    ERROR_REASON_GROUP_EXISTS,
                    ERROR_REASON_SNAPSHOT_EXISTS,
                    ERROR_REASON_USER_EXISTS -> io.grpc.Status.Code.ALREADY_EXISTS;
            case ERROR_REASON_OFFSET_OUT_OF_RANGE -> io.grpc.Status.Code.OUT_OF_RANGE;
            case ERROR_REASON_EXPECTED_OFFSET_MISMATCH, ERROR_REASON_VERSION_MISMATCH -> io.grpc.Status.Code.ABORTED;
            case ERROR_REASON_RECORD_TOO_LARGE, ERROR_REASON_INVALID_BATCH, ERROR_REASON_INVALID_REQUEST ->
                io.grpc.Status.Code.INVALID_ARGUMENT;
            case ERROR_REASON_OVERLOADED,
                    ERROR_REASON_DISK_FULL,
                    ERROR_REASON_TOPIC_FULL,
                    ERROR_REASON_QUOTA_EXCEEDED -> io.grpc.Status.Code.RESOURCE_EXHAUSTED;
            case ERROR_REASON_UNAUTHENTICATED -> io.grpc.Status.Code.UNAUTHENTICATED;
            case ERROR_REASON_PERMISSION_DENIED -> io.grpc.Status.Code.PERMISSION_DENIED;
            case ERROR_REASON_UNAVAILABLE -> io.grpc.Status.Code.UNAVAILABLE;
            case ERROR_REASON_DEADLINE_EXPIRED -> io.grpc.Status.Code.DEADLINE_EXCEEDED;
            case ERROR_REASON_DATA_DAMAGED -> io.grpc.Status.Code.DATA_LOSS;
            default -> io.grpc.Status.Code.INTERNAL;
        };
    }
}
