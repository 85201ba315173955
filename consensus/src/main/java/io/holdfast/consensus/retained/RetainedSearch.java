package io.holdfast.consensus.retained;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Replica;
import io.holdfast.internal.v1.FoundRetained;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.ReadRetainedResponse;
import io.holdfast.internal.v1.RetainedRow;
import io.holdfast.subject.KeySearch;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectKeys;
import io.holdfast.v1.Record;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Finds one page of retained MQTT messages. It jumps over the sorted subjects to the next one that can match. Not thread-safe. */
public final class RetainedSearch {
    /** No entry is applied during a search, so it looks at no more rows and bytes than this. */
    static final int ROWS_MAX = 2_000;

    private static final int READ_BYTES_MAX = 8 << 20;

    /** Of the messages of a page, unless it has only one. */
    public static final int PAGE_BYTES_MAX = 512 << 10;

    private final ReadRetainedRequest request;
    private final long nowMs;
    private final KeySearch search;
    private final ReadRetainedResponse.Builder page = ReadRetainedResponse.newBuilder();
    private int rowsSeen;
    private long readBytes;
    private long pageBytes;
    private byte[] lastKey = {};
    /** Where the next scan begins; null if none follows. */
    private byte @Nullable [] target;

    private RetainedSearch(ReadRetainedRequest request, long nowMs) {
        this.request = request;
        this.nowMs = nowMs;
        search = new KeySearch(
                request.getFiltersList().stream().map(SubjectFilter::parse).toList());
    }

    public static ReadRetainedResponse of(Replica replica, ReadRetainedRequest request) {
        RetainedSearch search = new RetainedSearch(request, replica.nowMs());
        return replica.ask(
                RetainedTable.TYPE, table -> search.run(table.rows()), rows -> search.run(new RetainedRows(rows)));
    }

    static ReadRetainedResponse of(ComponentRows rows, ReadRetainedRequest request, long nowMs) throws IOException {
        return new RetainedSearch(request, nowMs).run(new RetainedRows(rows));
    }

    private ReadRetainedResponse run(RetainedRows rows) throws IOException {
        String after = request.getAfter();
        target =
                search.next(after.isEmpty() ? new byte[] {1} : SubjectKeys.after(SubjectKeys.of(Subject.parse(after))));
        while (target != null) {
            byte[] from = target;
            target = null;
            rows.scan(from, this::visit);
        }
        return page.build();
    }

    private boolean visit(byte[] key, byte[] row) throws IOException {
        byte[] next = search.next(key);
        if (next == null) {
            return false;
        }
        boolean matches = Arrays.equals(next, key);
        if (rowsSeen == ROWS_MAX || readBytes >= READ_BYTES_MAX || (matches && !add(key, RetainedRow.parseFrom(row)))) {
            page.setNext(RetainedRows.subject(lastKey));
            return false;
        }
        rowsSeen++;
        readBytes += row.length;
        lastKey = key;
        target = matches ? null : next;
        return matches;
    }

    /** Returns false if the page is too full for the message. */
    private boolean add(byte[] key, RetainedRow row) throws IOException {
        if (!RetainedTable.hasMessage(row, nowMs)) {
            return true;
        }
        Record record = Record.parseFrom(row.getRecord());
        ByteString value = record.getValue();
        if (request.hasValueBytesMax() && Integer.compareUnsigned(request.getValueBytesMax(), value.size()) < 0) {
            ByteString start = ByteString.copyFrom(
                    value.substring(0, request.getValueBytesMax()).toByteArray());
            record = record.toBuilder().setValue(start).build();
        }
        FoundRetained found = FoundRetained.newBuilder()
                .setSubject(RetainedRows.subject(key))
                .setRecord(record)
                .setRetainMs(row.getRetainMs())
                .setExpireMs(row.getExpireMs())
                .setCopied(row.getCopied())
                .setValueBytes(value.size())
                .setWriter(row.getWriter())
                .build();
        pageBytes += found.getSerializedSize();
        int count = page.getMessagesCount();
        if (count > 0 && (count >= request.getMessagesMax() || pageBytes > PAGE_BYTES_MAX)) {
            return false;
        }
        page.addMessages(found);
        return true;
    }
}
