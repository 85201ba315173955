package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.subject.Subject;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Tells the {@link LiveOrder} of an MQTT session how far its client has got the other messages. Only on the thread of the session. */
final class LiveReleases {
    /** A position that passes the records of others wakes no session. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A topic that does not answer must not keep a client from connecting. */
    private static final long ENDS_WAIT_SECONDS = 3;

    /** After so many ticks of holding, live messages replace the retained ones that they wait for. */
    private static final int SCAN_TICKS_MAX = 5;

    final LiveOrder order;

    private final DeliveryContext resources;
    private final SessionConnection client;
    private final MessageSources sources;
    private final QosSender qosSender;
    private int holdingTicks;
    private boolean isTimerSet;

    LiveReleases(DeliveryContext resources, SessionConnection client, MessageSources sources, QosSender qosSender) {
        this.resources = resources;
        this.client = client;
        this.sources = sources;
        this.qosSender = qosSender;
        order = new LiveOrder(client.listener(), () -> client.thread().execute(this::release));
    }

    /**
     * Makes later live messages wait for all that these topics have now. The session has missed the live copies of those records, so it does not
     * know their subjects. Any thread; the future never fails.
     */
    CompletableFuture<Void> expectEnds(Set<Long> topicIds) {
        return CompletableFuture.allOf(topicIds.stream().map(this::expectEnd).toArray(CompletableFuture[]::new))
                .exceptionally(unreachable -> null)
                .completeOnTimeout(null, ENDS_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private CompletableFuture<Void> expectEnd(long topicId) {
        return resources
                .logs()
                .ends(topicId)
                .thenAccept(ends -> order.expectAny(IntStream.range(0, ends.size())
                        .mapToObj(partition -> new RecordLocation(topicId, partition, ends.get(partition) - 1))
                        .toList()));
    }

    /** The client gets a record of the log next. The retained messages of the same batch have come before it. */
    void releaseBefore(Subject subject, RecordLocation next) {
        order.scannedUntil(sources.retained.firstUnfinished());
        order.releaseBefore(subject, next);
    }

    void release() {
        if (!qosSender.hasSentAllTaken()) {
            return;
        }
        order.scannedUntil(sources.retained.firstUnfinished());
        if (order.isHolding()) {
            order.release(sources.log.passed());
        }
        if (!order.isHolding()) {
            holdingTicks = 0;
        } else if (!isTimerSet && holdingTicks < SCAN_TICKS_MAX) {
            isTimerSet = true;
            resources.logs().timer().schedule(() -> client.thread().execute(this::retry), RETRY_NANOS);
        }
    }

    private void retry() {
        isTimerSet = false;
        release();
    }

    void tick() {
        if (order.isEmpty() || !qosSender.hasSentAllTaken()) {
            return;
        }
        holdingTicks = order.isHolding() ? holdingTicks + 1 : 0;
        if (holdingTicks >= SCAN_TICKS_MAX) {
            order.stopWaitingForScans(sources.retained::skip);
        }
        if (holdingTicks > 1) {
            order.releaseEachSubject(sources.log.passed());
        } else {
            order.release(sources.log.passed());
        }
    }
}
