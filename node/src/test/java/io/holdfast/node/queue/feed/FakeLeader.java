package io.holdfast.node.queue.feed;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.AttendRequest;
import io.holdfast.internal.v1.AttendResponse;
import io.holdfast.internal.v1.Attendance;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.SettlePartitionRequest;
import io.holdfast.internal.v1.TakeMode;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.internal.v1.TakenRecord;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The leader of a queue with one partition and one feed. Requests and answers are tasks of {@link Steps}. */
final class FakeLeader implements FeedLeaders {
    /** Make the values larger. */
    int leadingZeros;

    /** By offset: the ids of the live leases. */
    final Map<Long, Long> leased = new HashMap<>();

    final NavigableSet<Long> ready = new TreeSet<>();
    final List<Long> accepted = new ArrayList<>();
    int settleCalls;
    Attendance attendance = Attendance.getDefaultInstance();

    /** Asked for each answer. */
    BooleanSupplier losesAnswer = () -> false;

    private final Steps steps;
    private final Map<Long, Integer> delivered = new HashMap<>();
    private final Map<TakeRequest, CompletableFuture<TakeResponse>> waiting = new IdentityHashMap<>();
    private long end;
    private long lastLeaseId;
    private long epoch;

    FakeLeader(Steps steps) {
        this.steps = steps;
    }

    /** Each record has its offset as its value. */
    void append(int records) {
        for (int i = 0; i < records; i++) {
            ready.add(end++);
        }
        serve();
    }

    long end() {
        return end;
    }

    void changeTerm() {
        epoch = 0;
        serve();
    }

    @Override
    public CompletableFuture<AttendResponse> attend(AttendRequest request) {
        return call(() -> {
            attendance = request.getAttendance();
            if (request.hasHeld()) {
                epoch = request.getHeld().getEpoch();
                Map.copyOf(leased).forEach((offset, leaseId) -> {
                    if (request.getHeld().getLeasesList().stream()
                            .noneMatch(known -> known.getLeaseId() == leaseId
                                    && known.getRange().getFrom() <= offset
                                    && offset < known.getRange().getTo())) {
                        release(offset, true);
                    }
                });
            }
            serve();
            return CompletableFuture.completedFuture(
                    AttendResponse.newBuilder().setNeedsHeld(epoch == 0).build());
        });
    }

    @Override
    public CompletableFuture<TakeResponse> take(TakeRequest request) {
        return call(() -> {
            CompletableFuture<TakeResponse> answer = new CompletableFuture<>();
            waiting.put(request, answer);
            serve();
            return answer;
        });
    }

    private void serve() {
        for (TakeRequest take : List.copyOf(waiting.keySet())) {
            boolean isOutdated =
                    take.getMode() != TakeMode.TAKE_MODE_GET && take.getVersion() < attendance.getVersion();
            if (take.getEpoch() != epoch || isOutdated) {
                waiting.remove(take)
                        .complete(TakeResponse.newBuilder()
                                .setNeedsHeld(take.getEpoch() != epoch)
                                .build());
            } else if (!ready.isEmpty() || take.getMode() != TakeMode.TAKE_MODE_WAIT) {
                waiting.remove(take).complete(lease(take));
            }
        }
    }

    private TakeResponse lease(TakeRequest take) {
        if (!ready.isEmpty() && take.getRecordBytesMax() > 0 && leadingZeros > take.getRecordBytesMax()) {
            return TakeResponse.newBuilder().setNeededBytes(leadingZeros).build();
        }
        long max = Math.min(take.getRecordsMax(), Math.max(1, take.getBytesMax() / (1 + leadingZeros)));
        TakeResponse.Builder response = TakeResponse.newBuilder();
        lastLeaseId++;
        while (response.getRecordsCount() < max && !ready.isEmpty()) {
            long offset = ready.pollFirst();
            leased.put(offset, lastLeaseId);
            response.addRecords(TakenRecord.newBuilder()
                    .setOffset(offset)
                    .setLeaseId(lastLeaseId)
                    .setDelivered(delivered.merge(offset, 1, Integer::sum))
                    .setRecord(
                            Record.newBuilder().setValue(ByteString.copyFromUtf8("0".repeat(leadingZeros) + offset))));
        }
        return response.setHasMore(response.getRecordsCount() > 0 && !ready.isEmpty())
                .build();
    }

    @Override
    public CompletableFuture<List<SettleResult>> settle(SettlePartitionRequest request) {
        return call(() -> {
            settleCalls++;
            for (LeaseSettlement one : request.getSettlementsList()) {
                if (leased.getOrDefault(one.getOffset(), 0L) != one.getLeaseId()) {
                    continue;
                }
                if (one.getOutcome() == Outcome.OUTCOME_ACCEPT) {
                    leased.remove(one.getOffset());
                    accepted.add(one.getOffset());
                } else {
                    release(one.getOffset(), one.getUnseen());
                }
            }
            serve();
            return CompletableFuture.completedFuture(
                    Collections.nCopies(request.getSettlementsCount(), SettleResult.getDefaultInstance()));
        });
    }

    private void release(long offset, boolean isUnseen) {
        leased.remove(offset);
        ready.add(offset);
        delivered.merge(offset, isUnseen ? -1 : 0, Integer::sum);
    }

    private <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> operation) {
        return CompletableFuture.supplyAsync(operation, steps)
                .thenCompose(answer -> answer)
                .thenApplyAsync(
                        answer -> {
                            if (losesAnswer.getAsBoolean()) {
                                throw Refusal.replacedMeanwhile();
                            }
                            return answer;
                        },
                        steps);
    }
}
