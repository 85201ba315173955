package io.holdfast.node.queue.letters;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.RedriveResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gives dead letters back to their group, at the leaders of their partitions. Each future has one result per letter, in order. */
public interface Redriver {
    /** The results that {@link #run} would have now. Changes nothing. */
    CompletableFuture<List<RedriveResult>> plan(RequestContext context, GroupRow group, List<StoredDeadLetter> letters);

    CompletableFuture<List<RedriveResult>> run(RequestContext context, GroupRow group, List<DeadLetter> letters);
}
