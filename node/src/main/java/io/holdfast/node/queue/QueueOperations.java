package io.holdfast.node.queue;

import com.google.common.primitives.UnsignedInts;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.queue.MemberSelection;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.internal.v1.AcquireRequest;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.connection.ClientConsumer;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.DisplayNames;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseSize;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Settlement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The operations of QueueService. It validates requests and sends them to the leaders of the partitions. Any thread. */
public final class QueueOperations implements ReceiveCall.Queues {
    private static final int MEMBER_CHARACTERS_MAX = 100;
    private static final int RECORDS_MAX = 10_000;
    public static final int SETTLEMENTS_MAX = 10_000;
    /** Together with one more record, this is below the default message limit of gRPC clients. */
    static final long BYTES_DEFAULT = 2 << 20;

    private static final long BYTES_MAX = 4 << 20;
    private static final long WAIT_MS_MAX = 3_600_000;
    /** Answers are sent this long before the caller's deadline. */
    private static final long EARLY_MS = 20;

    private final NodeContext node;
    private final QueueGroupDirectory groups;
    private final QueueRouter polls;
    private final SettlementRouter settlements;
    private final WindowNotices windows;
    private final Set<ReceiveCall> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    QueueOperations(
            NodeContext node,
            QueueGroupDirectory groups,
            QueueRouter polls,
            SettlementRouter settlements,
            WindowNotices windows) {
        this.node = node;
        this.groups = groups;
        this.polls = polls;
        this.settlements = settlements;
        this.windows = windows;
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(QueueServiceGrpc.getServiceDescriptor())
                .unary(QueueServiceGrpc.getPollMethod(), this::poll)
                .unary(QueueServiceGrpc.getSettleMethod(), this::settle)
                .streaming(QueueServiceGrpc.getReceiveMethod(), this::receive)
                .build();
    }

    private ReceiveCall receive(RequestContext context, ResponseStream<ReceiveResponse> to) {
        ReceiveCall stream = new ReceiveCall(context, to, this, node.executor(), node.timer());
        streams.add(stream);
        stream.closed().thenRun(() -> streams.remove(stream));
        if (isStopping) {
            stop(stream);
        }
        return stream;
    }

    /** Ends all streams in order. Otherwise records that are on their way to a client would be lost until their leases expire. */
    void stop() {
        isStopping = true;
        streams.forEach(QueueOperations::stop);
    }

