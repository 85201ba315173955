package io.holdfast.client;

import com.google.protobuf.util.Durations;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.QueueMessages;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Leases and settles records with single calls. It is for scripts, and for leases that outlive a process. {@link QueueConsumer} is faster,
 * and extends the leases that it holds. Methods block. Thread-safe.
 *
 * <p>An accept first waits until the earlier sends of the client are stored. If one of them has failed unseen, the call throws, and
 * settles nothing.
 *
 * <p>Any node accepts these calls and forwards them to the leader of the partition. To save the forwarding, settlements go directly to the
 * leader. So do polls while there are many records: each asks the next leader for records of its partitions. After a poll that got fewer
 * records than requested, the next one asks for records of all partitions.
 */
public final class QueueLeases {
    /** Time that a poll may take in addition to its wait for records. */
    private static final long ANSWER_MS = 10_000;

    private final UnaryCalls calls;
    private final RoutingCache routes;
    private final String topic;
    private final String group;
    private final String member;
    /** Whether the last poll got as many records as it requested. */
    private volatile boolean plenty;
    /** Index of the partition whose leader is asked next. */
    private final AtomicInteger turn = new AtomicInteger();

    private final SendLedger ledger;
    /** When polls have returned the leases that the program still has. */
    private final Map<LeaseToken, SendLedger.Input> inputs = Collections.synchronizedMap(new WeakHashMap<>());
    /** Stands for the records that the program has received in another way. */
    private volatile SendLedger.Input others;

    /** A record and its lease. */
    public record Leased(ReceivedRecord record, LeaseToken lease, int deliveryCount, int failureCount) {}

    QueueLeases(UnaryCalls calls, RoutingCache routes, SendLedger ledger, String topic, String group, String member) {
        this.ledger = ledger;
        others = ledger.receive();
        this.calls = calls;
        this.routes = routes;
        this.topic = topic;
        this.group = group;
        this.member = member;
    }

    String topic() {
        return topic;
    }

    String group() {
        return group;
    }

    /**
     * Leases records. Waits if there are none. Creates the group with the cluster's defaults if it does not exist. If the connection
     * breaks, some records may be leased; they are delivered again when their leases expire.
     *
     * @param lease how long to lease the records; null for the lease of the group
     */
    public List<Leased> poll(int recordsMax, Duration wait, @Nullable Duration lease) {
        PollRequest.Builder request = PollRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setMember(member)
                .setRecordsMax(recordsMax)
                .setCreateWith(QueueConfig.getDefaultInstance());
        if (lease != null) {
            request.setLease(Durations.fromMillis(lease.toMillis()));
        }
        List<Delivery> deliveries = plenty ? pollOneLeader(request.build()) : List.of();
        if (deliveries.isEmpty()) {
            deliveries = calls.waiting()
                    .run(Timeouts.limited(wait), left -> pollAll(request, left.toMillis()))
                    .orElse(List.of());
        }
        plenty = !deliveries.isEmpty() && deliveries.size() >= recordsMax;
        List<Leased> all = deliveries.stream().map(this::leased).toList();
        SendLedger.Input input = ledger.receive();
        all.forEach(leased -> inputs.put(leased.lease(), input));
        return all;
    }

    private List<Delivery> pollAll(PollRequest.Builder request, long waitMs) {
        request.setWait(Durations.fromMillis(waitMs));
        return calls.call(false, null, channel -> poll(channel, request.build(), waitMs + ANSWER_MS));
    }

    private List<Delivery> pollOneLeader(PollRequest request) {
        int partitions = routes.partitionsIfKnown(topic);
        if (partitions == 0) {
            return List.of();
        }
        int partition = Math.floorMod(turn.getAndIncrement(), partitions);
        String leader = routes.leader(topic, partition);
        if (leader == null) {
            return List.of();
        }
        PollRequest there = request.toBuilder()
                .addAllPartitions(routes.ledBy(topic, leader))
                .build();
        try {
            return atLeader(leader, partition, channel -> poll(channel, there, ANSWER_MS));
        } catch (HoldfastException e) {
            if (e.outcome() != WriteOutcome.NOT_APPLIED) {
                throw e;
            }
            return List.of(); // a poll of some partitions was refused; the next one asks for records of all partitions
        }
    }

    private static List<Delivery> poll(Channel channel, PollRequest request, long timeoutMs) {
        return QueueServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .poll(request)
                .getDeliveriesList();
    }

    private Leased leased(Delivery delivery) {
        return new Leased(
                RecordMessages.fromProto(topic, delivery.getRecord()),
                LeaseToken.of(delivery.getLeaseToken().toByteArray()),
                delivery.getDeliveryCount(),
                delivery.getFailureCount());
    }

