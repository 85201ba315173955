package io.holdfast.node.queue;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.grpc.Context;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AcquireRequest;
import io.holdfast.internal.v1.AcquireResponse;
import io.holdfast.internal.v1.AwaitRequest;
import io.holdfast.internal.v1.AwaitResponse;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.PartitionFailure;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leases records at the leaders of the partitions, on this or another node. Waits for records there without leasing them. Any thread; does
 * not block.
 */
final class QueueRouter {
    /** Pause after an attempt without a leader, or one that found no records although some had been ready. */
    private static final long PAUSE_MS = 20;
    /** Attempts without a pause, because the next record may have arrived between two requests. */
    private static final int IN_VAIN_MAX = 3;
    /** Longest wait at the leaders; after that, the leaders are determined again. */
    private static final long AWAIT_MS_MAX = 10_000;

    private static final long ACQUIRE_TIMEOUT_MS = 10_000;
    /** How much longer than its wait a poll takes while a leader searches a backlog. */
    private static final long SEARCH_MS_MAX = 5_000;

    /** A poll that does not wait for records still waits this long for memory. */
    private static final long MEMORY_WAIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    /** A poll for fewer bytes gets a larger record all the same, so it asks for this much memory. */
    private static final long MEMORY_BYTES_MIN = 1 << 20;

    /** By group: a record that a poll has passed over. The next poll begins with it, because other partitions may always have smaller ones. */
    private final Cache<Long, LargeRecord> passedOver =
            CacheBuilder.newBuilder().maximumSize(10_000).build();

    private final ClusterState state;
    private final LocalLeases leases;
    private final Forwarder forwarder;
    private final Timer timer;

    QueueRouter(ClusterState state, LocalLeases leases, Forwarder forwarder, Timer timer) {
        this.state = state;
        this.leases = leases;
        this.forwarder = forwarder;
        this.timer = timer;
    }

    /**
     * Leases records, and waits for some until the deadline. Leases none after the member has cancelled.
     *
     * @param partitions the partitions to ask; already validated
     * @param deadline in {@link System#nanoTime}
     */
    CompletableFuture<List<Delivery>> poll(
            RequestContext context, AcquireRequest request, GroupRow group, List<Integer> partitions, long deadline) {
        Poll poll = new Poll(context, request, group, partitions, deadline);
        poll.run();
        return poll.result;
    }

    /** The next record of a partition, which exceeds that partition's part of a poll's memory. */
    private record LargeRecord(int partition, long bytes) {}

    /** @param answered number of leaders that had no records */
    private record Round(List<Delivery> deliveries, List<PartitionFailure> failures, int answered) {
        Optional<LargeRecord> largeRecord() {
            return failures.stream()
                    .map(one -> new LargeRecord(
                            one.getPartition(), AcquireTerms.neededBytes(Errors.refusal(one.getError()))))
                    .filter(one -> one.bytes > 0)
                    .findFirst();
        }
    }

    private final class Poll implements Runnable {
        private final RequestContext context;
        private final AcquireRequest request;
        private final GroupRow group;
        private final List<Integer> partitions;
        private final long deadline;
        private final CompletableFuture<List<Delivery>> result = new CompletableFuture<>();
        /** The last leader that reported ready records; null if there is none. */
        private @Nullable Integer ready;
        /** Number of consecutive attempts in which records were ready at once, but other members had taken them. */
        private int inVain;

        /** The record for whose memory the poll has waited. */
        private @Nullable LargeRecord awaited;

        Poll(RequestContext context, AcquireRequest request, GroupRow group, List<Integer> partitions, long deadline) {
            this.context = context;
            this.request = request;
            this.group = group;
            this.partitions = partitions;
            this.deadline = deadline;
        }

        @Override
        public void run() {
            long waitNanos = Math.max(MEMORY_WAIT_NANOS_MIN, deadline - System.nanoTime());
            context.allowance()
                    .read(
                            Math.max(MEMORY_BYTES_MIN, request.getBytesMax()),
                            waitNanos,
                            context.cancelled(),
                            this::lease)
                    .thenAccept(round -> {
                        if (round.deliveries.isEmpty() && !context.isCancelled()) {
                            nothing(byLeader(partitions), round.failures, round.answered);
                        } else {
                            result.complete(round.deliveries);
                        }
                    })
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }

