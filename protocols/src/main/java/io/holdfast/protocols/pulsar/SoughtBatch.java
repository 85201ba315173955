package io.holdfast.protocols.pulsar;

import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.MessageIdData;

/**
 * The producer's batch to which a durable consumer has sought. A producer knows a message as (first offset, index), but a seek carries only
 * the offset. The client then drops the messages before the index itself, so it must get them as one batch under that offset. It also
 * acknowledges them under it. On the event loop.
 */
final class SoughtBatch {
    private static final int RECORD_BYTES = 256;

    /** Above every batch of a producer. Another protocol can write any size into the header. */
    private static final int BYTES_MAX = 64 << 20;

    private final PulsarConsumer consumer;
    private final CommandConnection connection;

    /** By index. An empty record stands for one that was deleted. */
    private final List<Record> records = new ArrayList<>();

    private final BitSet unacknowledged = new BitSet();
    private long first;
    private int size;
    private long bytes;
    private boolean isSent;
    private boolean wasEverSent;

    /** It has no messages yet. */
    SoughtBatch(PulsarConsumer consumer) {
        this.consumer = consumer;
        connection = consumer.session().connection();
    }

    /** Reads the batch that begins at an offset, if one does. */
    CompletableFuture<Void> load(long offset) {
        first = offset;
        return read(offset, offset + 1);
    }

    private CompletableFuture<Void> read(long from, long until) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(consumer.identifiedPartition())
                .setStart(Start.newBuilder().setOffset(from))
                .setUntilOffset(until)
                .build();
        CompletableFuture<Long> next = new CompletableFuture<>();
        return connection
                .deliverResult(
                        context -> consumer.session()
                                .gateway()
                                .core
                                .operations()
                                .call(context, LogServiceGrpc.getReadMethod(), request),
                        ReadResponse::getSerializedSize,
                        page -> {
                            page.getRecordsList().forEach(this::add);
                            next.complete(page.getNextOffset());
                        })
                .thenCompose(ok -> next)
                .thenCompose(
                        offset -> offset > from && offset < first + size && bytes < BYTES_MAX && !consumer.isClosed()
                                ? read(offset, first + size)
                                : CompletableFuture.allOf());
    }

    private void add(StoredRecord stored) {
        if (stored.getOffset() == first) {
            size = PulsarMessages.batchSize(stored.getRecord());
        }
        if (stored.getOffset() < first + size && !consumer.isClosed()) {
            int index = (int) (stored.getOffset() - first);
            records.addAll(Collections.nCopies(index - records.size(), Record.getDefaultInstance()));
            records.add(stored.getRecord());
            unacknowledged.set(index);
            int taken = RECORD_BYTES + stored.getSerializedSize();
            connection.socket().takeMemory(taken);
            bytes += taken;
        }
    }

    /** Returns whether the client has the record as a part of this batch. The first call for such a record sends them all. */
    boolean deliver(long offset, int redeliveries) {
        if (!has(offset)) {
            return false;
        }
        if (!isSent && !unacknowledged.isEmpty()) {
            BaseCommand command = consumer.messageCommand(first, redeliveries);
            for (long word : unacknowledged.toLongArray()) {
                command.getMessage().addAckSet(word);
            }
            isSent = consumer.takesBatches() && consumer.deliverBatch(command, records);
            wasEverSent |= isSent;
            if (!isSent) {
                close();
            }
        }
        return has(offset);
    }

    private boolean has(long offset) {
        return offset >= first && offset < first + records.size();
    }

    boolean isAcknowledged(long offset) {
        return has(offset) && !unacknowledged.get((int) (offset - first));
    }

    /** Whether the client means this batch with the id. Before it has got the batch, the id is that of the first message alone. */
    boolean isNamedBy(MessageIdData id) {
        return wasEverSent && !records.isEmpty() && id.getLedgerId() == consumer.topicId() && id.getEntryId() == first;
    }

    /** Without {@code ack_set}, the id can also be that of the first message alone, which the client has kept from before the seek. */
    boolean isAmbiguous(MessageIdData id) {
        return isNamedBy(id) && id.getAckSetsCount() == 0;
    }

    /** Returns the offsets that the acknowledgement certainly covers. Its {@code ack_set} has the indexes that it leaves out. */
    List<Long> acknowledge(MessageIdData id) {
        BitSet left = PulsarConsumer.ackSet(id);
        if (isAmbiguous(id)) {
            left.set(1, records.size());
        }
        unacknowledged.and(left);
        return offsets().stream()
                .filter(offset -> !left.get((int) (offset - first)))
                .toList();
    }

    List<Long> offsets() {
        return IntStream.range(0, records.size())
                .mapToObj(index -> first + index)
                .toList();
    }

    /** The client has given its messages back. */
    void sendAgain() {
        isSent = false;
    }

    void close() {
        records.clear();
        connection.socket().releaseMemory(bytes);
        bytes = 0;
    }
}
