package io.holdfast.protocols.mqtt.session.client;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.WriteOutcome;

/** Decides whether an MQTT client gives a refused request up, or must connect and send it again. */
public final class FinalRefusals {
    private FinalRefusals() {}

    /** Whether the request has had no effect, and a retry would fail too. After any other refusal, the connection must end. */
    public static boolean isFinal(Refusal why) {
        return why.outcome() != WriteOutcome.WRITE_OUTCOME_UNKNOWN
                && switch (why.reason()) {
                    case ERROR_REASON_PERMISSION_DENIED,
                            ERROR_REASON_QUOTA_EXCEEDED,
                            ERROR_REASON_TOPIC_FULL,
                            ERROR_REASON_INVALID_REQUEST,
                            ERROR_REASON_TOPIC_READ_ONLY,
                            ERROR_REASON_INVALID_BATCH,
                            ERROR_REASON_RECORD_TOO_LARGE -> true;
                    default -> false;
                };
    }
}
