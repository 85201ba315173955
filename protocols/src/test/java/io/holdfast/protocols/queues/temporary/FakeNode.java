package io.holdfast.protocols.queues.temporary;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.config.TemporaryLimits;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TemporaryPlace;
import io.holdfast.v1.TypedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The temporary queues of node 1, with its metadata and its exchanges in memory. */
final class FakeNode implements QueueRows, DeadLetterRoute {
    static final TemporaryLimits ROOMY = new TemporaryLimits(64 << 20, 128 << 20);

    final FakeClock clock = new FakeClock();
    final QueueContext context;
    final LocalTemporaryQueues queues;
    /** Each as its body, a space, and its cause. */
    final List<String> deadLetters = new ArrayList<>();

    String declarer = "";
    boolean isFailing;
    /** What becomes of dead letters. */
    CompletableFuture<Result> stored = CompletableFuture.completedFuture(Result.STORED);

    long index;
    CompletableFuture<Void> reached = new CompletableFuture<>();

    private final MetricRegistry registry = new MetricRegistry();
    private final Map<String, DeclaredQueue> rows = new HashMap<>();
    private long lastId;

    FakeNode(TemporaryLimits limits) {
        TemporaryMetrics metrics = new TemporaryMetrics(registry);
        context = new QueueContext(
                clock, new QueueMemory(limits, MemoryShare.of(limits.nodeBytesMax()), clock, metrics), this, metrics);
        queues = new LocalTemporaryQueues(this, context);
    }

    static BrokerMessage message(String body) {
        return new BrokerMessage("", "key", MessageProperties.NONE, Map.of(), ByteString.copyFromUtf8(body));
    }

    static QueueDeclaration.Builder declaration(String name, Map<String, ?> arguments) {
        QueueDeclaration.Builder declaration =
                QueueDeclaration.newBuilder().setNamespace("/").setName(name);
        arguments.forEach((key, value) -> declaration.putArguments(key, typed(value)));
        return declaration;
    }

    private static TypedValue typed(Object value) {
        if (value instanceof Number number) {
            return TypedValues.of(number.longValue());
        }
        return value instanceof Boolean flag ? TypedValues.of(flag) : TypedValues.of(value.toString());
    }

    DeclaredQueue row(QueueDeclaration.Builder declaration) {
        return DeclaredQueue.newBuilder()
                .setDeclaration(declaration)
                .setQueueId(++lastId)
                .setTemporary(TemporaryPlace.newBuilder().setNodeId(1))
                .build();
    }

    DeclaredQueue declare(QueueDeclaration.Builder declaration) {
        DeclaredQueue row = row(declaration);
        add(row);
        return row;
    }

    MemoryQueue add(DeclaredQueue row) {
        rows.put(row.getDeclaration().getName(), row);
        return open(row);
    }

    MemoryQueue open(DeclaredQueue row) {
        return Objects.requireNonNull(queues.open("/", row.getDeclaration().getName(), row.getQueueId()));
    }

    MemoryQueue queue(String name, Map<String, ?> arguments) {
        return open(declare(declaration(name, arguments)));
    }

    long metric(String name) {
        String full = "holdfast.temporary." + name;
        return registry.getGauges().containsKey(full)
                ? (Long) registry.gauge(full).getValue()
                : registry.counter(full).getCount();
    }

    @Override
    public @Nullable DeclaredQueue find(String namespace, String name) {
        return rows.get(name);
    }

    @Override
    public String takeDeclarer(DeclaredQueue queue) {
        return declarer;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public CompletableFuture<Void> reach(long wanted) {
        return reached;
    }

    @Override
    public CompletableFuture<Void> delete(DeclaredQueue queue) {
        if (!isFailing) {
            rows.remove(queue.getDeclaration().getName(), queue);
            queues.removed(queue.getQueueId());
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Result> send(
            String namespace,
            String queue,
            String exchange,
            @Nullable String key,
            BrokerMessage message,
            Cause cause,
            Attempts attempts) {
        if (isFailing) {
            return CompletableFuture.failedFuture(Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "no leader"));
        }
        deadLetters.add(message.body().toStringUtf8() + " " + cause);
        return stored;
    }
}
