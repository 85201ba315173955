package io.holdfast.consensus.stream;

import com.google.common.base.Ascii;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.StreamRefusal;
import io.holdfast.internal.v1.StreamViolation;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.StreamConfig;
import java.util.Map;

/** Tells clients why a stream has refused their batch. */
public final class StreamRefusals {
    private StreamRefusals() {}

    public static Refusal of(StreamRefusal refusal) {
        String rule = Ascii.toLowerCase(refusal.getViolation().name().substring("STREAM_VIOLATION_".length()));
        return Refusal.of(
                reason(refusal.getViolation()),
                text(refusal),
                Map.of(Refusal.STREAM_RULE, rule, Refusal.ACTUAL, refusal.getActual()));
    }

    /** @throws Refusal if a stream with these settings refuses the record, whatever it contains */
    public static void checkPossible(String topic, StreamConfig config, LogRecord record) {
        StreamRefusal refusal = config.getSealed()
                ? StreamAdmission.refusal(StreamViolation.STREAM_VIOLATION_SEALED)
                : StreamAdmission.checkForm(config, new IncomingRecord(0, record, topic));
        if (refusal != null) {
            throw of(refusal);
        }
    }

    static ErrorReason reason(StreamViolation violation) {
        return switch (violation) {
            case STREAM_VIOLATION_SUBJECT_OFFSET, STREAM_VIOLATION_LAST_OFFSET, STREAM_VIOLATION_LAST_ID ->
                ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH;
            case STREAM_VIOLATION_RECORDS, STREAM_VIOLATION_BYTES, STREAM_VIOLATION_SUBJECT_RECORDS ->
                ErrorReason.ERROR_REASON_TOPIC_FULL;
            case STREAM_VIOLATION_RECORD_SIZE -> ErrorReason.ERROR_REASON_RECORD_TOO_LARGE;
            case STREAM_VIOLATION_SEALED -> ErrorReason.ERROR_REASON_TOPIC_READ_ONLY;
            default -> ErrorReason.ERROR_REASON_INVALID_BATCH;
        };
    }

    private static String text(StreamRefusal refusal) {
        return switch (refusal.getViolation()) {
            case STREAM_VIOLATION_SUBJECT_OFFSET ->
                "read the subject and decide again: its last offset is " + refusal.getActual();
            case STREAM_VIOLATION_LAST_OFFSET ->
                "read the stream and decide again: its last offset is " + refusal.getActual();
            case STREAM_VIOLATION_LAST_ID -> "read the stream and decide again: its last record has another message id";
            case STREAM_VIOLATION_RECORDS -> "delete records, or raise records_max: the stream is full";
            case STREAM_VIOLATION_BYTES -> "delete records, or raise bytes_max: the stream is full";
            case STREAM_VIOLATION_SUBJECT_RECORDS ->
                "delete records, or raise subject_records_max: the subject is full";
            case STREAM_VIOLATION_RECORD_SIZE ->
                "split the record: it exceeds record_bytes_max or bytes_max of the stream";
            case STREAM_VIOLATION_SEALED -> "write to another topic: this stream is sealed";
            case STREAM_VIOLATION_ROLLUP ->
                "set allow_rollup of the stream, and the header " + HeaderNames.ROLLUP + " to subject or all";
            case STREAM_VIOLATION_TRANSACTION ->
                "raise the feature level to 4: below it, a stream takes no transactions";
            default -> "remove the condition or the due time: a scheduled record has no offset yet";
        };
    }
}
