package io.holdfast.client;

import com.google.protobuf.util.Durations;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.v1.Credit;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition. Opens a stream, replaces it when it breaks, and gives credit for records that were taken. gRPC calls back on its
 * threads, one at a time per stream. The generation of a stream identifies late callbacks, which are ignored.
 */
final class PartitionStream {
    private static final int RECORD_CREDIT = Integer.MAX_VALUE;
    private static final long BACKOFF_MS_MIN = 10;
    private static final long BACKOFF_MS_MAX = 500;
    /** A stream is replaced after this time without a message. Nodes send one at least every 5 s. */
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    /** After a node has named a replica in the client's rack, the stream can use others for so long. */
    private static final long REDIRECT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ReaderSettings settings;
    private final TopicPartition partition;
    private final Connections connections;
    private final RoutingCache routes;
    private final ScheduledExecutorService timer;
    private final Sink sink;
    private final long untilOffset;
    private final ReadAhead ahead;
    /** Addresses of the replicas that are damaged at the next record. */
    private final Set<String> damaged = new HashSet<>();

    private final LastingDamage lasting = new LastingDamage();

    private Position next;
    private long position = -1;
    private int attempts;
    private long heardNanos = System.nanoTime();
    /** For the next attempt. */
    private @Nullable String rackAddress;

    private long redirectFromNanos = System.nanoTime();
    private boolean ended;
    private Context.@Nullable CancellableContext context;
    private @Nullable StreamObserver<ReadStreamRequest> out;
    private int generation;

    PartitionStream(
            ReaderSettings settings,
            TopicPartition partition,
            long untilOffset,
            Connections connections,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Sink sink) {
        this.settings = settings;
        this.partition = partition;
        this.untilOffset = untilOffset;
        this.connections = connections;
        this.routes = routes;
        this.timer = timer;
        this.sink = sink;
        this.ahead = new ReadAhead(this, settings.bytesAheadMax());
        this.next = settings.from();
    }

    synchronized void connect() {
        if (ended) {
            return;
        }
        if (routes.isDeleted(partition.topic(), partition.topicId())) {
            end(generation, deleted());
            return;
        }
        String address = rackAddress != null ? rackAddress : choose();
        rackAddress = null;
        if (address == null) {
            attempts++;
            timer.schedule(this::connect, backoffMs(), TimeUnit.MILLISECONDS);
            return;
        }
        connections.retryNow(address);
        int mine = ++generation;
        heardNanos = System.nanoTime();
        Context.CancellableContext opened = Context.ROOT.withCancellation();
        context = opened;
        ResponseMemory memory = connections.responseMemory();
        StreamObserver<ResponseMemory.Received> in = new StreamObserver<>() {
            @Override
            public void onNext(ResponseMemory.Received received) {
                take(mine, received.response().getResponse());
                memory.giveBack(received);
            }

            @Override
            public void onError(Throwable t) {
                failed(mine, address, GrpcErrors.of(t));
            }

            @Override
            public void onCompleted() {
                end(mine, null);
            }
        };
        opened.run(() -> out = ClientCalls.asyncBidiStreamingCall(
                connections.to(address).newCall(memory.method(), CallOptions.DEFAULT), in));
        ReadRequest.Builder open = ReadRequest.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setStart(CommonMessages.toProto(next))
                .setConsistency(CommonMessages.toProto(settings.mode()))
                .addAllSubjects(settings.subjects())
                .setFormat(
                        settings.subjects().isEmpty()
                                ? ReadFormat.READ_FORMAT_BATCHES
                                : ReadFormat.READ_FORMAT_RECORDS);
        if (untilOffset != Long.MAX_VALUE) {
            open.setUntilOffset(untilOffset);
        }
        if (!connections.rack().isEmpty() && settings.node() == null && damaged.isEmpty()) {
            open.getRackBuilder()
                    .setRack(connections.rack())
                    .setRedirectAfter(Durations.fromNanos(Math.max(0, redirectFromNanos - System.nanoTime())));
        }
        StreamObserver<ReadStreamRequest> to = out;
        if (to != null) {
            to.onNext(ReadStreamRequest.newBuilder().setOpen(open).build());
            // Records of earlier streams that wait also count. Their credit follows when they are used up.
            to.onNext(credit(ahead.room(), RECORD_CREDIT));
        }
    }

    private HoldfastException deleted() {
        return HoldfastException.notApplied(
                ErrorReason.TOPIC_DELETED, "the topic was deleted: '" + partition.topic() + "'");
    }

    int partition() {
        return partition.partition();
    }

    /** Offset of the next record; -1 before the first response. */
    synchronized long position() {
        return position;
    }

    private @Nullable String choose() {
        if (settings.node() != null) {
            return settings.node();
        }
        if (settings.mode() == ReadMode.leader() && damaged.isEmpty()) {
            return routes.target(partition.topic(), partition(), attempts);
        }
        List<String> replicas = intactReplicas();
        return replicas.isEmpty() ? null : replicas.get(Math.floorMod(partition() + 1 + attempts, replicas.size()));
    }

    /** Without those that are damaged at the next record, unless no other is left. */
    private List<String> intactReplicas() {
        List<String> all = routes.replicas(partition.topic(), partition());
        return damaged.containsAll(all)
                ? all
                : all.stream().filter(replica -> !damaged.contains(replica)).toList();
    }

    private static ReadStreamRequest credit(long bytes, int records) {
        return ReadStreamRequest.newBuilder()
                .setCredit(Credit.newBuilder().setBytes(bytes).setRecords(records))
                .build();
    }

