package io.holdfast.consensus.ratis.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** The node has no open group, so a request that passes the check of the cluster is refused for that reason. */
class InboundCallsTest {
    private static final RaftPeerId SELF = RaftPeerId.valueOf("1-a");

    private final EmbeddedChannel channel = new EmbeddedChannel();

    InboundCallsTest() {
        channel.pipeline()
                .addLast(new InboundCalls(
                        channel,
                        SELF,
                        "ours",
                        group -> {
                            throw new AssertionError("no request may reach Raft");
                        },
                        division -> CompletableFuture.completedFuture(null),
                        group -> false,
                        "9-removed"::equals,
                        new UnflushedAppends(1_000),
                        Runnable::run,
                        1 << 20));
        channel.writeInbound(Unpooled.buffer().writeLong(Frame.PREAMBLE));
    }

    @Test
    void shouldRefuseANodeOfAnotherCluster() {
        channel.writeInbound(Frame.greeting(channel.alloc(), "theirs"));

        assertThat(answerToVote()).contains("belongs to cluster ours", "theirs");
    }

    @Test
    void shouldAdmitANodeOfItsCluster() {
        channel.writeInbound(Frame.greeting(channel.alloc(), "ours"));

        assertThat(answerToVote()).contains("is not open here");
    }

    @Test
    void shouldAdmitANodeOfAVersionThatDoesNotGreet() {
        assertThat(answerToVote()).contains("is not open here");
    }

    @Test
    void shouldRefuseARemovedNode() {
        assertThat(answerToVote("9-removed")).contains("was removed from the cluster");
    }

    private String answerToVote() {
        return answerToVote("2-other");
    }

    private String answerToVote(String candidate) {
        RequestVoteRequestProto vote = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(candidate).toByteString())
                        .setReplyId(SELF.toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.randomId().toByteString())))
                .build();
        channel.writeInbound(Frame.encode(channel.alloc(), Frame.Kind.VOTE, 1, vote));
        channel.runPendingTasks();
        ByteBuf answer = channel.readOutbound();
        try {
            return answer.skipBytes(Frame.HEADER_BYTES).toString(UTF_8);
        } finally {
            answer.release();
        }
    }
}
