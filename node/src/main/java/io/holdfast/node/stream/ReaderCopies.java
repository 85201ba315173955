package io.holdfast.node.stream;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.CopyReadersRequest;
import io.holdfast.internal.v1.CopyReadersResponse;
import io.holdfast.internal.v1.OfferReaderRequest;
import io.holdfast.internal.v1.OfferReaderResponse;
import io.holdfast.internal.v1.ReaderNodeServiceGrpc;
import io.holdfast.internal.v1.ReaderState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RunningTime;
import io.holdfast.record.WallClock;
import io.holdfast.v1.QueueGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes readers, and sends their states to the other nodes, so that a client can continue at any of them. No change needs a majority or
 * a disk. A node that misses a copy gets the next one, and an arbiter gets it again. Any thread.
 */
public final class ReaderCopies implements AutoCloseable {
    private static final long TICK_MS = 250;
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(2);
    private static final int COPY_BYTES = 512 << 10;

    /** A revision is a time with the node in its low bits, so two nodes do not choose the same one. */
    private static final int NODE_BITS = 16;

    private final NodeContext node;
    private final ReaderTable table;
    private final RunningTime time = new RunningTime(System::nanoTime);
    private final AtomicLong revisionMs = new AtomicLong();
    private final Map<ReaderTable.Key, ReaderState> moved = new ConcurrentHashMap<>();
    private final SharedCall<Void> moveCopies = new SharedCall<>(this::copyMoved);
    private final RepeatedTask ticks;
    private volatile Consumer<QueueGroup> onExpired = reader -> {};

    public ReaderCopies(NodeContext node) {
        this.node = node;
        table = new ReaderTable(node.memory().share(MemoryUse.CONNECTIONS));
        ticks = new RepeatedTask(this::tick, () -> !table.isEmpty(), TICK_MS, node.executor(), node.timer());
    }

    public ApiService service() {
        return ApiService.of(ReaderNodeServiceGrpc.getServiceDescriptor())
                .unary(ReaderNodeServiceGrpc.getCopyReadersMethod(), (context, request) -> {
                    request.getReadersList().forEach(table::copied);
                    return CompletableFuture.completedFuture(CopyReadersResponse.getDefaultInstance());
                })
                .unary(ReaderNodeServiceGrpc.getOfferReaderMethod(), (context, request) -> answer(request))
                .build();
    }

    private CompletableFuture<OfferReaderResponse> answer(OfferReaderRequest offer) {
        OfferReaderResponse.Builder response = OfferReaderResponse.newBuilder();
        Optional.ofNullable(decide(offer.getReader())).ifPresent(response::setWinner);
        return CompletableFuture.completedFuture(response.build());
    }

    /** The listener of one node learns of each reader that ends unused. */
    public void onExpired(Consumer<QueueGroup> only) {
        onExpired = only;
    }

    public ReaderTable table() {
        return table;
    }

    /**
     * Replaces a reader, and makes this node its arbiter. Completes when the nodes that answer know it.
     *
     * @throws Refusal if its owner has no memory left
     */
    public CompletableFuture<?> revise(ReaderState reader) {
        ReaderState revised = revised(reader);
        table.offer(revised);
        return copy(List.of(revised));
    }

    public CompletableFuture<?> delete(ReaderState reader) {
        return revise(deleted(reader));
    }

    private ReaderState revised(ReaderState reader) {
        long known = Objects.requireNonNullElse(table.get(ReaderTable.Key.of(reader)), reader)
                .getRevision();
        long ms = revisionMs.updateAndGet(last -> Longs.max(last, known >> NODE_BITS, WallClock.millis()) + 1);
        int self = node.state().nodeId();
        return reader.toBuilder()
                .setRevision((ms << NODE_BITS) + self % (1 << NODE_BITS))
                .setArbiter(self)
                .build();
    }

    private static ReaderState deleted(ReaderState reader) {
        return reader.toBuilder()
                .setDeleted(true)
                .setGroup(QueueGroup.newBuilder().setName(reader.getGroup().getName()))
                .build();
    }

