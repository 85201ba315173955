package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.CommitPreparedRequest;
import io.holdfast.v1.CommitPreparedResponse;
import io.holdfast.v1.RollBackPreparedRequest;
import io.holdfast.v1.RollBackPreparedResponse;
import io.holdfast.v1.ScheduleServiceGrpc;
import io.holdfast.v1.WatchPreparedRequest;
import io.holdfast.v1.WatchPreparedResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PreparedCheckerTest {
    private final BlockingQueue<AskingNode> watched = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> decisions = new LinkedBlockingQueue<>();

    @Test
    void shouldDecideOnlyWhatTheHandlerKnows() throws Exception {
        try (AskingNode node = new AskingNode();
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.newPreparedChecker("shop", record -> {
                Thread.currentThread().interrupt();
                return record.messageId().equals("null") ? null : PreparedOutcome.valueOf(record.messageId());
            });

            watched.take().ask("UNKNOWN", "throws", "null", "ROLL_BACK", "COMMIT");

            assertThat(decisions.take()).isEqualTo("roll back ROLL_BACK");
            assertThat(decisions.take()).isEqualTo("commit COMMIT");
        }
    }

    @Test
    void shouldNotDecideAfterASendOfTheHandlerHasFailed() throws Exception {
        try (AskingNode node = new AskingNode();
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.newPreparedChecker("shop", record -> {
                if (record.messageId().equals("sends")) {
                    client.subjects().publish(Message.of("a", "the node refuses this"));
                }
                return PreparedOutcome.COMMIT;
            });

            watched.take().ask("sends", "other");

            assertThat(decisions.take()).isEqualTo("commit other");
        }
    }

    @Test
    void shouldMoveToAnotherNodeAndEndWithItsClient() throws Exception {
        PreparedChecker checker;
        try (AskingNode first = new AskingNode();
                AskingNode second = new AskingNode();
                HoldfastClient client = HoldfastClient.connect(first.address() + "," + second.address())) {
            checker = client.newPreparedChecker("shop", record -> PreparedOutcome.COMMIT);

            watched.take().close();
            watched.take().ask("later");

            assertThat(decisions.take()).isEqualTo("commit later");
            assertThat(checker.failure()).isNull();
        }
        assertThat(checker.isClosed()).isTrue();
    }

    @Test
    void shouldNotStartOnAnOlderCluster() throws Exception {
        try (ScriptedNode older = new ScriptedNode();
                HoldfastClient client = HoldfastClient.connect(older.address())) {
            assertThatThrownBy(() -> client.newPreparedChecker("shop", record -> PreparedOutcome.COMMIT))
                    .hasMessageStartingWith("upgrade the nodes");
        }
    }

    private final class AskingNode extends ScheduleServiceGrpc.ScheduleServiceImplBase implements AutoCloseable {
        private final Server server;
        private volatile StreamObserver<WatchPreparedResponse> watch;

        AskingNode() throws IOException {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(this)
                    .build()
                    .start();
        }

        String address() {
            return "127.0.0.1:" + server.getPort();
        }

        void ask(String... messageIds) {
            for (String id : messageIds) {
                WatchPreparedResponse.Builder question =
                        WatchPreparedResponse.newBuilder().setTopic("t");
                question.getPreparedBuilder().setMessageId(id);
                watch.onNext(question.build());
            }
        }

        @Override
        public void watchPrepared(WatchPreparedRequest request, StreamObserver<WatchPreparedResponse> to) {
            watch = to;
            to.onNext(WatchPreparedResponse.getDefaultInstance());
            watched.add(this);
        }

        @Override
        public void commitPrepared(CommitPreparedRequest request, StreamObserver<CommitPreparedResponse> to) {
            decisions.add("commit " + request.getMessageId());
            to.onNext(CommitPreparedResponse.getDefaultInstance());
            to.onCompleted();
        }

        @Override
        public void rollBackPrepared(RollBackPreparedRequest request, StreamObserver<RollBackPreparedResponse> to) {
            decisions.add("roll back " + request.getMessageId());
            to.onNext(RollBackPreparedResponse.getDefaultInstance());
            to.onCompleted();
        }

        @Override
        public void close() {
            server.shutdownNow();
        }
    }
}
