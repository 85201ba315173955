package io.holdfast.protocols.jms.amqp10;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.node.request.Errors;
import io.holdfast.record.Truncation;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.util.Map;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.LinkError;

/** The error conditions for refusals. */
final class Amqp10Errors {
    /** A client may limit frames to 512 bytes. */
    private static final int CHARACTERS_MAX = 300;

    private Amqp10Errors() {}

    static ErrorCondition of(Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        return of(
                switch (refusal.reason()) {
                    case ERROR_REASON_UNAUTHENTICATED, ERROR_REASON_PERMISSION_DENIED -> AmqpError.UNAUTHORIZED_ACCESS;
                    case ERROR_REASON_QUEUE_NOT_FOUND,
                            ERROR_REASON_EXCHANGE_NOT_FOUND,
                            ERROR_REASON_NAMESPACE_NOT_FOUND -> AmqpError.NOT_FOUND;
                    case ERROR_REASON_QUEUE_LOCKED, ERROR_REASON_CONSUMER_EXCLUSIVE, ERROR_REASON_IN_USE ->
                        AmqpError.RESOURCE_LOCKED;
                    case ERROR_REASON_TOPIC_FULL, ERROR_REASON_OVERLOADED, ERROR_REASON_QUOTA_EXCEEDED ->
                        AmqpError.RESOURCE_LIMIT_EXCEEDED;
                    case ERROR_REASON_RECORD_TOO_LARGE -> LinkError.MESSAGE_SIZE_EXCEEDED;
                    case ERROR_REASON_INVALID_REQUEST -> AmqpError.INVALID_FIELD;
                    default -> refusal.cure() == Cure.NOBODY ? AmqpError.PRECONDITION_FAILED : AmqpError.INTERNAL_ERROR;
                },
                refusal.message());
    }

    static ErrorCondition of(Symbol condition, String text) {
        return new ErrorCondition(condition, Truncation.abbreviate(text, CHARACTERS_MAX));
    }

    static ErrorCondition ofCommit(Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        return of(
                refusal.outcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN
                        ? AmqpError.INTERNAL_ERROR
                        : TransactionErrors.TRANSACTION_ROLLBACK,
                refusal.message());
    }

    /** Qpid JMS recognizes a client id that is in use by this field. */
    static ErrorCondition ofOpen(Throwable failure) {
        return Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_QUEUE_LOCKED
                ? new ErrorCondition(
                        AmqpError.INVALID_FIELD,
                        "choose another container id: this one is already connected",
                        Map.of(Symbol.valueOf("invalid-field"), Symbol.valueOf("container-id")))
                : of(failure);
    }
}
