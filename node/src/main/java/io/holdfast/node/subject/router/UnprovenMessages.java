package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Namespaces;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one session that the node has only delivered live, without a proof from {@link RecentMetadata} that they have no home
 * and no bound queue. Any thread.
 */
final class UnprovenMessages {
    private final Router router;
    private final RouterSession.Listener listener;

    /** Guarded by this object, like all that follows. */
    private @Nullable Oldest oldest;

    private CompletableFuture<Void> reported = CompletableFuture.completedFuture(null);

    /** The references are weak, because a session may never ask for a report. */
    private record Oldest(
            Subject subject, long version, WeakReference<SubjectHomes> homes, WeakReference<Namespaces> namespaces) {
        boolean hasRoutesOf(MetadataImage image) {
            return homes.refersTo(image.homes()) && namespaces.refersTo(image.namespaces());
        }
    }

    UnprovenMessages(Router router, RouterSession.Listener listener) {
        this.router = router;
        this.listener = listener;
    }

    /** @param routedBy the metadata in which the message has no durable destination */
    synchronized void add(Subject subject, MetadataImage routedBy) {
        if (oldest == null || routedBy.version() < oldest.version) {
            oldest = new Oldest(
                    subject,
                    routedBy.version(),
                    new WeakReference<>(routedBy.homes()),
                    new WeakReference<>(routedBy.namespaces()));
        }
    }

    /** Tells the listener of the messages so far, once for all, unless the node can now prove that its routes were current. Never fails. */
    CompletableFuture<Void> report() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> all;
        Oldest first;
        synchronized (this) {
            if (oldest == null) {
                return reported;
            }
            first = oldest;
            oldest = null;
            all = CompletableFuture.allOf(reported, done);
            reported = all;
        }
        router.recentMetadata
                .ensure()
                .thenAccept(isProven -> {
                    if (!isProven || !first.hasRoutesOf(router.node.state().image())) {
                        listener.notStored(first.subject, refusal());
                    }
                })
                .whenComplete((ok, failure) -> done.complete(null));
        return all;
    }

    private static Refusal refusal() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "repeat the messages since the last flush if they need a topic or a bound queue: this node could not prove"
                        + " that it knew all queues and topics, usually for lack of a majority");
    }
}