        private CompletableFuture<Round> lease(MemoryGrant grant) {
            LargeRecord large = awaited == null ? passedOver.getIfPresent(group.getGroupId()) : awaited;
            awaited = null;
            CompletableFuture<Round> leased;
            if (large != null && partitions.contains(large.partition) && grant.tryGrow(large.bytes)) {
                passedOver.invalidate(group.getGroupId());
                leased = leaseFrom(List.of(large.partition), grant)
                        .thenCompose(first -> first.deliveries.isEmpty()
                                ? leaseFrom(partitions, grant)
                                : CompletableFuture.completedFuture(first));
            } else {
                leased = leaseFrom(partitions, grant);
            }
            return leased.thenCompose(round -> {
                Optional<LargeRecord> next = round.largeRecord();
                if (next.isPresent() && round.deliveries.isEmpty() && !context.isCancelled()) {
                    awaited = next.get();
                    grant.need(next.get().bytes);
                    return lease(grant);
                }
                next.ifPresent(one -> passedOver.put(group.getGroupId(), one));
                grant.keep(
                        round.deliveries.stream()
                                .mapToLong(Delivery::getSerializedSize)
                                .sum(),
                        round.deliveries.size());
                return CompletableFuture.completedFuture(round);
            });
        }

        private CompletableFuture<Round> leaseFrom(List<Integer> asked, MemoryGrant grant) {
            Map<Integer, List<Integer>> byLeader = byLeader(asked);
            List<Integer> nodes = new ArrayList<>(byLeader.keySet());
            Collections.shuffle(nodes);
            if (ready != null && nodes.remove(ready)) {
                nodes.add(0, ready);
            }
            ready = null;
            boolean many = request.getRecordsMax() >= nodes.size() * LocalLeases.RECORDS_PER_SHARE_MIN;
            AcquireRequest granted = request.toBuilder()
                    .setBytesMax(Math.min(request.getBytesMax(), grant.bytes()))
                    .setRecordBytesMax(Math.max(
                            1, grant.bytes() / LocalLeases.partitionsAtOnce(asked.size(), request.getRecordsMax())))
                    .build();
            return acquire(granted, byLeader, nodes, many ? nodes.size() : 1, new ArrayList<>(), 0);
        }

        private Map<Integer, List<Integer>> byLeader(List<Integer> asked) {
            Map<Integer, List<Integer>> byLeader = new TreeMap<>();
            for (int partition : asked) {
                int leader = state.leader(GroupId.ofPartition(group.getTopicId(), partition));
                byLeader.computeIfAbsent(leader, node -> new ArrayList<>()).add(partition);
            }
            return byLeader;
        }

        /**
         * Asks the first of these leaders, each for a share, and then the others, until some have records.
         *
         * @param atOnce one, or all of them
         * @param answered number of leaders that had no records
         */
        private CompletableFuture<Round> acquire(
                AcquireRequest granted,
                Map<Integer, List<Integer>> byLeader,
                List<Integer> nodes,
                int atOnce,
                List<PartitionFailure> failures,
                int answered) {
            if (context.isCancelled() || nodes.isEmpty()) {
                return CompletableFuture.completedFuture(new Round(List.of(), failures, answered));
            }
            List<CompletableFuture<AcquireResponse>> parts = new ArrayList<>();
            int records = request.getRecordsMax();
            for (int i = 0; i < atOnce; i++) {
                List<Integer> led = byLeader.getOrDefault(nodes.get(i), List.of());
                int share = share(records, atOnce - i, led.size());
                records -= share;
                AcquireRequest part = granted.toBuilder()
                        .clearPartitions()
                        .addAllPartitions(led)
                        .setRecordsMax(share)
                        .setBytesMax(Math.max(1, granted.getBytesMax() * share / request.getRecordsMax()))
                        .build();
                parts.add(acquireAt(nodes.get(i), part).exceptionally(failure -> nothingAt(led, failure)));
            }
            return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                    .thenCompose(ok -> {
                        List<Delivery> deliveries = new ArrayList<>();
                        int idle = 0;
                        for (int i = 0; i < parts.size(); i++) {
                            AcquireResponse response = parts.get(i).join();
                            deliveries.addAll(response.getDeliveriesList());
                            failures.addAll(response.getFailuresList());
                            int led = byLeader.getOrDefault(nodes.get(i), List.of())
                                    .size();
                            idle += response.getFailuresCount() < led ? 1 : 0;
                        }
                        return deliveries.isEmpty()
                                ? acquire(
                                        granted,
                                        byLeader,
                                        nodes.subList(atOnce, nodes.size()),
                                        atOnce,
                                        failures,
                                        answered + idle)
                                : CompletableFuture.completedFuture(new Round(deliveries, failures, answered));
                    });
        }

