package io.holdfast.node.log;

import com.google.common.math.LongMath;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.subject.FoundRecord;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Converts between the records of the API and those in batches. */
public final class RecordConversion {
    /** Bytes for the tag and length of a record in a response. */
    private static final int FIELD_BYTES = 8;

    private static final int PRIORITY_MAX = 9;
    private static final long DELIVER_AHEAD_MS_MAX = 366L * 86_400_000;
    private static final long TTL_SECONDS_MAX = 100L * 366 * 86_400;

    private RecordConversion() {}

    /** Whether the record goes into the schedule of its partition: it has a due time, or is prepared. */
    public static boolean isScheduled(Record record) {
        return record.hasDeliverAt() || !record.getPreparedBy().isEmpty();
    }

    /** The record that {@link #toApi} has converted. */
    public static LogRecord ofStored(Record record) {
        return convert(record, 0);
    }

    /** @param nowMs the time of a record that has none */
    public static LogRecord toLog(Record record, long nowMs) {
        LogRecord converted = convert(record, nowMs);
        if (!record.getPreparedBy().isEmpty()) {
            PreparedRules.check(converted);
        } else {
            PreparedRules.checkUnmarked(converted);
        }
        return converted;
    }

    private static LogRecord convert(Record record, long nowMs) {
        List<RecordHeader> headers = headers(record);
        if (!record.getPreparedBy().isEmpty()) {
            // Questions and decisions use the fields, so a header of a forwarded record must not hide them.
            headers.removeIf(header -> header.name().equals(HeaderNames.PREPARED_BY)
                    || (header.name().equals(HeaderNames.MESSAGE_ID)
                            && !record.getMessageId().isEmpty()));
            headers.add(new RecordHeader(
                    HeaderNames.PREPARED_BY, record.getPreparedBy().getBytes(StandardCharsets.UTF_8)));
        }
        if (record.hasTtl()) {
            headers.add(new RecordHeader(HeaderNames.TTL_MS, ttl(record).getBytes(StandardCharsets.US_ASCII)));
        }
        if (record.hasPriority()) {
            headers.add(new RecordHeader(HeaderNames.PRIORITY, priority(record).getBytes(StandardCharsets.US_ASCII)));
        }
        if (!record.getMessageId().isEmpty()) {
            headers.add(new RecordHeader(
                    HeaderNames.MESSAGE_ID, record.getMessageId().getBytes(StandardCharsets.UTF_8)));
        }
        if (record.hasDeliverAt()) {
            long due = checkDeliverAt(Headers.millis(record.getDeliverAt()), nowMs);
            headers.add(new RecordHeader(
                    HeaderNames.DELIVER_AT_MS, Long.toString(due).getBytes(StandardCharsets.US_ASCII)));
        }
        return new LogRecord(
                record.hasEventTime() ? Headers.millis(record.getEventTime()) : nowMs,
                record.hasKey() ? record.getKey().toByteArray() : null,
                record.hasValue() ? record.getValue().toByteArray() : null,
                headers);
    }

    /** The record's own headers, and those of its subjects. */
    private static List<RecordHeader> headers(Record record) {
        List<RecordHeader> headers = new ArrayList<>(record.getHeadersCount());
        for (Header header : record.getHeadersList()) {
            headers.add(toLog(header));
        }
        if (!record.getSubject().isEmpty()) {
            RecordSubjects.set(headers, HeaderNames.SUBJECT, SubjectNames.subject(record.getSubject()));
        }
        if (!record.getReplyTo().isEmpty()) {
            RecordSubjects.set(headers, HeaderNames.REPLY_TO, SubjectNames.subject(record.getReplyTo()));
        }
        return headers;
    }

    /** The subject in the field, or else a valid one in the header. Refuses an invalid field. */
    static @Nullable Subject subject(Record record) {
        if (!record.getSubject().isEmpty()) {
            return SubjectNames.subject(record.getSubject());
        }
        for (Header header : record.getHeadersList()) {
            if (header.getName().equals(HeaderNames.SUBJECT)) {
                return RecordSubjects.subject(List.of(toLog(header)));
            }
        }
        return null;
    }

    private static RecordHeader toLog(Header header) {
        if (header.getNoValue() && !header.getValue().isEmpty()) {
            throw Refusal.invalid("set either value or no_value of a header");
        }
        return new RecordHeader(
                header.getName(), header.getNoValue() ? null : header.getValue().toByteArray());
    }

    private static String priority(Record record) {
        if (record.getPriority() < 0 || record.getPriority() > PRIORITY_MAX) {
            throw Refusal.invalid("choose a priority from 0 to " + PRIORITY_MAX + ", not "
                    + Integer.toUnsignedString(record.getPriority()));
        }
        return Integer.toString(record.getPriority());
    }

    /** Returns the due time of a scheduled record. Refuses it if it is too far ahead. */
    static long checkDeliverAt(long dueMs, long nowMs) {
        checkDelay(LongMath.saturatedSubtract(dueMs, nowMs));
        return dueMs;
    }

    public static void checkDelay(long delayMs) {
        if (delayMs > DELIVER_AHEAD_MS_MAX) {
            throw Refusal.invalid("schedule a record for a time within a year");
        }
    }

