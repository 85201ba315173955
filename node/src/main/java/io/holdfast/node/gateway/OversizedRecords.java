package io.holdfast.node.gateway;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a reader of a log gets for a record that is too large for its client's frames. The reader stops there with an error, because
 * a program would take any other message for the record, and would not notice a gap. Any thread.
 */
public final class OversizedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(OversizedRecords.class);
    private static final String OMITTED_BYTES = "HOLDFAST_OMITTED_BYTES";
    private static final int HEADERS_BYTES_MAX = 16 << 10;

    private final boolean sendsPlaceholders;
    /** Clients repeat a failed read without end. */
    private final Cache<String, Boolean> logged = CacheBuilder.newBuilder()
            .maximumSize(1_000)
            .expireAfterWrite(Duration.ofMinutes(1))
            .build();

    public OversizedRecords(boolean sendsPlaceholders) {
        this.sendsPlaceholders = sendsPlaceholders;
    }

    /**
     * The record to deliver instead, with {@code legacy.oversized-placeholders}.
     *
     * @throws Refusal without that setting. The gateway delivers the earlier records, and then gives this error to its client
     */
    public Record replacement(String topic, StoredRecord stored) {
        if (sendsPlaceholders) {
            return placeholder(stored.getRecord());
        }
        String advice =
                "read offset " + stored.getOffset() + " of partition " + stored.getPartition() + " of topic '" + topic
                        + "' with another protocol, and move the consumer past it: the record has "
                        + stored.getRecord().getSerializedSize() + " bytes, which no frame of this client can hold";
        if (logged.asMap().putIfAbsent(advice, true) == null) {
            LOG.warn("{}", advice);
        }
        throw Refusal.of(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, advice);
    }

    /** Has the headers that fit, for filters. It has no key, because a key without a value would delete an entry of a table. */
    private static Record placeholder(Record record) {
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
