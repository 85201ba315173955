package io.holdfast.consensus.stream;

import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.StreamRefusal;
import io.holdfast.internal.v1.StreamViolation;
import io.holdfast.record.HeaderNames;
import io.holdfast.subject.Subject;
import io.holdfast.v1.StreamConfig;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether a stream takes one batch. Each record is checked as if those before it were appended. It changes nothing. */
final class StreamAdmission {
    private final StreamIndex index;
    private final StreamConfig config;
    private final Map<Subject, Added> added = new HashMap<>();
    private long offset;
    private ByteString lastId;
    private long records;
    private long bytes;

    /** The records of a subject in the batch so far. */
    private record Added(int records, long lastOffset) {}

    StreamAdmission(StreamIndex index, StreamConfig config, long endOfLog, ByteString lastId) {
        this.index = index;
        this.config = config;
        this.lastId = lastId;
        offset = endOfLog;
        records = index.present.size();
        bytes = index.bytes();
    }

    /** Null if the stream takes all records. */
    @Nullable
    StreamRefusal check(BatchHeader batch, List<IncomingRecord> incoming) throws IOException {
        if (config.getSealed()) {
            return refusal(StreamViolation.STREAM_VIOLATION_SEALED);
        }
        if (batch.hasTransaction() && !batch.getDefersEffects()) {
            return refusal(StreamViolation.STREAM_VIOLATION_TRANSACTION);
        }
        boolean isConditional = incoming.stream().anyMatch(IncomingRecord::isConditional);
        if (isConditional && batch.hasScheduled()) {
            return refusal(StreamViolation.STREAM_VIOLATION_SCHEDULED_CONDITION);
        }
        boolean needsState = isConditional || config.getRejectWhenFull() || config.getRejectWhenSubjectFull();
        for (IncomingRecord record : incoming) {
            StreamRefusal refusal = checkForm(config, record);
            if (refusal == null && needsState) {
                refusal = checkNext(record);
            }
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    static @Nullable StreamRefusal checkForm(StreamConfig config, IncomingRecord record) {
        if (exceeds(record.ownBytes, config.getRecordBytesMax())
                || (exceeds(record.bytes, config.getBytesMax()) && !config.getRejectWhenFull())) {
            return refusal(StreamViolation.STREAM_VIOLATION_RECORD_SIZE);
        }
        String rollup = record.rollup();
        boolean isKnown = rollup.equals(IncomingRecord.ROLLUP_SUBJECT) || rollup.equals(IncomingRecord.ROLLUP_ALL);
        return rollup.isEmpty() || (isKnown && config.getAllowRollup())
                ? null
                : refusal(StreamViolation.STREAM_VIOLATION_ROLLUP);
    }

    private @Nullable StreamRefusal checkNext(IncomingRecord record) throws IOException {
        Added before = added.get(record.subject);
        if (before == null) {
            before = new Added(0, index.last(record.subject));
        }
        StreamRefusal unmet = checkConditions(record, before.lastOffset);
        added.put(record.subject, new Added(before.records + 1, offset++));
        lastId = record.header(HeaderNames.MESSAGE_ID);
        return unmet != null ? unmet : checkRoom(record, before.records);
    }

    private @Nullable StreamRefusal checkConditions(IncomingRecord record, long subjectOffset) {
        if (expectsOther(record, HeaderNames.EXPECTED_SUBJECT_OFFSET, subjectOffset)) {
            return refusal(StreamViolation.STREAM_VIOLATION_SUBJECT_OFFSET, Long.toString(subjectOffset));
        }
        if (expectsOther(record, HeaderNames.EXPECTED_LAST_OFFSET, offset - 1)) {
            return refusal(StreamViolation.STREAM_VIOLATION_LAST_OFFSET, Long.toString(offset - 1));
        }
        return record.has(HeaderNames.EXPECTED_LAST_ID)
                        && !record.header(HeaderNames.EXPECTED_LAST_ID).equals(lastId)
                ? refusal(StreamViolation.STREAM_VIOLATION_LAST_ID, lastId.toStringUtf8())
                : null;
    }

    private static boolean expectsOther(IncomingRecord record, String header, long actual) {
        return record.has(header) && !record.header(header).toStringUtf8().equals(Long.toString(actual));
    }

    /** Of the records that a batch displaces, only the first of each subject frees bytes here. So a smaller batch can fit. */
    private @Nullable StreamRefusal checkRoom(IncomingRecord record, int earlierInBatch) throws IOException {
        boolean displaces =
                exceeds(index.subjects.count(record.subject) + earlierInBatch + 1, config.getSubjectRecordsMax());
        if (displaces && config.getRejectWhenSubjectFull()) {
            return refusal(StreamViolation.STREAM_VIOLATION_SUBJECT_RECORDS);
        }
        if (!config.getRejectWhenFull()) {
            return null;
        }
        records += displaces ? 0 : 1;
        bytes += record.bytes;
        if (displaces && earlierInBatch == 0 && config.getBytesMax() > 0) {
            bytes -= index.at(index.subjects.next(record.subject, 0)).bytes();
        }
        if (!displaces && exceeds(records, config.getRecordsMax())) {
            return refusal(StreamViolation.STREAM_VIOLATION_RECORDS);
        }
        return bytes > index.bytes() && exceeds(bytes, config.getBytesMax())
                ? refusal(StreamViolation.STREAM_VIOLATION_BYTES)
                : null;
    }

    /** @param limit 0 for none */
    static boolean exceeds(long amount, long limit) {
        return limit > 0 && amount > limit;
    }

    static StreamRefusal refusal(StreamViolation violation) {
        return refusal(violation, "");
    }

    private static StreamRefusal refusal(StreamViolation violation, String actual) {
        return StreamRefusal.newBuilder()
                .setViolation(violation)
                .setActual(actual)
                .build();
    }
}
