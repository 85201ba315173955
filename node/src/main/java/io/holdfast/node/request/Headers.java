package io.holdfast.node.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Timestamp;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SeenPartition;
import io.holdfast.internal.v1.SessionToken;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.ResponseHeader;

/** Creates response headers, and creates and reads the session tokens in them. */
public final class Headers {
    private final ClusterState state;

    public Headers(ClusterState state) {
        this.state = state;
    }

    public ResponseHeader.Builder header() {
        return ResponseHeader.newBuilder()
                .setClusterId(state.publicClusterId())
                .setNodeId(state.nodeId())
                .setRouteVersion(state.version());
    }

    /** A token that covers everything in the old one, and this partition up to this offset. */
    public static ByteString token(ByteString old, GroupId group, long nextOffset) {
        SessionToken.Builder token = SessionToken.newBuilder();
        long seen = nextOffset;
        for (SeenPartition partition : parse(old).getSeenList()) {
            if (isOf(partition, group)) {
                seen = Math.max(seen, partition.getNextOffset());
            } else {
                token.addSeen(partition);
            }
        }
        token.addSeen(SeenPartition.newBuilder()
                .setTopicId(group.topicId())
                .setPartition(group.partition())
                .setNextOffset(seen));
        return token.build().toByteString();
    }

    /** The offset up to which a token has seen a partition; 0 if it has not. */
    public static long seen(ByteString token, GroupId group) {
        long seen = 0; // clients may join tokens by concatenating them
        for (SeenPartition partition : parse(token).getSeenList()) {
            if (isOf(partition, group)) {
                seen = Math.max(seen, partition.getNextOffset());
            }
        }
        return seen;
    }

    private static boolean isOf(SeenPartition partition, GroupId group) {
        return partition.getTopicId() == group.topicId() && partition.getPartition() == group.partition();
    }

    private static SessionToken parse(ByteString token) {
        try {
            return SessionToken.parseFrom(token);
        } catch (InvalidProtocolBufferException e) {
            throw Refusal.invalid("use the session token unchanged: this one is invalid");
        }
    }

    public static Timestamp timestamp(long millis) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, 1000L))
                .setNanos((int) Math.floorMod(millis, 1000L) * 1_000_000)
                .build();
    }

    public static long millis(Timestamp timestamp) {
        return timestamp.getSeconds() * 1000 + timestamp.getNanos() / 1_000_000;
    }
}