    private static String ttl(Record record) {
        long seconds = record.getTtl().getSeconds();
        if (seconds < 0 || seconds > TTL_SECONDS_MAX || record.getTtl().getNanos() < 0) {
            throw Refusal.invalid("set a time to live from 0 s to 100 years, or none");
        }
        return Long.toString(seconds * 1000 + record.getTtl().getNanos() / 1_000_000);
    }

    /**
     * Records of a slice.
     *
     * @param nextOffset offset at which a reader continues, after the last record and any missing ones
     */
    record Decoded(List<StoredRecord> records, long nextOffset) {}

    /** The records of one response, up to its limits. */
    private static final class Page {
        private final int recordsMax;
        private final List<StoredRecord> records = new ArrayList<>();
        private long bytesLeft;
        private boolean isFull;

        Page(int recordsMax, long bytesMax) {
            this.recordsMax = recordsMax;
            this.bytesLeft = bytesMax;
        }

        void add(StoredRecord record) {
            bytesLeft -= record.getSerializedSize() + FIELD_BYTES;
            if (bytesLeft >= 0 || records.isEmpty()) {
                records.add(record);
            }
            isFull = bytesLeft <= 0 || records.size() == recordsMax;
        }

        Decoded full() {
            return new Decoded(records, records.get(records.size() - 1).getOffset() + 1);
        }
    }

    /**
     * Decodes the records of a slice with offsets in [from, until), as far as they fit into a response. Decodes batches one by one, and
     * only as many as needed.
     *
     * @param recordsMax most records in the response
     * @param bytesMax largest size of the response; a single record may exceed it
     */
    static Decoded decode(LogSlice slice, int partition, long from, long until, int recordsMax, long bytesMax) {
        Page page = new Page(recordsMax, bytesMax);
        for (LogSlice.Part part : slice.parts()) {
            BatchEntry entry = part.entry();
            RecordBatch batch = new RecordBatch(part.bytes());
            long first = Math.max(from, entry.baseOffset());
            long base = batch.baseOffset();
            batch.forEachStored(
                    entry.skippedRecords(),
                    delta -> base + delta >= first && base + delta < until && !page.isFull,
                    (delta, record) ->
                            page.add(toApi(partition, new FoundRecord(base + delta, entry.appendMs(), record))));
            if (page.isFull) {
                return page.full();
            }
        }
        return new Decoded(page.records, Math.max(from, Math.min(until, slice.nextOffset())));
    }

    /**
     * Like {@link #decode(LogSlice, int, long, long, int, long)}, for the records that a search finds.
     *
     * @param search passes records to a receiver until that returns false, and returns the offset at which to continue
     */
    static Decoded collect(
            ToLongFunction<Predicate<FoundRecord>> search, int partition, int recordsMax, long bytesMax) {
        Page page = new Page(recordsMax, bytesMax);
        long next = search.applyAsLong(found -> {
            page.add(toApi(partition, found));
            return !page.isFull;
        });
        return page.isFull ? page.full() : new Decoded(page.records, next);
    }

    static StoredRecord toApi(int partition, FoundRecord found) {
        return StoredRecord.newBuilder()
                .setPartition(partition)
                .setOffset(found.offset())
                .setAppendTime(Headers.timestamp(found.appendMs()))
                .setRecord(toApi(found.record()))
                .build();
    }

    /** The records of a batch that {@link AppendValidator#accept} has checked, or that was created on this node. */
    public static List<LogRecord> decode(RecordBatch batch) {
        List<LogRecord> records = new ArrayList<>();
        batch.forEachStored(0, (offsetDelta, record) -> records.add(record));
        return records;
    }

    /** A message whose headers do not repeat its subjects, as in {@link RecordSubjects#without}. */
    public static Record toApi(LogRecord record, Subject subject, @Nullable Subject replyTo) {
        return fields(record, subject, replyTo);
    }

    /** Keeps all headers, and also shows valid subjects in their fields. */
    public static Record toApi(LogRecord record) {
        return fields(record, RecordSubjects.subject(record.headers()), RecordSubjects.replyTo(record.headers()));
    }

    private static Record fields(LogRecord record, @Nullable Subject subject, @Nullable Subject replyTo) {
        Record.Builder api = Record.newBuilder().setEventTime(Headers.timestamp(record.timestampMs()));
        if (subject != null) {
            api.setSubject(subject.toString());
        }
        if (replyTo != null) {
            api.setReplyTo(replyTo.toString());
        }
        byte[] key = record.key();
        if (key != null) {
            api.setKey(UnsafeByteOperations.unsafeWrap(key));
        }
        byte[] value = record.value();
        if (value != null) {
            api.setValue(UnsafeByteOperations.unsafeWrap(value));
        }
        for (RecordHeader header : record.headers()) {
            api.addHeaders(toApi(header));
        }
        return api.build();
    }

    private static Header.Builder toApi(RecordHeader header) {
        byte[] content = header.value();
        Header.Builder api = Header.newBuilder().setName(header.name());
        return content == null ? api.setNoValue(true) : api.setValue(UnsafeByteOperations.unsafeWrap(content));
    }
}
