package io.holdfast.protocols.queues.channel;

import static io.holdfast.v1.QueueOrder.QUEUE_ORDER_EXCLUSIVE;
import static io.holdfast.v1.QueueOrder.QUEUE_ORDER_KEYED;
import static io.holdfast.v1.QueueOrder.QUEUE_ORDER_STICKY;
import static io.holdfast.v1.QueueOrder.QUEUE_ORDER_UNORDERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.Node;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.FreePorts;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.PartitionTerms;
import io.holdfast.node.message.TestSocket;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Consumers of one partition, on one node. Each test has its own topic with two partitions, whose group is named g. */
@Timeout(120)
class BoundConsumersTest {
    @SuppressWarnings("NullAway.Init")
    private static Node node;

    @SuppressWarnings("NullAway.Init")
    private static ProtocolHost host;

    private static int topics;
    private final String topic = "t" + topics++;

    /** Gives the test the same access to a node as a gateway has. */
    public static final class HostProbe implements ProtocolPlugin {
        @Override
        public void start(ProtocolHost started) {
            host = started;
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.find(3);
        List<String> settings = List.of(
                "node.data-dir=" + folder.resolve("data"),
                "listen.api-port=" + ports.get(0),
                "listen.raft-port=" + ports.get(1),
                "listen.node-port=" + ports.get(2),
                "listen.http-port=0",
                "cluster.initial-nodes=1@127.0.0.1:" + ports.get(2),
                "shutdown.timeout=0s");
        node = Node.start(ConfigSource.loadForDevelopment(System.getenv(), settings), "test", why -> {});
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void createGroup() {
        call(
                TopicServiceGrpc.getCreateTopicMethod(),
                CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setConfig(TopicConfig.newBuilder().setPartitions(2))
                        .build());
        call(
                QueueGroupServiceGrpc.getCreateQueueGroupMethod(),
                CreateQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName("g")
                        .build());
    }

    @Test
    void shouldAdmitOneExclusiveConsumerInEachPartition() throws Exception {
        Client first = new Client().exclusive(0);
        Client second = new Client().exclusive(1);
        publish(0, "a");
        publish(1, "b");

        assertThat(key(first.messages.take())).isEqualTo("a");
        assertThat(key(second.messages.take())).isEqualTo("b");
        assertThatThrownBy(() -> new Client().exclusive(1)).hasMessageContaining("exclusive consumer");
        assertThatThrownBy(() -> new Client().exclusive(2)).hasMessageContaining("partition");
    }

    @Test
    void shouldDivideThePartitionsAndTellWhoIsActive() throws Exception {
        Client a = new Client().join(1, QUEUE_ORDER_EXCLUSIVE, "a");
        publish(1, "x");
        HeldMessage held = a.messages.take();
        assertThat(a.notices.take()).isTrue();

        Client b = new Client().join(1, QUEUE_ORDER_EXCLUSIVE, "b");
        assertThat(a.notices.take()).isFalse();
        assertThat(b.notices.take()).isTrue();
        publish(1, "y");
        held.settle(Verdict.RELEASE);
        assertThat(b.keys(2)).containsExactly("x", "y");

        b.channel.close().get();
        assertThat(a.notices.take()).isTrue();
        assertThat(a.keys(2)).containsExactly("x", "y");
    }

    @Test
    void shouldCountNoFailureForAReconnectAndAcceptAfterIt() throws Exception {
        publish(1, "a", "b", "c", "d");
        Client before = new Client().join(1, QUEUE_ORDER_UNORDERED, "");
        before.keys(3);
        before.messages.take().settle(Verdict.REQUEUE);
        before.channel.close().get();

        Client after = new Client();
        after.channel.accept(topic + "::g", 1, List.of(1L), true).get();
        after.channel.accept(topic + "::g", 1, List.of(2L), false).get();

        HeldMessage left = after.join(1, QUEUE_ORDER_UNORDERED, "").messages.take();
        assertThat(left.place().offset()).isEqualTo(3);
        left.settle(Verdict.RELEASE);
        assertThat(after.messages.take().failureCount()).isEqualTo(1);
    }

    @Test
    void shouldChangeTheOrderOnlyOfAnUnusedGroup() throws Exception {
        Client shared = new Client().join(1, QUEUE_ORDER_UNORDERED, "");
        assertThatThrownBy(() -> new Client().join(0, QUEUE_ORDER_STICKY, "")).hasMessageContaining("another order");

        shared.channel.close().get();
        Client sticky = new Client().join(1, QUEUE_ORDER_STICKY, "");
        publish(1, "k", "k");
        assertThat(sticky.keys(2)).containsExactly("k", "k");

        call(
                QueueGroupServiceGrpc.getUpdateQueueGroupMethod(),
                UpdateQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName("g")
                        .setConfig(QueueConfig.newBuilder().setOrder(QUEUE_ORDER_KEYED))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("order"))
                        .build());
        assertThat(sticky.ended.get()).hasMessageContaining("another order");
        assertThatThrownBy(() -> new Client().exclusive(1)).hasMessageContaining("cannot change the order");
    }

