package io.holdfast.consensus.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the headers of a record that waits for a decision. A missing header counts as empty, because copies are not checked. */
public record PreparedRecord(LogRecord record) {
    private static final int FINGERPRINT_BYTES = 16;

    public static boolean isMarked(LogRecord record) {
        for (RecordHeader header : record.headers()) {
            if (header.name().equals(HeaderNames.PREPARED_BY)) {
                return true;
            }
        }
        return false;
    }

    /** @param row begins with a batch of one record */
    public static PreparedRecord of(ByteBuffer row) {
        List<LogRecord> records = new ArrayList<>(1);
        new RecordBatch(row.slice(row.position(), RecordBatch.sizeAt(row)))
                .forEachStored(0, (delta, record) -> records.add(record));
        return new PreparedRecord(records.get(0));
    }

    public String group() {
        return new String(header(HeaderNames.PREPARED_BY), UTF_8);
    }

    public String messageId() {
        return new String(header(HeaderNames.MESSAGE_ID), UTF_8);
    }

    public long preparedMs() {
        Long ms = Longs.tryParse(new String(header(HeaderNames.PREPARED_AT_MS), UTF_8));
        return ms == null ? 0 : ms;
    }

    /** The record as the leader stores it at this time. */
    public LogRecord stamped(long nowMs) {
        LogRecord stamped = without(HeaderNames.PREPARED_AT_MS);
        stamped.headers()
                .add(new RecordHeader(
                        HeaderNames.PREPARED_AT_MS, Long.toString(nowMs).getBytes(UTF_8)));
        return stamped;
    }

    /** The batch for the log. It lacks the mark, so that a program that forwards the record does not prepare it again. */
    public ByteBuffer committed() {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(without(HeaderNames.PREPARED_BY));
        return batch.build();
    }

    /** Equal for all attempts to prepare one message. Replicas store it, so a change needs a feature level. */
    ByteString fingerprint() {
        Hasher hash = Hashing.sha256().newHasher();
        for (byte[] field : Arrays.asList(
                header(HeaderNames.PREPARED_BY), header(HeaderNames.MESSAGE_ID), record.key(), record.value())) {
            if (field == null) {
                hash.putInt(-1);
            } else {
                hash.putInt(field.length).putBytes(field);
            }
        }
        return ByteString.copyFrom(hash.hash().asBytes(), 0, FINGERPRINT_BYTES);
    }

    private LogRecord without(String name) {
        List<RecordHeader> rest = new ArrayList<>(record.headers());
        rest.removeIf(header -> header.name().equals(name));
        return new LogRecord(record.timestampMs(), record.key(), record.value(), rest);
    }

    private byte[] header(String name) {
        for (RecordHeader header : record.headers()) {
            byte[] value = header.value();
            if (value != null && header.name().equals(name)) {
                return value;
            }
        }
        return new byte[0];
    }
}