        /** This leader's share of the remaining records, in proportion to the partitions it leads. At least one. */
        private int share(int records, int leaders, int led) {
            int byPartitions = (int) ((long) request.getRecordsMax() * led / partitions.size());
            return leaders == 1 ? records : Math.max(1, Math.min(records - (leaders - 1), byPartitions));
        }

        private static AcquireResponse nothingAt(List<Integer> partitions, Throwable failure) {
            AcquireResponse.Builder response = AcquireResponse.newBuilder();
            ItemError error = Errors.item(failure);
            partitions.forEach(partition -> response.addFailures(
                    PartitionFailure.newBuilder().setPartition(partition).setError(error)));
            return response.build();
        }

        private CompletableFuture<AcquireResponse> acquireAt(int node, AcquireRequest part) {
            // Not cancelled together with the caller, because the router must learn of the leases to release them.
            return at(
                    node,
                    () -> leases.acquire(part),
                    Context.ROOT,
                    address -> forwarder.sendBundled(
                            context,
                            address,
                            QueueNodeServiceGrpc.getAcquireMethod(),
                            part,
                            TimeUnit.MILLISECONDS.toNanos(ACQUIRE_TIMEOUT_MS)));
        }

        private void nothing(Map<Integer, List<Integer>> byLeader, List<PartitionFailure> failures, int answered) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            ItemError lasting = lasting(failures);
            Optional<Refusal> damage = failures.stream()
                    .filter(one -> one.getError().getReason() == ErrorReason.ERROR_REASON_DATA_DAMAGED)
                    .map(one -> IntactReplicas.ofLeader(
                            state,
                            GroupId.ofPartition(group.getTopicId(), one.getPartition()),
                            refusal(one.getError())))
                    .findFirst();
            Optional<ItemError> search = failures.stream()
                    .map(PartitionFailure::getError)
                    .filter(error -> error.containsMetadata(Refusal.SEARCHING))
                    .findFirst();
            if (lasting != null) {
                result.completeExceptionally(refusal(lasting));
            } else if (search.isPresent() && leftMs > -SEARCH_MS_MAX) {
                timer.schedule(this, TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
            } else if (search.isPresent()) {
                result.completeExceptionally(refusal(search.get()));
            } else if (leftMs <= PAUSE_MS && damage.isPresent()) { // an empty answer would say that no record is ready
                result.completeExceptionally(damage.get());
            } else if (leftMs <= PAUSE_MS && answered == 0 && !failures.isEmpty()) {
                GroupId first =
                        GroupId.ofPartition(group.getTopicId(), failures.get(0).getPartition());
                result.completeExceptionally(MissingMajority.explain(
                        state, first, refusal(failures.get(0).getError())));
            } else if (leftMs <= 0) {
                result.complete(List.of());
            } else if (!failures.isEmpty()) {
                timer.schedule(this, TimeUnit.MILLISECONDS.toNanos(Math.min(leftMs, PAUSE_MS)));
            } else {
                awaitAny(byLeader, Math.min(leftMs, AWAIT_MS_MAX));
            }
        }

