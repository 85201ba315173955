package io.holdfast.protocols.mqtt.session.retention;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.protocols.mqtt.session.store.SessionStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Creates the fallback topic for the stored MQTT sessions of feature level 2, whose subscriptions did not create it. Other protocols keep
 * messages for sessions only if it exists. The leader of the metadata looks once after its start.
 */
public final class FallbackMigration implements AutoCloseable {
    private static final long ROUND_MS = 1_000;

    private final NodeContext node;
    private final SessionStore store;
    private final FallbackTopic fallback;
    private final RepeatedTask rounds;
    private volatile boolean hasLooked;

    public FallbackMigration(NodeContext node, SessionStore store, FallbackTopic fallback) {
        this.node = node;
        this.store = store;
        this.fallback = fallback;
        rounds = new RepeatedTask(this::look, this::isDue, ROUND_MS, node.executor(), node.timer());
    }

    private boolean isDue() {
        return !hasLooked && !node.state().isLoading() && node.metadata().isLeader();
    }

    private void look() {
        hasLooked = true;
        MetadataImage image = node.state().image();
        if (FallbackTopic.of(image) != null || image.topic(SystemTopics.SESSIONS) == null) {
            return;
        }
        AtomicBoolean isNeeded = new AtomicBoolean();
        store.forEachPage(page -> {
                    if (page.getRowsList().stream().anyMatch(FallbackMigration::waitsForMessages)) {
                        isNeeded.set(true);
                    }
                })
                .thenCompose(ok -> isNeeded.get() ? fallback.ensure() : CompletableFuture.completedFuture(null))
                .whenComplete((topic, failure) -> hasLooked = failure == null);
    }

    private static boolean waitsForMessages(SessionRow row) {
        return SessionParts.subscriptions(row).getSubscriptionsList().stream().anyMatch(one -> one.getQos() > 0);
    }

    @Override
    public void close() {
        rounds.close();
    }
}
