package io.holdfast.node.gateway.kafka.mirror;

import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.gateway.ForeignCluster.Fetched;
import io.holdfast.node.gateway.ForeignCluster.Place;
import io.holdfast.record.Compression;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Turns what Kafka has sent for a partition into batches that Holdfast stores, without markers and aborted records. A compressed batch keeps
 * its bytes if it can, so that it has the same size on both sides. Other records are encoded again, one at a time. Use an object once.
 */
final class CommittedBatches {
    /** It stops after so many bytes of results. The next fetch gets the rest again. */
    static final int BYTES_MAX = 8 << 20;

    private static final int BATCH_BYTES = 64 << 10;
    private static final int BATCH_OFFSETS_MAX = 1 << 16;

    private final Place place;
    private final long from;
    private final Compression chosen;
    private final Queue<AbortedTransaction> laterAborts =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> abortingProducers = new HashSet<>();
    private final NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();
    private long bytes;
    private long next;

    /** The records of the next batch to encode. */
    private final List<Placed> open = new ArrayList<>();

    private Compression openCompression = Compression.NONE;
    private int openBytes;
    private int openHeaders;

    private record Placed(long offset, LogRecord record) {}

    /** @param chosen NONE keeps the compression of each batch */
    CommittedBatches(Place place, long from, Compression chosen) {
        this.place = place;
        this.from = from;
        this.chosen = chosen;
        next = from;
    }

    /** If a record cannot be copied, it returns those before it. The next read then fails. */
    Fetched of(FetchResponseData.PartitionData data) {
        if (data.abortedTransactions() != null) {
            laterAborts.addAll(data.abortedTransactions());
        }
        try {
            for (MutableRecordBatch batch : ((MemoryRecords) FetchResponse.recordsOrFail(data)).batches()) {
                batch.ensureValid();
                if (bytes >= BYTES_MAX || (isCommitted(batch) && !keep(batch) && !encode(batch))) {
                    break;
                }
                next = Math.max(next, batch.nextOffset());
            }
        } catch (KafkaException e) {
            if (next == from) {
                return Fetched.failed(place, "cannot copy the record at offset " + from + ": " + KafkaSource.text(e));
            }
        }
        seal();
        return new Fetched(place, "", batches, next);
    }

    /** Call it for each batch in turn. A transaction is aborted from its first offset until its marker. */
    private boolean isCommitted(MutableRecordBatch batch) {
        while (!laterAborts.isEmpty() && laterAborts.element().firstOffset() <= batch.lastOffset()) {
            abortingProducers.add(laterAborts.remove().producerId());
        }
        if (!batch.isControlBatch()) {
            return !batch.isTransactional() || !abortingProducers.contains(batch.producerId());
        }
        Iterator<Record> markers = batch.iterator();
        if (markers.hasNext() && ControlRecordType.parse(markers.next().key()) == ControlRecordType.ABORT) {
            abortingProducers.remove(batch.producerId());
        }
        return false;
    }

    /** Returns false for a batch that nodes would not take or decode, such as one with the broker's timestamp or of an older format. */
    private boolean keep(MutableRecordBatch batch) {
        if (!batch.isCompressed()
                || compressionFor(batch) != compressionOf(batch)
                || batch.magic() != RecordBatch.MAGIC
                || batch.baseOffset() < next
                || batch.sizeInBytes() > Limits.LARGE_BATCH_BYTES) {
            return false;
        }
        ByteBuffer copy = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(copy);
        RecordBatch stored = new RecordBatch(copy.flip()).withoutTransactional();
        try {
            stored.verifyComplete();
            stored.verifyRecords(Limits.LARGE_BATCH_BYTES);
        } catch (InvalidBatchException e) {
            return false;
        }
        seal();
        put(batch.baseOffset(), stored.bytes());
        return true;
    }

    private Compression compressionFor(MutableRecordBatch batch) {
        return chosen != Compression.NONE ? chosen : compressionOf(batch);
    }

    private static Compression compressionOf(MutableRecordBatch batch) {
        return Compression.valueOf(batch.compressionType().name());
    }

    /** Returns false if it has stopped at the limit. */
    private boolean encode(MutableRecordBatch batch) {
        Compression compression = compressionFor(batch);
        try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING, RecordBatch.PLAIN_BYTES_MAX)) {
            while (records.hasNext()) {
                if (bytes >= BYTES_MAX) {
                    return false;
                }
                Record record = records.next();
                if (record.offset() >= next) {
                    add(new Placed(record.offset(), convert(record)), compression);
                    next = record.offset() + 1;
                }
            }
        }
        return true;
    }

    private static LogRecord convert(Record record) {
        record.ensureValid();
        if (record.headers().length > RecordBatch.HEADERS_MAX) {
            throw new InvalidRecordException("it has more than " + RecordBatch.HEADERS_MAX + " headers");
        }
        List<RecordHeader> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            headers.add(new RecordHeader(header.key(), header.value()));
        }
        return new LogRecord(
                record.timestamp(),
                Utils.toNullableArray(record.key()),
                Utils.toNullableArray(record.value()),
                headers);
    }

    private void add(Placed one, Compression compression) {
        int more = RecordBatchBuilder.sizeInBytesMax(one.record);
        if (!open.isEmpty()
                && (compression != openCompression
                        || more > BATCH_BYTES - openBytes
                        || openHeaders + one.record.headers().size() > RecordBatch.HEADERS_MAX
                        || one.offset - open.get(0).offset >= BATCH_OFFSETS_MAX)) {
            seal();
        }
        open.add(one);
        openCompression = compression;
        openBytes += more;
        openHeaders += one.record.headers().size();
    }

    private void seal() {
        if (open.isEmpty()) {
            return;
        }
        long first = open.get(0).offset;
        // A single large record stays uncompressed, so that the node's limit sees its true size.
        RecordBatchBuilder batch = new RecordBatchBuilder(
                openBytes > Limits.LARGE_BATCH_BYTES ? Compression.NONE : openCompression,
                RecordBatch.HEADER_BYTES + openBytes);
        open.forEach(one -> batch.add((int) (one.offset - first), one.record));
        put(first, batch.build());
        open.clear();
        openBytes = 0;
        openHeaders = 0;
    }

    private void put(long offset, ByteBuffer batch) {
        batches.put(offset, batch);
        bytes += batch.remaining();
    }
}