    /** Completes with whether the arbiter has accepted the state. Afterwards the table has the winner. This node replaces a silent arbiter. */
    public CompletableFuture<Boolean> offer(ReaderState reader) {
        if (reader.getArbiter() == node.state().nodeId()) {
            return CompletableFuture.completedFuture(decide(reader) == null);
        }
        OfferReaderRequest offer =
                OfferReaderRequest.newBuilder().setReader(reader).build();
        return node.forwarder()
                .ask(
                        reader.getArbiter(),
                        OFFER_TIMEOUT,
                        () -> answer(offer),
                        arbiter -> ReaderNodeServiceGrpc.newFutureStub(arbiter).offerReader(offer))
                .thenApply(answer -> {
                    if (answer.isEmpty()) {
                        boolean hasWon = table.offer(reader) == null;
                        if (hasWon) {
                            revise(reader);
                        }
                        return hasWon;
                    }
                    table.offer(answer.get().hasWinner() ? answer.get().getWinner() : reader);
                    return !answer.get().hasWinner();
                });
    }

    /** As the arbiter. The copies follow at once, so that a client seldom gets a record twice if this node fails. */
    private @Nullable ReaderState decide(ReaderState reader) {
        ReaderState winner = table.offer(reader);
        if (winner == null) {
            moved.put(ReaderTable.Key.of(reader), reader);
            moveCopies.ask();
        }
        return winner;
    }

    private CompletableFuture<Void> copyMoved() {
        return copy(List.copyOf(moved.keySet()).stream().map(moved::remove).toList());
    }

    /** Like {@link #offer}, but the next read at this node begins there at once. */
    public void rewind(ReaderState reader) {
        decide(reader);
        offer(reader);
    }

    private void tick() {
        ReaderTable.Due due = table.pass(time.lapMs());
        List<ReaderState> news = new ArrayList<>(due.used());
        news.addAll(table.takeMissed(arbiter -> !node.state().isDown(arbiter)));
        for (ReaderState reader : due.expired()) {
            // A node that is cut off does not know whether the reader is in use.
            if (reader.getArbiter() == node.state().nodeId() && !node.state().isCutOff()) {
                // With the lowest newer revision, this does not end a reader that another node has taken over.
                news.add(deleted(reader).toBuilder()
                        .setRevision(reader.getRevision() + 1)
                        .build());
                onExpired.accept(reader.getGroup());
            }
        }
        copy(news);
    }

    private CompletableFuture<Void> copy(List<ReaderState> readers) {
        List<CompletableFuture<?>> parts = new ArrayList<>();
        for (int from = 0, until = 0; from < readers.size(); from = until) {
            for (int bytes = 0; bytes < COPY_BYTES && until < readers.size(); until++) {
                bytes += readers.get(until).getSerializedSize();
            }
            parts.add(send(readers.subList(from, until)));
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> send(List<ReaderState> readers) {
        CopyReadersRequest request =
                CopyReadersRequest.newBuilder().addAllReaders(readers).build();
        return GrpcFutures.all(node.state().image().nodes().keySet().stream()
                .map(id -> sendTo(id, request))
                .toList());
    }

    private CompletableFuture<Void> sendTo(int nodeId, CopyReadersRequest request) {
        return node.forwarder()
                .ask(
                        nodeId,
                        COPY_TIMEOUT,
                        () -> CompletableFuture.completedFuture(CopyReadersResponse.getDefaultInstance()),
                        other -> ReaderNodeServiceGrpc.newFutureStub(other).copyReaders(request))
                .thenAccept(answer -> {
                    if (answer.isEmpty()) {
                        request.getReadersList().stream()
                                .filter(reader -> reader.getArbiter() == nodeId)
                                .forEach(reader -> table.missedByArbiter(ReaderTable.Key.of(reader)));
                    }
                });
    }

    @Override
    public void close() {
        ticks.close();
    }
}
