package io.holdfast.protocols.pubsub.delivery;

import com.google.common.primitives.Ints;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.StreamingPullResponse.SubscriptionProperties;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayStream;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.RangeChecks;
import io.holdfast.protocols.pubsub.resource.ResourceLookup;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.v1.Credit;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One StreamingPull call of Pub/Sub, as a Receive call with a window. It handles the client's requests one at a time. Any thread. The Receive
 * call holds its lock while it sends, so this class never calls it under its own.
 */
final class StreamingPull implements RequestStream<StreamingPullRequest> {
    private static final int CLIENT_ID_CHARACTERS_MAX = 64;

    private final GatewayContext gateway;
    private final ResourceLookup resources;
    private final RequestContext context;
    private final ResponseStream<StreamingPullResponse> to;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Member member;
    private CompletableFuture<Void> lastRequest = CompletableFuture.completedFuture(null);

    /** Guarded by this object. */
    private boolean isClosed;

    StreamingPull(
            GatewayContext gateway,
            ResourceLookup resources,
            RequestContext context,
            ResponseStream<StreamingPullResponse> to) {
        this.gateway = gateway;
        this.resources = resources;
        this.context = context;
        this.to = to;
        to.requestManually();
        to.onCancel(() -> close(() -> {}));
        to.onReady(() -> {
            Member open = member;
            if (open != null) {
                open.stream.resume();
            }
        });
        to.request(1);
    }

    @Override
    public void receive(StreamingPullRequest request) {
        lastRequest = lastRequest
                .thenCompose(ok -> {
                    Member open = member;
                    return open == null ? open(request) : open.proceed(request);
                })
                .whenComplete((ok, failure) -> {
                    if (failure == null) {
                        to.request(1);
                    } else {
                        fail(Errors.refusal(failure));
                    }
                });
    }

    private CompletableFuture<Void> open(StreamingPullRequest first) {
        Duration lease = lease(first);
        return resources
                .currentSubscription(context, first.getSubscription())
                .thenApply(SubscriptionPolls::pullable)
                .thenCompose(subscription -> {
                    Member open = new Member(subscription);
                    member = open;
                    ended.thenRun(open.stream::cancel);
                    open.stream.send(ReceiveRequest.newBuilder()
                            .setOpen(SubscriptionPolls.request(subscription, clientId(first))
                                    .setGroupId(subscription.groupId())
                                    .setLease(lease))
                            .build());
                    open.stream.send(ReceiveRequest.newBuilder()
                            .setWindow(Credit.newBuilder()
                                    .setRecords(Ints.saturatedCast(Math.max(0, first.getMaxOutstandingMessages())))
                                    .setBytes(Math.max(0, first.getMaxOutstandingBytes())))
                            .build());
                    return open.settle(first);
                });
    }

    private static Duration lease(StreamingPullRequest request) {
        return Durations.fromSeconds(
                RangeChecks.deadline("stream_ack_deadline_seconds", request.getStreamAckDeadlineSeconds()));
    }

    private static String clientId(StreamingPullRequest first) {
        String id = first.getClientId();
        return id.isEmpty() || id.length() > CLIENT_ID_CHARACTERS_MAX
                ? UUID.randomUUID().toString()
                : id;
    }

    @Override
    public void halfClose() {
        lastRequest.thenRun(() -> {
            Member open = member;
            if (open == null) {
                close(to::end);
            } else {
                open.stream.halfClose();
            }
        });
    }

    private void fail(Refusal refusal) {
        close(() -> to.fail(refusal));
    }

