package io.holdfast.consensus.ratis.transport;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Decides when a leader sends an empty append only to tell a follower what is committed. A follower with waiting readers gets one at once.
 * Any other follower says in its answers that the news can wait for the next message. Any thread.
 */
final class CommitNotices {
    /** The longest wait for a next message. A reader can arrive just after the follower has answered. */
    static final long DELAY_MS_MAX = 200;

    /** A field that Ratis does not define. Older versions ignore it. */
    private static final int CAN_WAIT_FIELD = 1_000;

    private static final UnknownFieldSet CAN_WAIT = UnknownFieldSet.newBuilder()
            .addField(
                    CAN_WAIT_FIELD,
                    UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private volatile boolean canWait;
    private volatile long sentIndex = -1;

    /** Marks the answer of a follower without waiting readers. */
    static AppendEntriesReplyProto canWait(AppendEntriesReplyProto answer) {
        return answer.toBuilder().setUnknownFields(CAN_WAIT).build();
    }

    void answered(AppendEntriesReplyProto answer) {
        canWait = answer.getUnknownFields().hasField(CAN_WAIT_FIELD);
    }

    /**
     * @param index the last committed entry that the follower has flushed. It takes no later one as committed
     * @param knownIndex the last entry that the follower has confirmed to know as committed
     */
    boolean isDue(long index, long knownIndex) {
        return !canWait && index > Math.max(knownIndex, sentIndex);
    }

    void sent(long index) {
        sentIndex = index;
    }
}