    /** Returns the credit of a chunk that was used up. */
    synchronized void used(Chunk chunk) {
        Chunk.Cost cost = chunk.cost();
        ahead.used(cost);
        StreamObserver<ReadStreamRequest> to = out;
        if (!ended && to != null && cost.bytes() > 0) {
            to.onNext(credit(cost.bytes(), (int) Math.min(cost.offsets(), RECORD_CREDIT)));
        }
    }

    /** Gets the records. Called on gRPC's threads, so it must not block. */
    interface Sink {
        void offer(Chunk chunk);

        /** No more records will arrive. The failure is null if the end was reached. */
        void ended(PartitionStream from, @Nullable HoldfastException failure);

        /** Whether a thread waits for records now. */
        boolean isWaiting();
    }

    private synchronized void take(int from, ReadResponse response) {
        if (from != generation || ended) {
            return;
        }
        heardNanos = System.nanoTime();
        attempts = 0;
        if (settings.subjects().isEmpty()) {
            takeBatches(response);
        } else {
            takeMatches(response);
        }
    }

    private void takeMatches(ReadResponse response) {
        List<ReceivedRecord> records = response.getRecordsList().stream()
                .map(stored -> RecordMessages.fromProto(partition.topic(), partition.topicId(), stored))
                .toList();
        if (response.getNextOffset() > position) {
            damaged.clear();
        }
        position = response.getNextOffset();
        next = Position.offset(position);
        sink.offer(ahead.addRecords(records, records.isEmpty() ? 0 : response.getSerializedSize(), position));
    }

    private void takeBatches(ReadResponse response) {
        // The first batch of a stream may start before the requested offset.
        long asked = next instanceof Position.Offset start ? start.offset() : 0;
        long first = position >= 0 ? position : Math.max(asked, response.getLogStartOffset());
        List<FetchedBatch> batches;
        try {
            batches = FetchedBatch.of(response, partition, first, untilOffset);
        } catch (InvalidBatchException e) {
            end(
                    generation,
                    HoldfastException.notApplied(ErrorReason.INVALID_BATCH, "a batch is damaged: " + e.getMessage()));
            return;
        }
        if (!batches.isEmpty()) {
            damaged.clear();
        }
        position = response.getNextOffset();
        next = Position.offset(position);
        ahead.add(batches, response.getSerializedSize(), position - first, position)
                .forEach(sink::offer);
    }

    private synchronized void failed(int from, String address, HoldfastException failure) {
        if (from != generation || ended) {
            return;
        }
        rackAddress = failure.details().get("rack_address");
        if (rackAddress != null) {
            redirectFromNanos = System.nanoTime() + REDIRECT_NANOS;
            again();
            return;
        }
        boolean behind = failure.reason() == ErrorReason.OFFSET_OUT_OF_RANGE
                && position >= 0
                && position
                        > Long.parseLong(
                                failure.details().getOrDefault("high_watermark", Long.toString(Long.MAX_VALUE)));
        if (!failure.isRetryable() && !behind && !routes.knowBetter(partition.topic(), partition(), failure)) {
            end(from, failure);
            return;
        }
        if (failure.reason() == ErrorReason.DATA_DAMAGED && isDamagedForGood(address, failure)) {
            end(from, failure);
            return;
        }
        HoldfastException unreachable = unreachable(address);
        if (unreachable != null) {
            end(from, unreachable);
            return;
        }
        routes.doubt(partition.topic(), partition(), address);
        routes.hint(partition.topic(), partition(), failure);
        again();
    }

    /**
     * Records that a replica is damaged at the next record. Returns whether no replica is left to ask. A reader of one node waits
     * for a repair instead.
     */
    private boolean isDamagedForGood(String address, HoldfastException failure) {
        if (settings.node() != null) {
            lasting.failed(failure, System.nanoTime());
            return lasting.failure(System.nanoTime()) != null;
        }
        damaged.add(address);
        List<String> replicas = routes.replicas(partition.topic(), partition());
        return !replicas.isEmpty() && damaged.containsAll(replicas);
    }

    private @Nullable HoldfastException unreachable(String address) {
        if (settings.node() == null) {
            return routes.unreachableReplicas(partition.topic(), partition());
        }
        return connections.inVainNanos(address) < RoutingCache.CONTACT_NANOS_MAX
                ? null
                : HoldfastException.notApplied(
                        ErrorReason.UNAVAILABLE,
                        "check that a node runs at " + address + ": it cannot be reached from here");
    }

    private void again() {
        out = null;
        attempts++;
        generation++;
        timer.schedule(this::connect, backoffMs(), TimeUnit.MILLISECONDS);
    }

    private long backoffMs() {
        return Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN << Math.min(attempts, 6));
    }

    /** Called regularly. Replaces a stream that no longer sends messages. */
    synchronized void checkAlive() {
        if (!ended && out != null && System.nanoTime() - heardNanos > SILENCE_NANOS_MAX && sink.isWaiting()) {
            Context.CancellableContext open = context;
            again();
            if (open != null) {
                open.cancel(Status.UNAVAILABLE.withDescription("silent").asException());
            }
        }
    }

    private synchronized void end(int from, @Nullable HoldfastException failure) {
        if (from == generation && !ended) {
            ended = true;
            sink.ended(this, failure);
        }
    }

    synchronized void close() {
        ended = true;
        Context.CancellableContext open = context;
        if (open != null) {
            open.cancel(null);
        }
    }
}
