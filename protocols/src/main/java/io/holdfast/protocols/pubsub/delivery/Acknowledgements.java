package io.holdfast.protocols.pubsub.delivery;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.Durations;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.pubsub.project.ProjectSubscription;
import io.holdfast.protocols.pubsub.resource.RangeChecks;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The acknowledgements and new deadlines of one Pub/Sub request, as settlements. An ack id is a lease token in base64. One thread at a time. */
final class Acknowledgements {
    private final List<String> ids = new ArrayList<>();
    private final SettleRequest.Builder request = SettleRequest.newBuilder();

    static String ackId(ByteString leaseToken) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(leaseToken.toByteArray());
    }

    void acknowledge(String id) {
        add(id, Settlement.newBuilder().setOutcome(Outcome.OUTCOME_ACCEPT));
    }

    /** @throws Refusal if the deadline is invalid */
    void modifyDeadline(String id, int seconds) {
        RangeChecks.within("the seconds of an ack deadline", seconds, 0, RangeChecks.DEADLINE_SECONDS_MAX);
        add(
                id,
                seconds == 0
                        ? Settlement.newBuilder()
                                .setOutcome(Outcome.OUTCOME_RETRY)
                                .setReason("the subscriber sent a nack")
                        : Settlement.newBuilder()
                                .setOutcome(Outcome.OUTCOME_EXTEND)
                                .setDelay(Durations.fromSeconds(seconds)));
    }

    private void add(String id, Settlement.Builder settlement) {
        ids.add(id);
        request.addSettlements(settlement.setLeaseToken(token(id)));
    }

    /** The core refuses the empty token as it does any malformed one, and settles the others. */
    private static ByteString token(String id) {
        try {
            return UnsafeByteOperations.unsafeWrap(Base64.getUrlDecoder().decode(id));
        } catch (IllegalArgumentException e) {
            return ByteString.EMPTY;
        }
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    CompletableFuture<AckResults> settle(
            GatewayOperations operations, RequestContext context, ProjectSubscription subscription) {
        if (isEmpty()) {
            return CompletableFuture.completedFuture(new AckResults(ids, List.of()));
        }
        request.setTopic(subscription.topic().name()).setGroup(subscription.group());
        if (!subscription.entry().getExactlyOnce()) {
            request.getSettlementsBuilderList().forEach(one -> one.setEvenIfExpired(true));
        }
        return operations
                .call(context, QueueServiceGrpc.getSettleMethod(), request.build())
                .thenApply(response -> new AckResults(ids, results(response, subscription)));
    }

    /** A nack also returns the later messages of its ordering key. Their own nacks then find no lease, but have not failed. */
    private List<SettleResult> results(SettleResponse response, ProjectSubscription subscription) {
        List<SettleResult> results = new ArrayList<>(response.getResultsList());
        for (int i = 0; i < results.size() && subscription.keepsKeysInOrder(); i++) {
            if (request.getSettlements(i).getOutcome() == Outcome.OUTCOME_RETRY
                    && results.get(i).getError().getReason() == ErrorReason.ERROR_REASON_LEASE_LOST) {
                results.set(i, SettleResult.getDefaultInstance());
            }
        }
        return results;
    }
}