    /** Asks the leader, or another node if the leader does not answer. */
    private <T> T atLeader(@Nullable String leader, int partition, Function<Channel, T> request) {
        return calls.call(false, leader, channel -> {
            try {
                return request.apply(channel);
            } catch (StatusRuntimeException e) {
                doubt(leader, partition, GrpcErrors.of(e));
                throw e;
            }
        });
    }

    /**
     * Removes a leader from the routes if it may have changed, but not if it is only overloaded. It would be missing until the routes
     * change.
     */
    private void doubt(@Nullable String leader, int partition, HoldfastException failure) {
        if (leader == null) {
            return;
        }
        switch (failure.reason()) {
            case NOT_LEADER, UNAVAILABLE, DEADLINE_EXPIRED -> routes.doubt(topic, partition, leader);
            default -> {}
        }
    }

    /**
     * Settles a record, or extends its lease. Sends the request to the leader of the record's partition.
     *
     * @param delay see {@link Settlement}
     * @param reason see {@link Settlement}
     * @throws HoldfastException if it had no effect, for example LEASE_LOST, or if that is unknown ({@link HoldfastException#outcome})
     */
    public void settle(Leased leased, Settlement.Outcome outcome, @Nullable Duration delay, String reason) {
        if (outcome == Settlement.Outcome.ACCEPT) {
            awaitResultsOf(List.of(leased.lease()));
        }
        int partition = leased.record().partition();
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .addSettlements(QueueMessages.toProto(new Settlement(leased.lease(), outcome, delay, reason)))
                .build();
        String leader = routes.leader(topic, partition);
        io.holdfast.v1.SettleResult result = atLeader(
                        leader,
                        partition,
                        channel -> UnaryCalls.timed(QueueServiceGrpc.newBlockingStub(channel))
                                .settle(request))
                .getResults(0);
        if (result.hasError()) {
            HoldfastException failure = GrpcErrors.of(result.getError());
            doubt(leader, partition, failure);
            throw failure;
        }
    }

    /**
     * Settles several records, or extends their leases, in one call.
     *
     * @return one result for each settlement, in order
     * @throws HoldfastException if no node answered. It is then unknown which settlements took effect
     */
    public List<SettleResult> settle(List<Settlement> settlements) {
        awaitResultsOf(settlements.stream()
                .filter(settlement -> settlement.outcome() == Settlement.Outcome.ACCEPT)
                .map(Settlement::lease)
                .toList());
        return send(settlements.stream().map(QueueMessages::toProto).toList());
    }

    /**
     * Accepts records without their lease tokens, whoever holds them, and also after their leases have ended. A record that was never
     * delivered stays in the queue.
     *
     * @param isCumulative also accepts all earlier records of their partitions that were delivered
     * @return one result for each record, in order
     * @throws HoldfastException if no node answered. It is then unknown which records were accepted
     */
    public List<SettleResult> accept(List<RecordPlace> records, boolean isCumulative) {
        awaitResultsOfOthers();
        return send(records.stream()
                .map(place -> io.holdfast.v1.Settlement.newBuilder()
                        .setPartition(place.partition())
                        .setOffset(place.offset())
                        .setCumulative(isCumulative)
                        .setOutcome(Outcome.OUTCOME_ACCEPT)
                        .build())
                .toList());
    }

    /** @throws HoldfastException if the records must not be accepted: see {@link SendLedger#resultsOf} */
    void awaitResultsOf(Collection<LeaseToken> leases) {
        Set<SendLedger.Input> polls = new HashSet<>();
        boolean hasOthers = false;
        for (LeaseToken lease : leases) {
            SendLedger.Input poll = inputs.get(lease);
            if (poll == null) {
                hasOthers = true;
            } else {
                polls.add(poll);
            }
        }
        polls.forEach(ledger::awaitResultsOf);
        if (hasOthers) {
            awaitResultsOfOthers();
        }
    }

    /** It is unknown when the program has received these records, so a failed send refuses only the next such accept. */
    private void awaitResultsOfOthers() {
        SendLedger.Input next = ledger.receive();
        Optional<HoldfastException> failure = SendLedger.await(ledger.resultsOf(others));
        others = next;
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private List<SettleResult> send(List<io.holdfast.v1.Settlement> settlements) {
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .addAllSettlements(settlements)
                .build();
        return calls
                .once(QueueServiceGrpc::newBlockingStub, service -> service.settle(request))
                .getResultsList()
                .stream()
                .map(result -> new SettleResult(result.hasError() ? GrpcErrors.of(result.getError()) : null))
                .toList();
    }
}
