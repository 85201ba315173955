package io.holdfast.protocols.pulsar;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.HashCode;
import com.google.common.math.LongMath;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CreditedReads;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.Headers;
import io.holdfast.record.WallClock;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandRedeliverUnacknowledgedMessages;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.jspecify.annotations.Nullable;

/**
 * A subscription that is not durable, as of a reader or table view. It begins with the message that the client names, and the client drops
 * that one unless its start is inclusive.
 *
 * <p>A producer knows a message of a batch as (first offset, index). A reader that starts there gets the message under that id, after as
 * many empty ones, which the client drops. On the event loop.
 */
final class PulsarReader implements MessageSource {
    private static final long NO_BATCH = -1;
    private static final Start LATEST = Start.newBuilder().setLatest(true).build();
    private static final Start EARLIEST = Start.newBuilder().setEarliest(true).build();

    private final PulsarConsumer consumer;
    private final PulsarSession session;
    private final ReaderNames names;
    private final @Nullable MessageIdData startId;
    private final int batchIndex;
    private final boolean isEarliestByDefault;
    private final boolean isShared;
    private final long rollbackMs;

    /** The offset of the start, if that is in a batch. */
    private long batched = NO_BATCH;

    private @Nullable HashCode key;
    private @Nullable CreditedReads reads;

    /** Why the reader gets no further message. The protocol has no error for a delivery, so the client learns it when it asks for the last id. */
    private @Nullable Refusal obstacle;

    PulsarReader(PulsarConsumer consumer, CommandSubscribe request) {
        this.consumer = consumer;
        session = consumer.session();
        names = session.gateway().readers;
        MessageIdData id = request.hasStartMessageId() ? request.getStartMessageId() : null;
        startId = id == null
                ? null
                : new MessageIdData().setLedgerId(id.getLedgerId()).setEntryId(id.getEntryId());
        batchIndex = id == null ? -1 : id.getBatchIndex();
        isEarliestByDefault = request.getInitialPosition() == CommandSubscribe.InitialPosition.Earliest;
        isShared = request.getSubType() == CommandSubscribe.SubType.Shared
                || request.getSubType() == CommandSubscribe.SubType.Key_Shared;
        rollbackMs = TimeUnit.SECONDS.toMillis(request.getStartMessageRollbackDurationSec());
        if (request.hasKeySharedMeta() && request.getKeySharedMeta().getHashRangesCount() > 0) {
            throw PulsarError.unsupported("chosen hash ranges");
        }
        if (batchIndex >= SentBatch.PARTS_MAX) {
            throw PulsarError.notAllowed("start at a batch index below " + SentBatch.PARTS_MAX);
        }
    }

    @Override
    public CompletableFuture<?> start() {
        key = names.claim(session.context(), consumer.identifiedPartition(), consumer.subscription());
        Start start = chooseStart(names.seek(key));
        reads = new CreditedReads(
                session.connection(),
                session.gateway().core.operations(),
                consumer.identifiedPartition(),
                this::deliver,
                failure -> consumer.disconnect());
        return offset(start)
                .thenAcceptAsync(
                        offset -> {
                            if (!consumer.isClosed()) {
                                names.forgetSeek(requireNonNull(key));
                                requireNonNull(reads).start(offset);
                            }
                        },
                        session.connection().loop());
    }

    private Start chooseStart(@Nullable Start sought) {
        if (sought == null && rollbackMs > 0) {
            return Start.newBuilder()
                    .setTime(Headers.timestamp(Math.max(0, WallClock.millis() - rollbackMs)))
                    .build();
        }
        Start named = startId != null ? consumer.startAt(startId) : isEarliestByDefault ? EARLIEST : LATEST;
        Start start = sought == null ? named : sought;
        long distance = start.getOffset() - named.getOffset();
        if (!named.hasOffset() || !start.hasOffset() || distance < 0 || distance > batchIndex) {
            return start;
        }
        batched = LongMath.saturatedAdd(named.getOffset(), batchIndex);
        return Start.newBuilder().setOffset(batched).build();
    }