    @Test
    void shouldEndOnlyTheConsumersOfThePartitionOfASeek() throws Exception {
        Client other = new Client().join(0, QUEUE_ORDER_UNORDERED, "");
        Client reading = new Client().join(1, QUEUE_ORDER_UNORDERED, "");
        Client full = new Client();
        full.credit.limit(0);
        full.join(1, QUEUE_ORDER_UNORDERED, "");
        publish(1, "a", "b");
        reading.messages.take().settle(Verdict.ACCEPT);
        reading.keys(1);

        call(
                QueueGroupServiceGrpc.getSeekQueueGroupMethod(),
                SeekQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName("g")
                        .addPartitions(1)
                        .setTo(Start.newBuilder().setEarliest(true))
                        .build());

        assertThat(List.of(reading.ended.get(), full.ended.get()))
                .allSatisfy(cause -> assertThat(cause).hasMessageContaining("new position"));
        assertThat(new Client().join(1, QUEUE_ORDER_UNORDERED, "").keys(2)).containsExactly("a", "b");
        publish(0, "c");
        assertThat(other.keys(1)).containsExactly("c");
    }

    @Test
    void shouldLetOnlyTheFirstInclusionSetThePosition() throws Exception {
        Client former = new Client().join(1, QUEUE_ORDER_UNORDERED, "");
        BrokerChannel channel = new Client().channel;
        assertThatThrownBy(channel.exclude(topic + "::g", 1, 0)::get).hasMessageContaining("other consumers");
        channel.exclude(topic + "::g", 1, 1).get();
        assertThat(former.ended.get()).hasMessageContaining("subscribe again");
        assertThatThrownBy(() -> new Client().join(1, QUEUE_ORDER_UNORDERED, ""))
                .hasMessageContaining("subscribe again");
        Start latest = Start.newBuilder().setLatest(true).build();

        publish(1, "before");
        channel.include(topic + "::g", 1, latest).get();
        publish(1, "after");
        channel.include(topic + "::g", 1, latest).get();

        assertThat(new Client().join(1, QUEUE_ORDER_UNORDERED, "").keys(1)).containsExactly("after");
    }

    private void publish(int partition, String... keys) {
        PublishRequest.Builder request =
                PublishRequest.newBuilder().setTopic(topic).setPartition(partition);
        for (String key : keys) {
            request.addRecordsBuilder().setKey(ByteString.copyFromUtf8(key));
        }
        call(LogServiceGrpc.getPublishMethod(), request.build());
    }

    private static <Q> void call(MethodDescriptor<Q, ?> method, Q request) {
        host.core().api().call(host.core().node().ownRequest(), method, request).join();
    }

    private static String key(HeldMessage message) {
        return message.takeRecord().getKey().toStringUtf8();
    }

    private final class Client implements MessageReceiver {
        final BlockingQueue<HeldMessage> messages = new LinkedBlockingQueue<>();
        final BlockingQueue<Boolean> notices = new LinkedBlockingQueue<>();
        final CompletableFuture<Refusal> ended = new CompletableFuture<>();
        final Credit credit = new Credit(100);
        final BrokerChannel channel = host.broker()
                .open(host.core().node()::ownRequest, DeclaredNames.ROOT, cause -> {})
                .join()
                .newChannel(new TestSocket().connection);

        Client exclusive(int partition) {
            return consume(true, new PartitionTerms(partition, QUEUE_ORDER_EXCLUSIVE, ""));
        }

        Client join(int partition, QueueOrder order, String name) {
            return consume(false, new PartitionTerms(partition, order, name));
        }

        private Client consume(boolean isExclusive, PartitionTerms terms) {
            channel.consume(topic + "::g", new ConsumerOptions("c", isExclusive, 0, List.of(credit)).in(terms), this)
                    .join();
            return this;
        }

        List<String> keys(int count) throws InterruptedException {
            List<String> keys = new ArrayList<>();
            while (keys.size() < count) {
                keys.add(key(messages.take()));
            }
            return keys;
        }

        @Override
        public CompletableFuture<?> receive(List<HeldMessage> batch) {
            messages.addAll(batch);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void activeChanged(boolean isActive) {
            notices.add(isActive);
        }

        @Override
        public void ended(Refusal cause) {
            ended.complete(cause);
        }
    }
}