    private void close(Runnable end) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            end.run();
        }
        ended.complete(null);
    }

    /** Clients take the properties from each response, also from an empty one. */
    private synchronized void send(ProjectSubscription subscription, StreamingPullResponse.Builder response) {
        if (!isClosed) {
            to.send(response.setSubscriptionProperties(SubscriptionProperties.newBuilder()
                            .setExactlyOnceDeliveryEnabled(subscription.entry().getExactlyOnce())
                            .setMessageOrderingEnabled(subscription.keepsKeysInOrder()))
                    .build());
        }
    }

    /** The call after its first request. */
    private final class Member implements GatewayStream.Receiver<ReceiveResponse> {
        private final GatewayStream<ReceiveRequest, ReceiveResponse> stream;
        private volatile ProjectSubscription subscription;

        Member(ProjectSubscription subscription) {
            this.subscription = subscription;
            this.stream =
                    gateway.operations().open(context, QueueServiceGrpc.getReceiveMethod(), gateway.executor(), this);
        }

        CompletableFuture<Void> proceed(StreamingPullRequest request) {
            if (request.getMaxOutstandingMessages() != 0
                    || request.getMaxOutstandingBytes() != 0
                    || request.getProtocolVersion() != 0) {
                throw Refusal.invalid(
                        "set the flow control and the protocol_version only in the first request of a stream");
            }
            if (request.getSerializedSize() == 0
                    && to.isReady()) { // a ping: without an answer, the client connects again
                send(subscription, StreamingPullResponse.newBuilder());
            }
            if (request.getStreamAckDeadlineSeconds() == 0) {
                return settle(request);
            }
            stream.send(ReceiveRequest.newBuilder().setLease(lease(request)).build());
            return gateway.operations().admit(context.until(ended)).thenCompose(ok -> settle(request));
        }

        CompletableFuture<Void> settle(StreamingPullRequest request) {
            if (request.getModifyDeadlineAckIdsCount() != request.getModifyDeadlineSecondsCount()) {
                throw Refusal.invalid("send as many modify_deadline_seconds as modify_deadline_ack_ids");
            }
            Acknowledgements deadlines = new Acknowledgements();
            for (int i = 0; i < request.getModifyDeadlineAckIdsCount(); i++) {
                deadlines.modifyDeadline(request.getModifyDeadlineAckIds(i), request.getModifyDeadlineSeconds(i));
            }
            Acknowledgements acks = new Acknowledgements();
            request.getAckIdsList().forEach(acks::acknowledge);
            if (deadlines.isEmpty() && acks.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            RequestContext one = context.withDeadline(RequestContext.DEADLINE_DEFAULT);
            return deadlines
                    .settle(gateway.operations(), one, subscription)
                    .thenAcceptBothAsync(
                            acks.settle(gateway.operations(), one, subscription), this::confirm, gateway.executor());
        }

        private void confirm(AckResults deadlines, AckResults acks) {
            if (!subscription.entry().getExactlyOnce()) {
                deadlines.checkAtLeastOnce();
                acks.checkAtLeastOnce();
            } else if (to
                    .isReady()) { // Pub/Sub promises no confirmation, so none waits for a client that does not read
                send(
                        subscription,
                        StreamingPullResponse.newBuilder()
                                .setModifyAckDeadlineConfirmation(deadlines.ofDeadlines())
                                .setAcknowledgeConfirmation(acks.ofAcknowledgements()));
            }
        }

        /** An idle Receive call sends empty responses, so a change of the subscription is noticed without messages too. */
        @Override
        public void receive(ReceiveResponse response) {
            ProjectSubscription now = resources.projects().again(subscription);
            if (now == null) {
                fail(PubSubErrors.notFound(ResourceName.of(subscription.entry())));
                return;
            }
            subscription = now;
            if (response.getPoll().getDeliveriesCount() > 0) {
                send(
                        now,
                        StreamingPullResponse.newBuilder()
                                .addAllReceivedMessages(SubscriptionPolls.messages(now, response.getPoll())));
            }
            try {
                SubscriptionPolls.pullable(now);
            } catch (Refusal refusal) {
                fail(refusal);
            }
        }

        @Override
        public void ended(@Nullable Refusal failure) {
            close(failure == null ? to::end : () -> to.fail(failure));
        }

        @Override
        public boolean isReady() {
            return to.isReady();
        }
    }
}
