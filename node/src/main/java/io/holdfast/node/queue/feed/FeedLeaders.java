package io.holdfast.node.queue.feed;

import io.holdfast.internal.v1.AttendRequest;
import io.holdfast.internal.v1.AttendResponse;
import io.holdfast.internal.v1.SettlePartitionRequest;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.v1.SettleResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of a feed to the leaders of its group's partitions. Each can fail; none throws or blocks. Any thread. */
interface FeedLeaders {
    CompletableFuture<AttendResponse> attend(AttendRequest request);

    CompletableFuture<TakeResponse> take(TakeRequest request);

    /** Completes with one result per settlement. */
    CompletableFuture<List<SettleResult>> settle(SettlePartitionRequest request);
}
