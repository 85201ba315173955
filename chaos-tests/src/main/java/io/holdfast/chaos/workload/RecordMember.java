package io.holdfast.chaos.workload;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.ConsumeResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A client of {@code Consume}. It sometimes leaves the group in order, and drops the records that are still on their way. */
final class RecordMember extends RecordStream<BlockingClientCall<ConsumeRequest, ConsumeResponse>, ConsumeResponse> {
    private static final String GROUP = "record-members";
    private static final int SESSION_SECONDS = 6;
    private static final int WRITE_SECONDS = 5;

    private final RecordWorkload workload;
    private final Set<Long> consumed;
    private final Queue<Delivery> uncommitted = new ArrayDeque<>();
    private String memberId = "";
    private long processed;
    private boolean isLeaving;

    /** @param processed records of the stream, up to and including these */
    private record Delivery(long processed, List<Object> forHistory) {}

    RecordMember(RecordWorkload workload, Set<Long> consumed) {
        super(workload.history(), KeyOrderChecker.CONSUME);
        this.workload = workload;
        this.consumed = consumed;
    }

    @Override
    BlockingClientCall<ConsumeRequest, ConsumeResponse> open(Random random)
            throws StatusException, InterruptedException {
        uncommitted.clear();
        processed = 0;
        isLeaving = false;
        ConsumeOpen.Builder open = ConsumeOpen.newBuilder()
                .setGroup(GROUP)
                .addTopics(workload.topic())
                .setPreviousMemberId(memberId);
        open.getCreateWithBuilder().getSessionTimeoutBuilder().setSeconds(SESSION_SECONDS);
        BlockingClientCall<ConsumeRequest, ConsumeResponse> call =
                workload.anyNode(random).consume();
        write(call, ConsumeRequest.newBuilder().setOpen(open));
        return call;
    }

    @Override
    void receive(BlockingClientCall<ConsumeRequest, ConsumeResponse> from, ConsumeResponse response, Random random)
            throws StatusException, InterruptedException {
        if (!response.getMemberId().isEmpty()) {
            memberId = response.getMemberId();
        }
        while (!uncommitted.isEmpty() && uncommitted.element().processed <= response.getCommitted()) {
            workload.history().observe(KeyOrderChecker.COMMITTED, uncommitted.remove().forHistory);
            workload.sawCommit();
        }
        if (isLeaving || response.getRecordsCount() == 0) {
            return;
        }
        if (random.nextInt(RARE_ONE_IN) == 0) {
            isLeaving = true;
            from.halfClose();
            return;
        }
        List<Long> values = RecordWorkload.values(response.getRecordsList());
        processed += values.size();
        Delivery delivery = new Delivery(processed, List.of(GROUP, values, response.getOwnershipEpoch()));
        workload.history().observe(KeyOrderChecker.CONSUME, delivery.forHistory);
        uncommitted.add(delivery);
        consumed.addAll(values);
        write(from, ConsumeRequest.newBuilder().setProcessed(processed));
    }

    private static void write(BlockingClientCall<ConsumeRequest, ?> call, ConsumeRequest.Builder request)
            throws StatusException, InterruptedException {
        try {
            call.write(request.build(), WRITE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            call.cancel("the node takes no request", e);
            throw Status.DEADLINE_EXCEEDED.withCause(e).asException();
        }
    }
}
