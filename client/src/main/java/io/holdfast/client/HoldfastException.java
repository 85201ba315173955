package io.holdfast.client;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A call to the cluster failed. {@link #reason} says why, {@link #outcome} whether a write may have taken effect, and {@link
 * #isRetryable} whether the same call may succeed later.
 */
public final class HoldfastException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorReason reason;
    private final WriteOutcome outcome;
    private final @Nullable Duration retryAfter;
    private final transient Map<String, String> details;

    public HoldfastException(ErrorReason reason, WriteOutcome outcome, String message) {
        this(reason, outcome, message, null, Map.of());
    }

    /**
     * @param retryAfter null if the node did not name a time
     * @param details see {@link #details}
     */
    public HoldfastException(
            ErrorReason reason,
            WriteOutcome outcome,
            String message,
            @Nullable Duration retryAfter,
            Map<String, String> details) {
        super(message);
        this.reason = reason;
        this.outcome = outcome;
        this.retryAfter = retryAfter;
        this.details = Map.copyOf(details);
    }

    static HoldfastException notApplied(ErrorReason reason, String message) {
        return new HoldfastException(reason, WriteOutcome.NOT_APPLIED, message);
    }

    /** For a wait that an interrupt has ended while a write was under way. */
    static HoldfastException interruptedInDoubt() {
        return new HoldfastException(
                ErrorReason.UNAVAILABLE,
                WriteOutcome.UNKNOWN,
                "check whether it took effect: the wait was interrupted");
    }

    /** The same failure of an operation with several calls, of which an earlier one has taken effect. */
    HoldfastException afterFirstSteps() {
        return new HoldfastException(
                reason, WriteOutcome.UNKNOWN, getMessage() + "; earlier steps have taken effect", retryAfter, details);
    }

    /** The same failure after an earlier attempt with an unknown outcome, which may have taken effect. */
    HoldfastException afterUnknown() {
        return outcome == WriteOutcome.UNKNOWN
                ? this
                : new HoldfastException(
                        reason,
                        WriteOutcome.UNKNOWN,
                        "check whether it took effect: an earlier attempt was not answered, and a later one was"
                                + " refused: "
                                + getMessage(),
                        retryAfter,
                        details);
    }

    /** Adds an earlier refusal to this failure, if no node gave the reason of this one. */
    HoldfastException afterRefusal(@Nullable HoldfastException refusal) {
        return refusal == null
                ? this
                : new HoldfastException(
                        reason,
                        outcome,
                        getMessage() + "; the last refusal was: " + refusal.getMessage(),
                        retryAfter,
                        details);
    }

    /** Starts with what to do. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    public ErrorReason reason() {
        return reason;
    }

    /** Whether a write may have taken effect. It has no meaning for reads. */
    public WriteOutcome outcome() {
        return outcome;
    }

    /** How long to wait before the next attempt; null if the node did not name a time. */
    public @Nullable Duration retryAfter() {
        return retryAfter;
    }

    /** Values that some reasons have for programs, such as {@code log_start_offset}. Empty for most reasons. */
    public Map<String, String> details() {
        return details;
    }

    /** Whether the same call may succeed later. Check {@link #outcome} before you repeat a write. */
    public boolean isRetryable() {
        return switch (reason) {
            case NOT_LEADER,
                    UNAVAILABLE,
                    OVERLOADED,
                    DISK_FULL,
                    TOPIC_FULL,
                    QUOTA_EXCEEDED,
                    DATA_DAMAGED,
                    READ_TOO_STALE,
                    DEADLINE_EXPIRED -> true;
            default -> false;
        };
    }
}
