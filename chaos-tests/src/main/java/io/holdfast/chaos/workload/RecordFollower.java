package io.holdfast.chaos.workload;

import io.grpc.stub.BlockingClientCall;
import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.v1.FollowRequest;
import io.holdfast.v1.FollowResponse;
import io.holdfast.v1.ReadConsistency;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** A client of {@code Follow}. Each stream continues the one before. */
final class RecordFollower extends RecordStream<BlockingClientCall<?, FollowResponse>, FollowResponse> {
    private final RecordWorkload workload;
    private final String f;
    private final String name;
    private final FollowRequest.Builder request;
    private final Set<Long> got = new HashSet<>();

    /** @param f with {@link KeyOrderChecker#STORED}, it stops at the end of the topic */
    RecordFollower(RecordWorkload workload, String f, String name, ReadConsistency consistency) {
        super(workload.history(), f);
        this.workload = workload;
        this.f = f;
        this.name = name;
        request = FollowRequest.newBuilder()
                .setTopic(workload.topic())
                .setConsistency(consistency)
                .setStopAtEnd(f.equals(KeyOrderChecker.STORED));
        workload.history()
                .observe(f, List.of(name, List.of())); // else the checker would miss a reader that gets nothing
    }

    String name() {
        return name;
    }

    Set<Long> got() {
        return got;
    }

    @Override
    BlockingClientCall<?, FollowResponse> open(Random random) {
        return workload.anyNode(random).follow(request.build());
    }

    @Override
    void receive(BlockingClientCall<?, FollowResponse> from, FollowResponse response, Random random) {
        request.putAllNextOffsets(response.getNextOffsetsMap());
        if (response.getTopicId() != 0) {
            request.setTopicId(response.getTopicId());
        }
        List<Long> values = RecordWorkload.values(response.getRecordsList());
        if (!values.isEmpty()) {
            workload.history().observe(f, List.of(name, values));
            got.addAll(values);
        }
    }
}