    private static void stop(ReceiveCall stream) {
        stream.stop(Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "connect to another node: this one is stopping"));
    }

    private CompletableFuture<PollResponse> poll(RequestContext context, PollRequest request) {
        check(request);
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(Durations.toMillis(request.getWait()));
        long latest = context.callerDeadlineNanos() - TimeUnit.MILLISECONDS.toNanos(EARLY_MS);
        long until = Math.min(System.nanoTime() + waitNanos, latest);
        return groups.of(context, request).thenCompose(group -> {
            ClientConnection client = context.client();
            ClientConsumer listed =
                    client.consumers().polled(describe(group, request), () -> client.callsApi() ? null : newLeases());
            return poll(context, request, group, until, 0).thenApply(response -> {
                if (listed != null && listed.held() instanceof ClientLeases leases) {
                    leases.dropExpired();
                    leases.add(response, request.getSettlesByOffset() ? null : ByteString.EMPTY);
                }
                return response;
            });
        });
    }

    @Override
    public ClientLeases newLeases() {
        return new ClientLeases(node.memory().share(MemoryUse.UNSETTLED), System::nanoTime);
    }

    @Override
    public ConsumerStatus.Builder describe(GroupRow group, PollRequest request) {
        return ConsumerStatus.newBuilder()
                .setKind(ConsumerKind.CONSUMER_KIND_QUEUE)
                .setName(request.getMember())
                .setTopic(group.getTopic())
                .setGroup(group.getName())
                .setQueue(DisplayNames.of(node.state().image(), group));
    }

    @Override
    public CompletableFuture<GroupRow> group(RequestContext context, PollRequest request) {
        return groups.of(context, request);
    }

    @Override
    public CompletableFuture<PollResponse> poll(
            RequestContext context, PollRequest request, GroupRow group, long until) {
        return poll(context, request, group, until, request.getRecordsMax());
    }

    /**
     * Polls for a member. If the member has cancelled meanwhile, its leases are released.
     *
     * @param credit the room of a member that polls again at once, which its partitions share; otherwise 0
     */
    private CompletableFuture<PollResponse> poll(
            RequestContext context, PollRequest request, GroupRow group, long until, int credit) {
        List<Integer> partitions = partitions(request, group);
        MessageSelector selector = MessageSelector.converting(request.getSelector());
        if (!selector.isAll()) {
            MemberSelection.checkPossible(group.getConfig());
        }
        AcquireRequest acquire = AcquireRequest.newBuilder()
                .setSelector(selector.text())
                .setGroupId(group.getGroupId())
                .setMember(request.getMember())
                .setCredit(credit / partitions.size())
                .setRecordsMax(Math.max(1, request.getRecordsMax()))
                .setBytesMax(request.getBytesMax() == 0 ? BYTES_DEFAULT : Math.min(request.getBytesMax(), BYTES_MAX))
                .setLeaseMs(Durations.toMillis(request.getLease()))
                .setFollowingMax(UnsignedInts.min(request.getFollowingMax(), request.getRecordsMax()))
                .build();
        return polls.poll(context, acquire, group, partitions, until).thenApply(deliveries -> {
            // Each partition returns at least one record, however large.
            List<Delivery> sent = context.isCancelled() ? List.of() : ResponseSize.fitting(deliveries);
            if (sent.size() < deliveries.size()) {
                settlements.release(group, deliveries.subList(sent.size(), deliveries.size()));
            }
            Delivery alone = alone(sent);
            // Several partitions, which do not know of each other, returned records.
            if (alone != null && sent.size() > 1) {
                settlements.release(
                        group, sent.stream().filter(one -> one != alone).toList());
                sent = List.of(alone);
            }
            return PollResponse.newBuilder()
                    .setHeader(node.headers().header())
                    .setGroupId(group.getGroupId())
                    .addAllDeliveries(sent)
                    .build();
        });
    }

    /** The first record that must be delivered alone; null if there is none. */
    static @Nullable Delivery alone(List<Delivery> deliveries) {
        return deliveries.stream().filter(Delivery::getAlone).findFirst().orElse(null);
    }

    @Override
    public void release(GroupRow group, List<Delivery> deliveries) {
        settlements.release(group, deliveries);
    }

    @Override
    public ByteString registerWindow(ReceiveCall call) {
        return windows.register(call);
    }

    @Override
    public PollResponse signOfLife() {
        return PollResponse.newBuilder().setHeader(node.headers().header()).build();
    }

    private List<Integer> partitions(PollRequest request, GroupRow group) {
        TopicRow topic = node.state().topic(group);
        Set<Integer> partitions = new LinkedHashSet<>();
        if (request.getPartitionsCount() == 0) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                partitions.add(p);
            }
        }
        for (int p : request.getPartitionsList()) {
            node.state().group(group, p);
            partitions.add(p);
        }
        return List.copyOf(partitions);
    }

    static void check(PollRequest request) {
        if (request.getMember().isEmpty() || request.getMember().length() > MEMBER_CHARACTERS_MAX) {
            throw Refusal.invalid("use a member name with 1 to " + MEMBER_CHARACTERS_MAX + " characters");
        }
        if (NonExpiringLeases.isMember(request.getMember())) {
            throw Refusal.invalid("use another member name: nodes use names like '" + request.getMember()
                    + "' for the consumers of AMQP and STOMP");
        }
        if (request.getRecordsMax() < 0 || request.getRecordsMax() > RECORDS_MAX) {
            throw Refusal.invalid("request at most " + RECORDS_MAX + " records");
        }
        if (request.getBytesMax() < 0) {
            throw Refusal.invalid("use a bytes_max of 0 or more");
        }
        if (request.hasWait()) {
            Bounds.millis("wait", request.getWait(), 0, WAIT_MS_MAX);
        }
        if (request.hasLease()) {
            Bounds.millis("lease", request.getLease(), GroupConfigs.LEASE_MS_MIN, GroupConfigs.LEASE_MS_MAX);
        }
        MessageSelector.converting(request.getSelector());
        GroupConfigs.checkName(request.getTopic(), request.getGroup());
    }

    private CompletableFuture<SettleResponse> settle(RequestContext context, SettleRequest request) {
        GroupRow group = groups.get(request.getTopic(), request.getGroup());
        CompletableFuture<SettleResponse> response = settle(context, group, request);
        if (!context.client().callsApi()) {
            for (ClientConsumer consumer : context.client().consumers().of(group.getTopic(), group.getName())) {
                if (consumer.held() instanceof ClientLeases leases) {
                    leases.settled(
                            SettlementRules.valid(request), group.getConfig().getLease());
                }
            }
        }
        return response;
    }

    /** Validates and writes settlements. Each has its own result. */
    @Override
    public CompletableFuture<SettleResponse> settle(RequestContext context, GroupRow group, SettleRequest request) {
        if (request.getSettlementsCount() > SETTLEMENTS_MAX) {
            throw Refusal.invalid("settle at most " + SETTLEMENTS_MAX + " records at a time");
        }
        if (request.hasTransaction()) {
            checkTransactional(request);
        }
        CompletableFuture<List<SettleResult>> written = settlements.settle(
                context,
                group,
                request.getSettlementsList(),
                request.hasTransaction() ? request.getTransaction() : null);
        windows.send(group, SettlementRules.valid(request));
        return written.thenApply(results -> SettleResponse.newBuilder()
                .setHeader(node.headers().header())
                .addAllResults(results)
                .build());
    }

    private void checkTransactional(SettleRequest request) {
        if (request.getSettlementsList().stream().anyMatch(Settlement::hasOffset)) {
            throw Refusal.invalid("settle with lease tokens in a transaction");
        }
        if (request.getSettlementsList().stream().anyMatch(one -> one.getOutcome() != Outcome.OUTCOME_ACCEPT)) {
            throw Refusal.invalid("send other outcomes without the transaction: it can only accept records");
        }
    }

    /** The response if a whole request was refused. */
    static SettleResponse refused(SettleRequest request, Refusal refusal) {
        SettleResponse.Builder response = SettleResponse.newBuilder();
        SettleResult result =
                SettleResult.newBuilder().setError(Errors.item(refusal)).build();
        request.getSettlementsList().forEach(settlement -> response.addResults(result));
        return response.build();
    }
}
