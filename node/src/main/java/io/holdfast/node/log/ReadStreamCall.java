package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.connection.ClientConsumer;
import io.holdfast.node.request.AnyReplica;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RackRedirect;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.ReadMemory;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.Credit;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamRequest;
import io.holdfast.v1.ReadStreamResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One ReadStream call. It sends records while three conditions hold: there are records, the client has given credit, and the connection accepts data
 * without buffering more than one or two slices. When a missing condition becomes true, the call continues. A client that does not read
 * therefore uses little memory.
 *
 * <p>Steps run on {@link NodeContext#streamReads}, one at a time per stream.
 */
final class ReadStreamCall implements RequestStream<ReadStreamRequest> {
    private static final long OPEN_TIMEOUT_SECONDS = 5;
    private static final long SIGN_OF_LIFE_SECONDS = 5;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Then the client learns that the store does not answer, and may ask another node. */
    private static final long TIER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Slices sent in one step, before other streams get the thread. */
    private static final int SLICES_PER_STEP = 8;

    private static final int SLICE_BYTES = 1 << 20;
    /** While at most this much data waits for the socket, the next slice is read. */
    private static final int READY_BYTES = 512 << 10;

    private final ResponseStream<ReadStreamResponse> to;
    private final NodeContext node;
    private final Reads reads;
    private final RequestContext context;
    private final AtomicBoolean stepQueued = new AtomicBoolean();
    private final AtomicBoolean waiting = new AtomicBoolean();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile @Nullable Open open;
    private volatile boolean opening;
    private volatile Runnable stopWaiting = () -> {};
    private long recordCredit;
    private long byteCredit;
    private long sentNanos = System.nanoTime();
    private boolean hasReachedEnd;
    private boolean isSliceUnderWay;

    private static final class Open {
        final GroupId group;
        final PartitionReplica replica;
        final ReadRequest request;
        final RackRedirect rack;
        long offset;

        Open(GroupId group, PartitionReplica replica, ReadRequest request, RackRedirect rack, long offset) {
            this.rack = rack;
            this.group = group;
            this.replica = replica;
            this.request = request;
            this.offset = offset;
        }

        Isolation isolation() {
            return Isolation.of(request.getUncommitted());
        }

        long until() {
            return request.hasUntilOffset() ? request.getUntilOffset() : Long.MAX_VALUE;
        }
    }

    ReadStreamCall(ResponseStream<ReadStreamResponse> to, NodeContext node, Reads reads, RequestContext context) {
        this.to = to;
        this.node = node;
        this.reads = reads;
        this.context = context;
        node.metrics().readStreams.inc();
        to.bufferUpTo(READY_BYTES);
        to.onReady(this::wake);
        to.onCancel(this::close);
        scheduleSignOfLife();
    }

    @Override
    public void receive(ReadStreamRequest request) {
        try {
            switch (request.getRequestCase()) {
                case OPEN -> open(request.getOpen());
                case CREDIT -> credit(request.getCredit());
                default -> throw Refusal.invalid("send open or credit");
            }
        } catch (Refusal e) {
            fail(e);
        }
    }

    private void open(ReadRequest request) {
        if (open != null || opening) {
            throw Refusal.invalid("use another stream: this one is already open");
        }
        opening = true;
        reads.checkFilters(request);
        GroupId group = node.state().group(request.getPartition());
        RackRedirect rack = context.acceptsAnyReplica() ? RackRedirect.NONE : RackRedirect.of(request.getRack());
        rack.checkReplica(node.state(), group);
        PartitionReplica replica =
                context.acceptsAnyReplica() ? AnyReplica.local(node.state(), group) : reads.replica(group);
        ClientConsumer listed = context.client()
                .consumers()
                .add(
                        ConsumerStatus.newBuilder()
                                .setKind(ConsumerKind.CONSUMER_KIND_READER)
                                .setTopic(request.getPartition().getTopic())
                                .setName("partition " + group.partition())
                                .build(),
                        null);
        ended.thenRun(listed::cancel);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(OPEN_TIMEOUT_SECONDS);
        reads.fresh(replica, request.getConsistency(), deadline)
                .thenCompose(ok -> reads.startOffset(
                        replica, request.getStart(), Isolation.of(request.getUncommitted()), deadline))
                .whenComplete((offset, failure) -> {
                    if (failure == null) {
                        open = new Open(group, replica, request, rack, offset);
                        wake();
                    } else {
                        fail(failure);
                    }
                });
    }

    private void credit(Credit credit) {
        synchronized (this) {
            recordCredit += Integer.toUnsignedLong(credit.getRecords());
            byteCredit += Math.max(0, credit.getBytes());
        }
        wake();
    }

    private void wake() {
        if (!closed && stepQueued.compareAndSet(false, true)) {
            node.streamReads().execute(() -> {
                stepQueued.set(false);
                step();
            });
        }
    }

    private synchronized void step() {
        Open read = open;
        if (read == null || closed || isSliceUnderWay) {
            return;
        }
        try {
            for (int i = 0; i < SLICES_PER_STEP; i++) {
                if (read.offset >= read.until()) {
                    close();
                    to.end();
                    return;
                }
                if (recordCredit <= 0 || byteCredit <= 0 || !to.isReady()) {
                    return; // new credit or a ready connection will continue the call
                }
                reads.checkInUse(read.group, read.replica);
                if (read.isolation().end(read.replica) <= read.offset) {
                    if (read.replica.highWatermark() < read.offset) {
                        // The offset is out of range; this call reports it.
                        reads.slice(
                                read.group,
                                read.replica,
                                read.request,
                                read.offset,
                                ReadMemory.FRESH,
                                MemoryGrant.UNLIMITED);
                    }
                    waitForMore(read);
                    return;
                }
                long tierDeadline = System.nanoTime() + TIER_WAIT_NANOS;
                CompletableFuture<Void> sent = TierWaits.repeat(
                        tierDeadline,
                        node.streamReads(),
                        () -> context.allowance()
                                .read(
                                        Math.min(byteCredit, reads.bytesMax(read.request)),
                                        ReadAllowance.WAIT_NANOS_UNLIMITED,
                                        context.cancelled(),
                                        grant -> {
                                            sendSlice(read, grant);
                                            return CompletableFuture.completedFuture(null);
                                        }));
                if (!sent.isDone()) {
                    isSliceUnderWay = true;
                    sent.whenComplete((ok, failure) -> continueAfterWait(failure));
                    return;
                }
                sent.join();
                if (read.request.getSubjectsCount() > 0) {
                    break; // a search is the work of many slices
                }
            }
            wake();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private synchronized void continueAfterWait(@Nullable Throwable failure) {
        isSliceUnderWay = false;
        if (failure == null) {
            wake();
        } else {
            fail(failure);
        }
    }

    private void waitForMore(Open read) {
        if (waiting.compareAndSet(false, true)) {
            stopWaiting = read.isolation().whenReadable(read.replica, read.offset, () -> {
                waiting.set(false);
                wake();
            });
        }
    }

    private synchronized void sendSlice(Open read, MemoryGrant grant) {
        if (closed) {
            return;
        }
        reads.checkInUse(read.group, read.replica);
        long asked = read.request.getBytesMax() <= 0 ? SLICE_BYTES : read.request.getBytesMax();
        ReadRequest bounded = read.request.toBuilder()
                .setBytesMax(Math.min(byteCredit, asked))
                .setRecordsMax((int) Math.min(recordCredit, Integer.MAX_VALUE))
                .build();
        try (SliceMemory.Lease memory = reads.sliceMemory().lease()) {
            ReadResponse response = reads.slice(read.group, read.replica, bounded, read.offset, memory, grant);
            long from = read.offset;
            read.offset = response.getNextOffset();
            if (read.request.getSubjectsCount() == 0 || response.getRecordsCount() > 0) {
                recordCredit -= records(response, from);
                byteCredit -= Math.max(1, response.getSerializedSize());
            } else if (!isProgressDue(read, response)) {
                return;
            }
            sentNanos = System.nanoTime();
            hasReachedEnd |= read.offset >= response.getHighWatermark();
            // The response is encoded when this call returns.
            grant.send(() -> to.send(
                    ReadStreamResponse.newBuilder().setResponse(response).build()));
        }
    }

    /** Whether to tell the client that the stream has passed records that do not match. That costs no credit. */
    private boolean isProgressDue(Open read, ReadResponse response) {
        return read.offset >= read.until()
                || (!hasReachedEnd && read.offset >= response.getHighWatermark())
                || System.nanoTime() - sentNanos >= PROGRESS_NANOS;
    }

    /** Number of records in a response, without records in the batches that were not requested and without missing offsets. */
    private static long records(ReadResponse response, long from) {
        if (response.getBatches().isEmpty()) {
            return response.getRecordsCount();
        }
        long records = 0;
        ByteBuffer batches = response.getBatches().asReadOnlyByteBuffer();
        while (batches.hasRemaining()) {
            records += new RecordBatch(batches).recordCount();
            batches.position(batches.position() + RecordBatch.sizeAt(batches));
        }
        return Math.min(records, response.getNextOffset() - from);
    }

    private void scheduleSignOfLife() {
        node.timer()
                .schedule(
                        () -> {
                            if (!closed) {
                                node.executor().execute(this::signOfLife);
                                scheduleSignOfLife();
                            }
                        },
                        SIGN_OF_LIFE_SECONDS,
                        TimeUnit.SECONDS);
    }

    /**
     * Sends an empty response if the stream waits for records, memory or the tier, so that the client can distinguish this from a lost connection.
     */
    private synchronized void signOfLife() {
        Open read = open;
        if (read == null || closed) {
            return;
        }
        try {
            read.rack.checkReplica(node.state(), read.group);
            if (!(waiting.get() || isSliceUnderWay)) {
                return;
            }
            reads.checkInUse(read.group, read.replica);
            if (read.rack.isStranded(node.state(), read.group)) {
                throw RackRedirect.leftBehind();
            }
        } catch (Refusal e) {
            fail(e);
            return;
        }
        if (to.isReady()) {
            to.send(ReadStreamResponse.newBuilder()
                    .setResponse(ReadResponse.newBuilder()
                            .setNextOffset(read.offset)
                            .setHighWatermark(read.isolation().end(read.replica))
                            .setLogStartOffset(read.replica.log().firstOffset()))
                    .build());
        }
    }

    private synchronized void fail(Throwable failure) {
        if (!closed) {
            close();
            to.fail(Errors.ofRead(failure));
        }
    }

    /** The client gives no more credit, but can still use the credit it has given. */
    @Override
    public void halfClose() {
        wake();
    }

    private synchronized void close() {
        if (!closed) {
            closed = true;
            stopWaiting.run();
            node.metrics().readStreams.dec();
            ended.complete(null);
        }
    }
}
