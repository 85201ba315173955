package io.holdfast.client;

import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.CommitOffsetResult;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Commits offsets for a member of a consumer group, after the results of their records are stored. Blocks. Only for the consumer's thread. */
final class GroupOffsets {
    private final String group;
    private final GroupMembership membership;
    private final UnaryCalls calls;
    private final GroupResults results;

    GroupOffsets(String group, GroupMembership membership, UnaryCalls calls, GroupResults results) {
        this.results = results;
        this.group = group;
        this.membership = membership;
        this.calls = calls;
    }

    /**
     * Commits those of the offsets that are not committed yet.
     *
     * @param offset of each partition
     * @param check covers the results of the records before the offsets
     * @return why a commit was refused; null if none was
     * @throws HoldfastException if no node could be asked, or a result is not stored
     */
    @Nullable
    HoldfastException commit(
            Collection<GroupReading> readings,
            ToLongFunction<GroupReading> offset,
            Supplier<GroupResults.Check> check) {
        List<GroupReading> changed = readings.stream()
                .filter(reading -> !reading.isCommitted(offset.applyAsLong(reading)))
                .toList();
        if (changed.isEmpty()) {
            return null;
        }
        results.await(check.get());
        return send(changed, offset);
    }

    /**
     * Commits an offset of one partition.
     *
     * @return why it was refused; null if it was not
     */
    @Nullable
    HoldfastException commit(GroupReading reading, long offset) {
        results.await(results.check());
        return send(List.of(reading), any -> offset);
    }

    private @Nullable HoldfastException send(List<GroupReading> readings, ToLongFunction<GroupReading> offset) {
        List<OffsetCommit> commits = new ArrayList<>();
        readings.forEach(reading -> commits.add(commit(reading.ownership(), offset.applyAsLong(reading))));
        HoldfastException refused = null;
        AtomicInteger attempts = new AtomicInteger();
        List<ItemError> answers = send(request(commits).build(), attempts);
        for (int i = 0; i < answers.size(); i++) {
            if (GrpcErrors.isSuccess(answers.get(i))) {
                readings.get(i).committed(commits.get(i).getOffset());
            } else {
                HoldfastException refusal = GrpcErrors.of(answers.get(i));
                refused = attempts.get() > 1 ? refusal.afterUnknown() : refusal;
            }
        }
        return refused != null && answers.stream().anyMatch(GrpcErrors::isSuccess)
                ? refused.afterFirstSteps()
                : refused;
    }

    /**
     * Sends the positions that are not committed yet as part of a transaction.
     *
     * @throws HoldfastException if one is refused
     */
    void stage(Collection<GroupReading> readings, TransactionSends transaction) {
        List<OffsetCommit> commits = readings.stream()
                .filter(reading -> !reading.isCommitted(reading.position()))
                .map(reading -> commit(reading.ownership(), reading.position()))
                .toList();
        if (commits.isEmpty()) {
            return;
        }
        results.await(results.check());
        for (ItemError result :
                send(request(commits).setTransaction(transaction.use()).build(), new AtomicInteger())) {
            if (!GrpcErrors.isSuccess(result)) {
                throw GrpcErrors.of(result);
            }
        }
    }

    /** Commits the first offset of a partition. If this is refused, the next heartbeat reports the reason. */
    void begin(Ownership ownership, long offset) {
        send(request(List.of(commit(ownership, offset))).build(), new AtomicInteger());
    }

    private static OffsetCommit commit(Ownership ownership, long offset) {
        return OffsetCommit.newBuilder()
                .setOwnership(ownership)
                .setOffset(offset)
                .build();
    }

    private CommitOffsetsRequest.Builder request(List<OffsetCommit> commits) {
        return CommitOffsetsRequest.newBuilder()
                .setGroup(group)
                .setMemberId(membership.memberId())
                .addAllOffsets(commits);
    }

    /** @param attempts counts how often the request is sent */
    private List<ItemError> send(CommitOffsetsRequest request, AtomicInteger attempts) {
        return calls
                .repeat(ConsumerGroupServiceGrpc::newBlockingStub, service -> {
                    attempts.incrementAndGet();
                    return service.commitOffsets(request);
                })
                .getResultsList()
                .stream()
                .map(CommitOffsetResult::getError)
                .toList();
    }
}