    /** At most the end of the log. Needs the permission to read. */
    private CompletableFuture<Long> offset(Start start) {
        GatewayOperations operations = session.gateway().core.operations();
        return operations
                .checked(
                        session.context(),
                        LogServiceGrpc.getReadMethod(),
                        ReadRequest.newBuilder()
                                .setPartition(consumer.identifiedPartition())
                                .build(),
                        context -> operations.offsets(
                                context,
                                List.of(consumer.identifiedPartition()),
                                (start.hasOffset() ? LATEST : start).toBuilder()))
                .thenApply(found -> start.hasOffset() ? Math.min(start.getOffset(), found.get(0)) : found.get(0));
    }

    private int deliver(StoredRecord stored) {
        long offset = stored.getOffset();
        if (offset == batched) {
            List<Record> batch = new ArrayList<>(Collections.nCopies(batchIndex, Record.getDefaultInstance()));
            batch.add(stored.getRecord());
            if (consumer.deliverBatch(consumer.messageCommand(batched - batchIndex, 0), batch)) {
                return batchIndex + 1;
            }
            batched = NO_BATCH;
        }
        try {
            // The client drops the message of an id without an index only if it is in no batch.
            boolean isNamed = startId != null && startId.getEntryId() == offset && batchIndex < 0;
            if (!(isNamed
                    ? consumer.deliverSingle(offset, 0, stored.getRecord())
                    : consumer.deliver(offset, 0, stored.getRecord()))) {
                throw session.gateway().oversized.refusal(consumer.topic().stored(), stored);
            }
        } catch (Refusal tooLarge) {
            obstacle = tooLarge;
            requireNonNull(reads).halt();
        }
        return 1;
    }

    @Override
    public void showAsDelivered(MessageIdData id) {
        if (batched != NO_BATCH && id.getEntryId() == batched) {
            id.setEntryId(batched - batchIndex).setBatchIndex(batchIndex);
        }
    }

    private List<Long> offsets(List<MessageIdData> ids) {
        return ids.stream()
                .filter(id -> id.getLedgerId() == consumer.topicId())
                .map(id -> batched != NO_BATCH && id.getEntryId() == batched - batchIndex ? batched : id.getEntryId())
                .toList();
    }

    @Override
    public void flow(int permits) {
        requireNonNull(reads).grant(permits);
    }

    @Override
    public void acknowledge(CommandAck ack) {
        offsets(ack.getMessageIdsList())
                .forEach(offset ->
                        requireNonNull(reads).acknowledge(offset, ack.getAckType() == CommandAck.AckType.Cumulative));
    }

    @Override
    public CompletableFuture<?> synced() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void redeliver(CommandRedeliverUnacknowledgedMessages command) {
        requireNonNull(reads).redeliver(isShared ? offsets(command.getMessageIdsList()) : List.of());
    }

    @Override
    public CompletableFuture<?> seek(Start to, boolean mayMeanBatch) {
        HashCode own = requireNonNull(key);
        requireNonNull(reads).halt(); // the client could queue a last delivery after it has emptied its queue
        return offset(to)
                .whenCompleteAsync(
                        (offset, failure) -> {
                            if (failure == null) {
                                names.rememberSeek(
                                        own,
                                        to.hasTime()
                                                ? to
                                                : Start.newBuilder()
                                                        .setOffset(offset)
                                                        .build());
                            } else {
                                consumer.disconnect();
                            }
                        },
                        session.connection().loop());
    }

    @Override
    public CompletableFuture<Long> firstUnacknowledged() {
        if (obstacle != null) {
            throw obstacle;
        }
        return CompletableFuture.completedFuture(requireNonNull(reads).firstUnacknowledged());
    }

    @Override
    public CompletableFuture<?> unsubscribe(boolean isForced) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> close() {
        if (key != null) {
            names.release(key);
        }
        if (reads != null) {
            reads.close();
        }
        return CompletableFuture.completedFuture(null);
    }
}
