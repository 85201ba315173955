package io.holdfast.consensus.stream;

import com.google.protobuf.ByteString;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What the rules of a stream need to know of a record in a batch. */
public final class IncomingRecord {
    static final String ROLLUP_SUBJECT = "subject";
    static final String ROLLUP_ALL = "all";
    private static final int VALUE_BYTES_MAX = 1024;

    final int offsetDelta;
    final Subject subject;
    final int bytes;

    /** Without the headers of Holdfast. */
    final int ownBytes;

    /** The first header of each reserved name, other than the subject. */
    private Map<String, ByteString> reserved = Map.of();

    IncomingRecord(int offsetDelta, LogRecord record, String topic) {
        this.offsetDelta = offsetDelta;
        subject = Objects.requireNonNull(RecordSubjects.of(record, topic), "the name of a stream is a subject");
        bytes = (int) record.sizeInBytes();
        int own = bytes;
        for (RecordHeader header : record.headers()) {
            byte[] value = header.value();
            if (value != null && header.name().startsWith(HeaderNames.RESERVED_PREFIX)) {
                own -= header.name().length() + value.length;
                if (!header.name().equals(HeaderNames.SUBJECT)) {
                    reserved = reserved.isEmpty() ? new HashMap<>(4) : reserved;
                    reserved.putIfAbsent(
                            header.name(), ByteString.copyFrom(value, 0, Math.min(value.length, VALUE_BYTES_MAX)));
                }
            }
        }
        ownBytes = own;
    }

    static List<IncomingRecord> of(ByteBuffer batch, String topic) {
        List<IncomingRecord> records = new ArrayList<>();
        new RecordBatch(batch).forEachStored(0, (delta, record) -> {
            // A restored batch can turn out to be undecodable after some records.
            if (records.isEmpty() || records.get(records.size() - 1).offsetDelta < delta) {
                records.add(new IncomingRecord(delta, record, topic));
            }
        });
        return records;
    }

    /** Empty if the record has no such header. */
    ByteString header(String name) {
        return reserved.getOrDefault(name, ByteString.EMPTY);
    }

    String rollup() {
        return header(HeaderNames.ROLLUP).toStringUtf8();
    }

    boolean has(String header) {
        return reserved.containsKey(header);
    }

    boolean isConditional() {
        return has(HeaderNames.EXPECTED_SUBJECT_OFFSET)
                || has(HeaderNames.EXPECTED_LAST_OFFSET)
                || has(HeaderNames.EXPECTED_LAST_ID);
    }
}
