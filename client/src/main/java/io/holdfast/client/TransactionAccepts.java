package io.holdfast.client;

import com.google.common.collect.Lists;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.QueueMessages;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import java.util.List;
import java.util.Optional;

/** Sends the settlements of transactions. A partition recognizes a settlement that it has, so they are sent again until all succeed. */
record TransactionAccepts(UnaryCalls calls) {
    private static final int SETTLEMENTS_PER_REQUEST = 1000;

    /** @throws HoldfastException if a settlement is refused, or does not succeed within the request timeout */
    void stage(TransactionSends transaction, String topic, String group, List<LeaseToken> leases) {
        for (List<LeaseToken> some : Lists.partition(leases, SETTLEMENTS_PER_REQUEST)) {
            SettleRequest.Builder request =
                    SettleRequest.newBuilder().setTopic(topic).setGroup(group).setTransaction(transaction.use());
            some.forEach(lease -> request.addSettlements(
                    QueueMessages.toProto(new Settlement(lease, Settlement.Outcome.ACCEPT, null, ""))));
            send(request.build());
        }
    }

    private void send(SettleRequest request) {
        long deadline = System.nanoTime() + calls.timeout().toNanos();
        while (true) {
            List<HoldfastException> refusals = calls
                    .repeat(QueueServiceGrpc::newBlockingStub, service -> service.settle(request))
                    .getResultsList()
                    .stream()
                    .filter(io.holdfast.v1.SettleResult::hasError)
                    .map(result -> GrpcErrors.of(result.getError()))
                    .toList();
            if (refusals.isEmpty()) {
                return;
            }
            Optional<HoldfastException> lasting =
                    refusals.stream().filter(refusal -> !refusal.isRetryable()).findFirst();
            if (lasting.isPresent() || System.nanoTime() - deadline > 0) {
                throw lasting.orElse(refusals.get(0));
            }
            UnaryCalls.pause(true); // the transaction may have some of the records
        }
    }
}
