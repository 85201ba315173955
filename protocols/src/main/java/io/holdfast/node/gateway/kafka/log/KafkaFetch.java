package io.holdfast.node.gateway.kafka.log;

import io.holdfast.node.gateway.kafka.wire.ClientSoftware;
import io.holdfast.node.gateway.kafka.wire.FetchedRecords;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.ServedTopic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.jspecify.annotations.Nullable;

/**
 * Reads records of partitions that this node serves. A fetch that finds nothing waits without a thread and without buffers until one of its
 * partitions has something. Any thread.
 */
public final class KafkaFetch {
    private static final short TOPICS_HAVE_IDS = 13;
    private static final byte READ_UNCOMMITTED = 0;

    private static final int WAIT_MS_MAX = 30_000;

    /** A client that asks for no wait would otherwise ask again at once, and never be among the waiters. */
    private static final int MEMORY_WAIT_MS_MIN = 100;

    /** For the index of an object, and for its records. */
    private static final int PRECEDENCE_WAITS_MAX = 2;

    private final KafkaContext gateway;
    private final KafkaTopicIds ids;

    public KafkaFetch(KafkaContext gateway) {
        this.gateway = gateway;
        this.ids = new KafkaTopicIds(gateway.catalog());
    }

    static boolean isUncommitted(byte isolationLevel) {
        return isolationLevel == READ_UNCOMMITTED;
    }

    public CompletableFuture<FetchedRecords> fetch(
            RequestContext context, FetchRequestData request, short version, ClientSoftware client) {
        LogEnd end = LogEnd.of(client);
        if (!request.rackId().isEmpty() && !client.leavesDeadFollower()) {
            request.setRackId("");
        }
        boolean mayWait = request.maxWaitMs() > 0
                && request.minBytes() > 0
                && !request.topics().isEmpty();
        long until = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(
                        Math.max(MEMORY_WAIT_MS_MIN, Math.min(request.maxWaitMs(), WAIT_MS_MAX)));
        Supplier<CompletableFuture<FetchRound>> round = () -> read(context, request, version, end, until);
        return afterPrecedence(round, PRECEDENCE_WAITS_MAX).thenCompose(first -> {
            if (first.hasSomething() || !mayWait) {
                return CompletableFuture.completedFuture(first.response());
            }
            first.discard();
            return untilReadable(first, request.maxWaitMs())
                    .thenCompose(ok -> round.get())
                    .thenApply(FetchRound::response);
        });
    }

    private CompletableFuture<FetchRound> afterPrecedence(Supplier<CompletableFuture<FetchRound>> read, int waitsLeft) {
        return read.get().thenCompose(round -> {
            CompletableFuture<Void> downloads = waitsLeft == 0 ? null : round.downloadsWithPrecedence();
            if (downloads == null) {
                return CompletableFuture.completedFuture(round);
            }
            round.discard();
            return downloads.thenComposeAsync(ok -> afterPrecedence(read, waitsLeft - 1), gateway.executor());
        });
    }

    private CompletableFuture<FetchRound> read(
            RequestContext context, FetchRequestData request, short version, LogEnd end, long untilNanos) {
        return gateway.partitions()
                .withMemory(context, FetchRound.bytesMax(request), untilNanos - System.nanoTime(), memory -> {
                    FetchRound round = new FetchRound(request, end, memory);
                    return round.read(asked -> topic(context, asked, version, request.rackId()))
                            .thenApply(ok -> round);
                });
    }

    private @Nullable ServedTopic topic(RequestContext context, FetchTopic asked, short version, String rack) {
        return version >= TOPICS_HAVE_IDS
                ? gateway.partitions().toRead(context, ids.topicId(asked.topicId()), rack)
                : gateway.partitions().toRead(context, asked.topic(), rack);
    }

    private CompletableFuture<Void> untilReadable(FetchRound round, int waitMs) {
        CompletableFuture<Void> readable = new CompletableFuture<>();
        AtomicBoolean isWoken = new AtomicBoolean();
        Runnable wake = () -> {
            if (isWoken.compareAndSet(false, true)) {
                gateway.executor().execute(() -> readable.complete(null));
            }
        };
        Runnable stopWaiting = round.whenReadable(wake);
        ScheduledFuture<?> timeout =
                gateway.timer().schedule(wake, Math.min(waitMs, WAIT_MS_MAX), TimeUnit.MILLISECONDS);
        return readable.whenComplete((ok, failure) -> {
            timeout.cancel(false);
            stopWaiting.run();
        });
    }
}
