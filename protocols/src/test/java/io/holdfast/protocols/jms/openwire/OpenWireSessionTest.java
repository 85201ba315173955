package io.holdfast.protocols.jms.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataCommands;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RaiseFeatureLevelCommand;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.Takeovers;
import io.holdfast.node.message.BrokerDeclarations;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ContentMemory;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.protocols.jms.JmsContext;
import io.holdfast.protocols.queues.channel.ScriptedBroker;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.WireFormatInfo;
import org.apache.activemq.openwire.OpenWireFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Dialogues with a broker that answers when the test says so. */
class OpenWireSessionTest {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final BrowsedPage.Entry BROWSED = new BrowsedPage.Entry(BrokerMessage.EMPTY, 1);

    private final EmbeddedGateways node = new EmbeddedGateways(false);
    private final ScriptedBroker broker = new ScriptedBroker();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final OpenWireCodec codec = new OpenWireCodec(OpenWireCodec.VERSION_MAX);
    private final ConsumerInfo consumer =
            new ConsumerInfo(new ConsumerId(new SessionId(new ConnectionId("ID:test"), 1), 1));

    @BeforeEach
    void connect() throws IOException {
        apply(MetadataCommand.newBuilder()
                .setRegisterNode(RegisterNodeCommand.newBuilder()
                        .setNode(NodeRow.newBuilder().setNodeId(1).setFeatureLevel(FeatureLevel.THIRD))));
        apply(MetadataCommand.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevelCommand.newBuilder().setLevel(FeatureLevel.THIRD)));
        GatewayContext context = node.withRouter();
        channel.freezeTime();
        node.connectCommands(
                channel,
                new OpenWireGateway(
                        new JmsContext(
                                context,
                                (contexts, namespace, revoked) -> CompletableFuture.completedFuture(broker.session),
                                new ContentMemory(MemoryShare.of(1 << 20)),
                                context.newMetrics("openwire")),
                        new Takeovers(node.node)));
        WireFormatInfo format = new WireFormatInfo();
        format.setVersion(OpenWireCodec.VERSION_MAX);
        say(format);
        say(new ConnectionInfo(new ConnectionId("ID:test")));
        read();
        consumer.setDestination(new ActiveMQQueue("q"));
    }

    private void apply(MetadataCommand.Builder command) throws IOException {
        MetadataImage image = node.node.state().image();
        node.node
                .state()
                .publish(MetadataCommands.apply(
                        image, image.version() + 1, 0, command.build(), MetadataReply.newBuilder()));
    }

    @AfterEach
    void disconnect() {
        channel.finishAndReleaseAll();
    }

    private void say(Command command) {
        channel.writeInbound(
                Unpooled.wrappedBuffer(codec.write(command, ByteString.EMPTY).toByteArray()));
        channel.runPendingTasks();
    }

    private List<Object> read() throws IOException {
        channel.runPendingTasks();
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            all.writeBytes(bytes);
            bytes.release();
        }
        List<Object> commands = new ArrayList<>();
        while (all.isReadable()) {
            commands.add(new OpenWireFormat(OpenWireCodec.VERSION_MAX).unmarshal(new ByteBufInputStream(all)));
        }
        return commands;
    }

    private List<Object> complete(Object result) throws IOException {
        broker.lastRequest().complete(result);
        return read();
    }

    @ParameterizedTest
    @EnumSource(names = {"ERROR_REASON_OVERLOADED", "ERROR_REASON_QUOTA_EXCEEDED"})
    void shouldGoOnBrowsingAfterAShortage(ErrorReason reason) throws IOException {
        consumer.setBrowser(true);
        consumer.setPrefetchSize(10);
        say(consumer);
        assertThat(complete(new BrowsedPage(List.of(BROWSED), "second"))).hasSize(1);

        broker.lastRequest().completeExceptionally(Refusal.of(reason, "try again"));
        assertThat(read()).isEmpty();
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        read();

        assertThat(broker.calls).containsExactly("browse ", "browse second", "browse second");
        assertThat(complete(new BrowsedPage(List.of(BROWSED), "")))
                .map(command -> ((MessageDispatch) command).getMessage() != null)
                .containsExactly(true, false);
    }

    @Test
    void shouldForgetAConsumerThatTheNodeHasEnded() throws IOException {
        say(consumer);
        complete((QueueConsumer) () -> DONE);
        broker.receiver.ended(Refusal.of(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND, "declare it again"));
        read();

        say(consumer);

        assertThat(broker.calls).containsExactly("consume q", "consume q");
    }

    @Test
    void shouldKeepOnlyTheLastOfManyPulls() throws IOException {
        List<CompletableFuture<Void>> drains = new ArrayList<>();
        say(consumer);
        complete(new QueueConsumer() {
            @Override
            public CompletableFuture<Void> cancel() {
                return DONE;
            }

            @Override
            public CompletableFuture<Void> drained() {
                drains.add(new CompletableFuture<>());
                return drains.get(drains.size() - 1);
            }
        });
        MessagePull pull = new MessagePull();
        pull.setConsumerId(consumer.getConsumerId());
        pull.setTimeout(-1);

        IntStream.range(0, 5).forEach(i -> say(pull));

        assertThat(drains).hasSize(1);
        drains.get(0).complete(null);
        assertThat(read()).as("a message can have come before the last pull").isEmpty();
        drains.get(1).complete(null);
        assertThat(read()).singleElement().isInstanceOf(MessageDispatch.class);
    }

    @Test
    void shouldDeleteTheQueueOfARefusedSubscriber() throws IOException {
        consumer.setDestination(new ActiveMQTopic("news"));
        say(consumer);
        complete(new BrokerDeclarations.Declared("own", QueueCounts.getDefaultInstance()));
        complete(null);

        refuse("no consumer");

        assertThat(broker.calls).endsWith("consume own", "deleteQueue own");
        assertThat(refuse("no deletion"))
                .map(error -> ((ConnectionError) error).getException().getMessage())
                .containsExactly("no consumer");
    }

    @Test
    void shouldReportARefusalBeforeItEndsTheBrowser() throws IOException {
        consumer.setBrowser(true);
        consumer.setPrefetchSize(10);
        say(consumer);
        complete(new BrowsedPage(List.of(BROWSED), "second"));

        assertThat(refuse("revoked"))
                .hasExactlyElementsOfTypes(ConnectionError.class, MessageDispatch.class, ConsumerControl.class);
    }

    private List<Object> refuse(String why) throws IOException {
        broker.lastRequest().completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, why));
        return read();
    }
}
