package io.holdfast.node.schedule;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.OfferQuestionsRequest;
import io.holdfast.internal.v1.OfferQuestionsResponse;
import io.holdfast.node.log.PreparedRules;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.response.ReadAllowance;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ScheduledRecord;
import io.holdfast.v1.WatchPreparedRequest;
import io.holdfast.v1.WatchPreparedResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The open WatchPrepared streams of this node. No question waits here: a watcher gets it at once, or not at all. Any thread. */
final class PreparedWatchers {
    private static final int BUFFER_BYTES = 128 << 10;

    private final ClusterState state;
    private final AccessControl access;
    /** By producer group. */
    private final Map<String, Set<Watcher>> watchers = new ConcurrentHashMap<>();

    private record Watcher(RequestContext context, ResponseStream<WatchPreparedResponse> stream) {
        synchronized boolean offer(WatchPreparedResponse question) {
            if (!stream.isReady()) {
                return false;
            }
            int bytes = question.getSerializedSize();
            try (ReadAllowance memory = context.allowance().forNextResponse()) {
                boolean fits = memory.read(bytes, 0, context.cancelled(), grant -> {
                            grant.need(bytes);
                            return CompletableFuture.completedFuture(true);
                        })
                        .exceptionally(shortage -> false)
                        .getNow(false);
                if (fits) {
                    memory.send(() -> stream.send(question));
                }
                return fits;
            }
        }

        synchronized void fail(Refusal refusal) {
            stream.fail(refusal);
        }
    }

    PreparedWatchers(ClusterState state, AccessControl access) {
        this.state = state;
        this.access = access;
    }

    RequestStream<WatchPreparedRequest> watch(RequestContext context, ResponseStream<WatchPreparedResponse> stream) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        stream.onCancel(() -> ended.complete(null));
        stream.bufferUpTo(BUFFER_BYTES);
        return request -> {
            String group = request.getProducerGroup();
            try {
                PreparedRules.checkGroup(group);
            } catch (Refusal refusal) {
                stream.fail(refusal);
                return;
            }
            stream.send(WatchPreparedResponse.getDefaultInstance());
            Watcher watcher = new Watcher(context, stream);
            add(group, watcher);
            ended.thenRun(() -> remove(group, watcher));
        };
    }

    private synchronized void add(String group, Watcher watcher) {
        watchers.computeIfAbsent(group, name -> ConcurrentHashMap.newKeySet()).add(watcher);
    }

    private synchronized void remove(String group, Watcher watcher) {
        watchers.computeIfPresent(group, (name, some) -> some.remove(watcher) && some.isEmpty() ? null : some);
    }

    /** Whether clients watch at a node that no leader can reach. */
    boolean areCutOff() {
        return !watchers.isEmpty() && state.isCutOff();
    }

    void endCutOff() {
        watchers.forEach((group, some) -> some.forEach(watcher -> {
            remove(group, watcher);
            watcher.fail(Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "use another node: this one cannot reach most of the others"));
        }));
    }

    CompletableFuture<OfferQuestionsResponse> offer(OfferQuestionsRequest request) {
        OfferQuestionsResponse.Builder taken = OfferQuestionsResponse.newBuilder();
        Map<String, List<Watcher>> permitted = new HashMap<>();
        for (ScheduledRecord record : request.getRecordsList()) {
            WatchPreparedResponse question = WatchPreparedResponse.newBuilder()
                    .setTopic(request.getTopic())
                    .setPrepared(record)
                    .build();
            List<Watcher> candidates =
                    permitted.computeIfAbsent(record.getPreparedBy(), group -> permitted(group, request.getTopic()));
            // A watcher that never knows the answer must not get the record each time.
            Collections.shuffle(candidates);
            for (Watcher watcher : candidates) {
                if (watcher.offer(question)) {
                    taken.addScheduleIds(record.getScheduleId());
                    break;
                }
            }
        }
        return CompletableFuture.completedFuture(taken.build());
    }

    private List<Watcher> permitted(String group, String topic) {
        Need need = Need.topic(Action.ACTION_PUBLISH, topic);
        List<Watcher> some = new ArrayList<>(watchers.getOrDefault(group, Set.of()));
        some.removeIf(watcher -> !access.may(watcher.context.principal(), need));
        return some;
    }
}
