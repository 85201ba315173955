package io.holdfast.protocols.pubsub.resource;

import io.grpc.Status;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.project.ProjectTopic;
import io.holdfast.protocols.pubsub.resource.ResourceName.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics and subscriptions that Pub/Sub requests name. A result is complete at once if this node knows the resource, so a lookup
 * for each request is cheap. The node refreshes its metadata before it reports NOT_FOUND. Every failure is one of the future. Any thread.
 */
public final class ResourceLookup {
    private final GatewayProjects projects;
    private final Catalog catalog;
    private final Executor executor;

    public ResourceLookup(GatewayContext gateway, GatewayProjects projects) {
        this.projects = projects;
        this.catalog = gateway.catalog();
        this.executor = gateway.executor();
    }

    public GatewayProjects projects() {
        return projects;
    }

    /** @param name as the client has sent it */
    public CompletableFuture<ProjectTopic> topic(RequestContext context, String name) {
        return find(Kind.TOPIC, name, parsed -> projects.topic(context, parsed.project(), parsed.id()));
    }

    /** @param name as the client has sent it */
    public CompletableFuture<ProjectSubscription> subscription(RequestContext context, String name) {
        return find(Kind.SUBSCRIPTION, name, parsed -> projects.subscription(context, parsed.project(), parsed.id()));
    }

    /** For a request that changes something: an old copy of the metadata could name a topic that was deleted since. */
    public CompletableFuture<ProjectTopic> currentTopic(RequestContext context, String name) {
        return current().thenCompose(ok -> topic(context, name));
    }

    /** See {@link #currentTopic}. */
    public CompletableFuture<ProjectSubscription> currentSubscription(RequestContext context, String name) {
        return current().thenCompose(ok -> subscription(context, name));
    }

    /** Completes when this node knows all earlier changes, on a thread that may block. */
    public CompletableFuture<Void> current() {
        return catalog.refreshed().thenRunAsync(() -> {}, executor);
    }

    /** @throws io.holdfast.consensus.Refusal FAILED_PRECONDITION if the subscription is detached */
    public static ProjectSubscription attached(ProjectSubscription subscription) {
        if (subscription.entry().getDetached()) {
            throw PubSubErrors.of(
                    Status.Code.FAILED_PRECONDITION,
                    "create a new subscription: " + ResourceName.of(subscription.entry())
                            + " is detached from its topic");
        }
        return subscription;
    }

    @FunctionalInterface
    private interface Lookup<T> {
        @Nullable
        T find(ResourceName name);
    }

    private <T> CompletableFuture<T> find(Kind kind, String text, Lookup<T> lookup) {
        try {
            ResourceName name = ResourceName.parse(kind, text);
            T known = lookup.find(name);
            if (known != null) {
                return CompletableFuture.completedFuture(known);
            }
            return current().thenApply(ok -> {
                T found = lookup.find(name);
                if (found == null) {
                    throw PubSubErrors.notFound(name);
                }
                return found;
            });
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
