package io.holdfast.node.gateway;

import com.google.protobuf.CodedOutputStream;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;

/** For readers of a log whose clients close the connection at a large frame, and so would never get past its record. Any thread. */
public final class OversizedRecords {
    private static final String OMITTED_BYTES = "HOLDFAST_OMITTED_BYTES";
    private static final int HEADERS_BYTES_MAX = 16 << 10;

    private OversizedRecords() {}

    /** Has the headers that fit, for filters. It has no key, because a key without a value would delete an entry of a table. */
    public static Record placeholder(Record record) {
        Record.Builder rest = record.toBuilder().clearKey().clearValue().clearHeaders();
        int omitted = record.getKey().size() + record.getValue().size();
        int room = HEADERS_BYTES_MAX;
        for (Header header : record.getHeadersList()) {
            int size = CodedOutputStream.computeMessageSizeNoTag(header);
            if (size <= room) {
                rest.addHeaders(header);
                room -= size;
            } else {
                omitted += size;
            }
        }
        return rest.addHeaders(RecordAttributes.header(OMITTED_BYTES, Integer.toString(omitted)))
                .build();
    }
}
