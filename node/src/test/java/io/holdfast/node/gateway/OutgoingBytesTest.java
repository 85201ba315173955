package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.LiveLimits;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.subject.live.LiveBus;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutgoingBytesTest {
    private static final int MIB = 1 << 20;
    private static final byte[] HEAD = {1, 2};
    private static final byte[] MIDDLE = {3};

    private final MemoryBudget budget = TestMemory.ofDefaultNode();
    private final LiveBus bus = new LiveBus(new LiveLimits(1, MIB, MIB), budget, new MetricRegistry());
    private final MemoryShare buffers = MemoryShare.of(MIB);
    private long nanos;
    private final SocketMemory sockets = new SocketMemory(buffers, () -> nanos);
    private final List<Client> clients = new ArrayList<>();

    /** Its socket takes nothing until it reads. */
    private final class Client extends EmbeddedChannel {
        final OutgoingBytes output = new OutgoingBytes(this, null, bus::openBacklog, sockets, () -> {});
        private boolean isReading;

        Client() {
            super(new ChannelInboundHandlerAdapter());
            closeFuture().addListener(closed -> output.discard());
            clients.add(this);
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer waiting) throws Exception {
            if (isReading) {
                super.doWrite(waiting);
            }
        }

        byte[] readAll() {
            isReading = true;
            output.sendLater();
            runPendingTasks();
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (ByteBuf bytes = readOutbound(); bytes != null; bytes = readOutbound()) {
                all.writeBytes(ByteBufUtil.getBytes(bytes));
                bytes.release();
            }
            return all.toByteArray();
        }
    }

    private static byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    @AfterEach
    void checkThatAllIsReleased() {
        clients.forEach(Client::finishAndReleaseAll);
        assertThat(buffers.used()).isZero();
        assertThat(budget.share(MemoryUse.LIVE).used()).isZero();
    }

    @Test
    void shouldAcceptALargeMessageWithoutAcknowledgementOnlyWhenItHasLeft() {
        Client client = new Client();
        List<HeldMessage.Verdict> verdicts = new ArrayList<>();

        deliverWithAutoAck(client, verdicts);
        assertThat(verdicts).isEmpty();
        client.readAll();
        client.isReading = false;
        deliverWithAutoAck(client, verdicts);
        client.close();

        assertThat(verdicts).containsExactly(HeldMessage.Verdict.ACCEPT, HeldMessage.Verdict.RELEASE);
    }

    private static void deliverWithAutoAck(Client client, List<HeldMessage.Verdict> verdicts) {
        client.output.delivery(HEAD, List.of(ByteString.copyFrom(bytes(MIB))));
        HeldMessage held = new HeldMessage() {
            @Override
            public BrokerMessage message() {
                throw new AssertionError("it was passed on");
            }

            @Override
            public int deliveryCount() {
                return 1;
            }

            @Override
            public void settle(Verdict verdict) {
                verdicts.add(verdict);
            }
        };
        AutoAck.settle(held, MIB, client.output);
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 100_000})
    void shouldSendAMessageToAllSubscribersThoughItsCopiesWouldNotFit(int size) {
        byte[] body = bytes(size);

        for (int i = 0; i < 100; i++) {
            Client client = new Client();
            assertThat(client.output.message(HEAD, MIDDLE, body)).isTrue();
            client.output.answer(HEAD);
            client.runPendingTasks();
        }

        assertThat(buffers.used()).isLessThan(MIB / 2);
        clients.subList(0, 50)
                .forEach(client -> assertThat(client.readAll()).isEqualTo(Bytes.concat(HEAD, MIDDLE, body, HEAD)));
    }

    @Test
    void shouldHaveNoRoomAndNotFinishUntilABodyHasLeft() {
        Client client = new Client();
        byte[] body = bytes(50_000);
        client.output.delivery(HEAD, List.of(ByteString.copyFrom(body), ByteString.copyFrom(MIDDLE)));

        assertThat(client.output.finish().isDone()).isFalse();
        CompletableFuture<Void> room = client.output.whenRoom();
        assertThat(room).isNotDone();

        assertThat(client.readAll()).isEqualTo(Bytes.concat(HEAD, body, MIDDLE));
        assertThat(room).isDone();
        assertThat(client.output.finish().isSuccess()).isTrue();
    }

    @Test
    void shouldCloseTheConnectionsThatHaveWaitedLongestWhenTheBuffersAreFull() {
        Client idle = new Client();

        for (int i = 0; i < 30; i++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            new Client().output.answer(new byte[100_000]);
            clients.forEach(Client::runPendingTasks);
            assertThat(buffers.used()).isLessThanOrEqualTo(MIB);
        }

        assertThat(idle.isActive()).isTrue();
        assertThat(clients.subList(1, 20)).noneMatch(Client::isActive);
        assertThat(clients.subList(25, 31)).allMatch(Client::isActive);
    }
}
