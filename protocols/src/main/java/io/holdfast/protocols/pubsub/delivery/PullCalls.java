package io.holdfast.protocols.pubsub.delivery;

import com.google.protobuf.Empty;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.ModifyAckDeadlineRequest;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.PullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The calls by which Pub/Sub subscribers get and acknowledge messages. Any thread. */
public final class PullCalls {
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final GatewayContext gateway;
    private final ResourceLookup resources;

    public PullCalls(GatewayContext gateway, ResourceLookup resources) {
        this.gateway = gateway;
        this.resources = resources;
    }

    public void addTo(ApiService.Builder subscriber) {
        subscriber
                .unary(SubscriberGrpc.getPullMethod(), this::pull)
                .unary(SubscriberGrpc.getAcknowledgeMethod(), this::acknowledge)
                .unary(SubscriberGrpc.getModifyAckDeadlineMethod(), this::modifyDeadline)
                .streaming(
                        SubscriberGrpc.getStreamingPullMethod(),
                        (context, to) -> new StreamingPull(gateway, resources, context, to));
    }

    private CompletableFuture<PullResponse> pull(RequestContext context, PullRequest request) {
        if (request.getMaxMessages() <= 0) {
            throw Refusal.invalid("set max_messages to 1 or more");
        }
        return resources
                .subscription(context, request.getSubscription())
                .thenApply(SubscriptionPolls::pullable)
                .thenCompose(subscription -> {
                    PollRequest poll = SubscriptionPolls.request(subscription, context.from())
                            .setRecordsMax(Math.min(request.getMaxMessages(), SubscriptionPolls.MESSAGES_MAX))
                            .setWait(Durations.fromNanos(waitNanos(context, request)))
                            .build();
                    return gateway.operations()
                            .call(context, QueueServiceGrpc.getPollMethod(), poll)
                            .thenApply(response -> PullResponse.newBuilder()
                                    .addAllReceivedMessages(SubscriptionPolls.messages(subscription, response))
                                    .build());
                });
    }

    /** Leaves a quarter of the caller's time for the response. */
    @SuppressWarnings("deprecation") // clients still send return_immediately
    private static long waitNanos(RequestContext context, PullRequest request) {
        long left = Math.max(0, context.callerDeadlineNanos() - System.nanoTime());
        return request.getReturnImmediately() ? 0 : Math.min(WAIT_NANOS_MAX, left / 4 * 3);
    }

    private CompletableFuture<Empty> acknowledge(RequestContext context, AcknowledgeRequest request) {
        Acknowledgements acks = new Acknowledgements();
        request.getAckIdsList().forEach(acks::acknowledge);
        return settle(context, request.getSubscription(), acks, true);
    }

    private CompletableFuture<Empty> modifyDeadline(RequestContext context, ModifyAckDeadlineRequest request) {
        Acknowledgements acks = new Acknowledgements();
        request.getAckIdsList().forEach(id -> acks.modifyDeadline(id, request.getAckDeadlineSeconds()));
        return settle(context, request.getSubscription(), acks, false);
    }

    private CompletableFuture<Empty> settle(
            RequestContext context, String name, Acknowledgements acks, boolean mayRepeatAll) {
        if (acks.isEmpty()) {
            throw Refusal.invalid("send at least one ack id");
        }
        return resources
                .subscription(context, name)
                .thenApply(ResourceLookup::attached)
                .thenCompose(subscription -> acks.settle(gateway.operations(), context, subscription)
                        .thenAccept(
                                subscription.entry().getExactlyOnce()
                                        ? results -> results.checkExactlyOnce(context, mayRepeatAll)
                                        : AckResults::checkAtLeastOnce))
                .thenApply(ok -> Empty.getDefaultInstance());
    }
}