        /** A failure that a retry cannot resolve; null if there is none. */
        private @Nullable ItemError lasting(List<PartitionFailure> failures) {
            for (PartitionFailure failure : failures) {
                switch (failure.getError().getReason()) {
                    case ERROR_REASON_GROUP_NOT_FOUND,
                            ERROR_REASON_TOPIC_NOT_FOUND,
                            ERROR_REASON_TOPIC_DELETED,
                            ERROR_REASON_INVALID_REQUEST -> {
                        return failure.getError();
                    }
                    default -> {}
                }
            }
            return null;
        }

        /** A poll that has leased nothing has had no effect. */
        private static Refusal refusal(ItemError error) {
            return Errors.ofRead(Errors.refusal(error));
        }

        /** Waits at all leaders at the same time, and tries again when the first one answers. */
        private void awaitAny(Map<Integer, List<Integer>> byLeader, long waitMs) {
            CompletableFuture<Said> first = new CompletableFuture<>();
            Context.CancellableContext calls = Context.ROOT.withCancellation();
            List<CompletableFuture<AwaitResponse>> waits = new ArrayList<>();
            byLeader.forEach((node, led) -> {
                AwaitRequest.Builder await = AwaitRequest.newBuilder()
                        .setSelector(request.getSelector())
                        .setGroupId(group.getGroupId())
                        .addAllPartitions(led)
                        .setMember(request.getMember())
                        .setCredit(request.getCredit())
                        .setLeaseMs(request.getLeaseMs())
                        .setWaitMs(waitMs);
                if (node == state.nodeId()
                        // With a single local partition, no answer can be lost or compete with another.
                        && partitions.size() == 1) {
                    await.setRecordsMax(request.getRecordsMax())
                            // A waiting poll has reserved nothing.
                            .setBytesMax(Math.min(request.getBytesMax(), ResponseBudget.SMALL_BYTES));
                }
                CompletableFuture<AwaitResponse> wait = awaitAt(node, await.build(), calls);
                waits.add(wait);
                wait.whenComplete((answer, failure) ->
                        first.complete(new Said(node, failure == null ? answer : AwaitResponse.getDefaultInstance())));
            });
            // Removes itself from the context in the end, unlike other stages.
            CompletableFuture.anyOf(context.cancelled(), first)
                    .thenRun(() -> first.complete(new Said(state.nodeId(), AwaitResponse.getDefaultInstance())));
            long started = System.nanoTime();
            first.thenAccept(said -> {
                AwaitResponse answer = said.answer;
                calls.cancel(null);
                waits.forEach(wait -> wait.complete(AwaitResponse.getDefaultInstance()));
                if (answer.getDeliveriesCount() > 0) {
                    result.complete(answer.getDeliveriesList());
                    return;
                }
                ready = answer.getReady() ? said.node : null;
                long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
                inVain = answer.getReady() && waitedMs < 1 ? inVain + 1 : 0;
                if (answer.getReady() ? inVain > IN_VAIN_MAX : waitedMs < PAUSE_MS) {
                    timer.schedule(this, TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
                } else {
                    run();
                }
            });
        }

        private record Said(int node, AwaitResponse answer) {}

        /** A call of its own, because a bundled one cannot be cancelled. */
        private CompletableFuture<AwaitResponse> awaitAt(int node, AwaitRequest await, Context calls) {
            long timeoutMs = await.getWaitMs() + ACQUIRE_TIMEOUT_MS;
            return at(
                    node,
                    () -> leases.await(await),
                    calls,
                    address -> GrpcFutures.future(QueueNodeServiceGrpc.newFutureStub(forwarder.to(context, address))
                            .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                            .await(await)));
        }

        /** Calls the operation here if this is the node, or if the node's address is unknown. */
        private <T> CompletableFuture<T> at(
                int node,
                Supplier<CompletableFuture<T>> here,
                Context calls,
                Function<String, CompletableFuture<T>> there) {
            try {
                String address = state.nodeAddress(node);
                if (node == state.nodeId() || address.isEmpty()) {
                    return here.get();
                }
                return calls.call(() -> there.apply(address));
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }
}
