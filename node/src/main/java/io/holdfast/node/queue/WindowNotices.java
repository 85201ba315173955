package io.holdfast.node.queue;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.NoticeSettlementsRequest;
import io.holdfast.internal.v1.NoticeSettlementsResponse;
import io.holdfast.internal.v1.QueueNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.Settlement;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Tells a Receive call with a {@link LeaseWindow} about the settlements of its records, which its client can send to any node. If a notice is
 * lost, the record leaves the window when its lease ends. Any thread.
 *
 * <p>The tokens of such a call begin with a mark: a byte 0, with which no other token begins, the node (4 bytes) and the window (4 bytes).
 */
final class WindowNotices {
    private static final int MARK_BYTES = 9;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterState state;
    private final Forwarder forwarder;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<ByteString, ReceiveCall> calls = new ConcurrentHashMap<>();

    WindowNotices(ClusterState state, Forwarder forwarder) {
        this.state = state;
        this.forwarder = forwarder;
    }

    /** The token as the leader has made it. */
    static ByteString unmarked(ByteString token) {
        return isMarked(token) ? token.substring(MARK_BYTES) : token;
    }

    private static boolean isMarked(ByteString token) {
        return token.size() > MARK_BYTES && token.byteAt(0) == 0;
    }

    /** Returns the mark for the tokens of a call. */
    ByteString register(ReceiveCall call) {
        ByteString mark = ByteString.copyFrom(ByteBuffer.allocate(MARK_BYTES)
                .put((byte) 0)
                .putInt(state.nodeId())
                .putInt(numbers.incrementAndGet())
                .flip());
        calls.put(mark, call);
        call.closed().thenRun(() -> calls.remove(mark));
        return mark;
    }

    void send(GroupRow group, List<Settlement> settlements) {
        Map<Integer, NoticeSettlementsRequest.Builder> byNode = new HashMap<>();
        for (Settlement settlement : settlements) {
            ByteString token = settlement.getLeaseToken();
            if (isMarked(token)) {
                int node = Ints.fromBytes(token.byteAt(1), token.byteAt(2), token.byteAt(3), token.byteAt(4));
                boolean lacksDelay = settlement.getOutcome() == Outcome.OUTCOME_EXTEND && !settlement.hasDelay();
                byNode.computeIfAbsent(
                                node,
                                id -> NoticeSettlementsRequest.newBuilder().setGroupId(group.getGroupId()))
                        .addSettlements(
                                lacksDelay
                                        ? settlement.toBuilder()
                                                .setDelay(group.getConfig().getLease())
                                                .build()
                                        : settlement);
            }
        }
        byNode.forEach((node, notice) -> send(node, notice.build()));
    }

    private void send(int node, NoticeSettlementsRequest notice) {
        String address = state.nodeAddress(node);
        if (node == state.nodeId()) {
            receive(notice);
        } else if (!address.isEmpty()) {
            RequestContext context = RequestContext.ofNode(state.nodeId()).withDeadline(TIMEOUT);
            QueueNodeServiceGrpc.newFutureStub(forwarder.to(context, address)).noticeSettlements(notice);
        }
    }

    NoticeSettlementsResponse receive(NoticeSettlementsRequest notice) {
        notice.getSettlementsList().stream()
                .collect(Collectors.groupingBy(one -> one.getLeaseToken().substring(0, MARK_BYTES)))
                .forEach((mark, settlements) -> {
                    ReceiveCall call = calls.get(mark);
                    if (call != null) {
                        call.noticed(notice.getGroupId(), settlements);
                    }
                });
        return NoticeSettlementsResponse.getDefaultInstance();
    }
}
