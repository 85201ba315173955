package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IncomingFramesTest {
    private static final int MEMORY = 1600;
    /** Two of these do not fit the memory for large requests. */
    private static final int LARGE = 2000;

    private final RequestMemory shared = new RequestMemory(MEMORY);
    private final List<Runnable> timed = new ArrayList<>();
    private final ArrivalMemory memory = new ArrivalMemory(shared, (task, nanos) -> timed.add(task));
    private final List<Client> clients = new ArrayList<>();

    private final class Client implements IncomingFrames.Receiver {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final IncomingFrames frames = new IncomingFrames(channel, memory, this);
        final List<byte[]> requests = new ArrayList<>();
        final List<RequestMemory.Request> held = new ArrayList<>();
        Principal user = Principal.ANONYMOUS;
        boolean isKnown = true;
        boolean wantsMore = true;

        Client() {
            channel.freezeTime();
            channel.pipeline().addLast(frames);
            clients.add(this);
        }

        Client begin(int bytes) {
            channel.writeInbound(Unpooled.buffer().writeInt(bytes));
            return this;
        }

        Client send(int bytes) {
            begin(bytes).channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
            return this;
        }

        /** Reads these bytes as a socket does. Returns how many the buffer could have taken. */
        int read(int... bytes) {
            ByteBuf buffer = channel.unsafe().recvBufAllocHandle().allocate(channel.alloc());
            int room = buffer.writableBytes();
            for (int one : bytes) {
                buffer.writeByte(one);
            }
            channel.writeInbound(buffer);
            return room;
        }

        Client as(String name) {
            user = Principal.ofUser(name);
            return this;
        }

        void answer() {
            held.remove(0).end();
            passTime();
        }

        boolean isRead() {
            return channel.config().isAutoRead();
        }

        @Override
        public int frameBytes(ByteBuf head) {
            return head.readableBytes() < Integer.BYTES ? 0 : head.readInt();
        }

        @Override
        public boolean isKnown() {
            return isKnown;
        }

        @Override
        public Principal sender() {
            return user;
        }

        @Override
        public boolean wantsMore() {
            return wantsMore;
        }

        @Override
        public void receive(ByteBuf request, RequestMemory.Request reserved) {
            requests.add(ByteBufUtil.getBytes(request));
            request.release();
            held.add(reserved);
        }
    }

    private void passTime() {
        List<Runnable> due = List.copyOf(timed);
        timed.clear();
        due.forEach(Runnable::run);
        clients.forEach(client -> client.channel.runPendingTasks());
    }

    @Test
    void shouldJoinRequestsThatArriveByteByByte() {
        Client client = new Client();
        for (byte one : new byte[] {0, 0, 0, 2, 7, 8, 0, 0, 0, 1, 9}) {
            client.channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {one}));
        }
        assertThat(client.requests).containsExactly(new byte[] {7, 8}, new byte[] {9});
    }

    @Test
    void shouldReadTheRestOfARequestIntoItsOwnBuffer() {
        Client client = new Client();
        client.read(0, 0, 0, 4, 1);

        assertThat(client.read(2)).as("room for the read").isEqualTo(3);
        assertThat(client.read(3, 4)).isEqualTo(2);
        client.read(0, 0, 0, 1, 9);

        assertThat(client.requests).containsExactly(new byte[] {1, 2, 3, 4}, new byte[] {9});
    }

    @Test
    void shouldWaitForMemoryThatAnotherProtocolUses() {
        RequestMemory.Request other = shared.request(Principal.ANONYMOUS);
        other.take(MEMORY);
        Client client = new Client().send(10);
        passTime();
        assertThat(client.requests).isEmpty();
        assertThat(client.isRead()).isFalse();

        other.end();
        passTime();
        assertThat(client.requests).hasSize(1);
        assertThat(client.isRead()).isTrue();
    }

    @Test
    void shouldReadLargeRequestsInTurnAndSmallOnesMeanwhile() {
        Client first = new Client().send(LARGE);
        Client second = new Client().send(LARGE);
        Client third = new Client().send(LARGE / 2); // it would fit
        Client small = new Client().send(10);
        passTime();
        assertThat(clients).filteredOn(one -> !one.requests.isEmpty()).containsExactly(first, small);

        first.answer();
        assertThat(second.requests).hasSize(1);
        assertThat(third.requests).hasSize(1);
    }

    @Test
    void shouldNotMakeOthersWaitForAUserThatHasItsShare() {
        new Client().as("anna").send(LARGE);
        Client again = new Client().as("anna").send(LARGE);
        Client other = new Client().as("bert").send(LARGE / 2);
        passTime();
        assertThat(again.requests).isEmpty();
        assertThat(other.requests).hasSize(1);
    }

    @Test
    void shouldTakeTheMemoryFromARequestThatDoesNotArrive() {
        Client silent = new Client().begin(LARGE);
        Client gone = new Client().begin(LARGE);
        Client next = new Client().send(LARGE);
        gone.channel.close();

        silent.channel.advanceTimeBy(31, TimeUnit.SECONDS);
        silent.channel.runPendingTasks();
        passTime();

        assertThatThrownBy(silent.channel::checkException).hasMessageContaining("did not arrive within 30 s");
        assertThat(next.requests).hasSize(1);
    }

    @Test
    void shouldFinishARequestButBeginNoOtherWhileMuchIsUnanswered() {
        Client client = new Client().begin(2);
        client.wantsMore = false;
        client.frames.resume();
        assertThat(client.isRead()).isTrue();

        client.channel.writeInbound(Unpooled.buffer().writeShort(0).writeInt(50));
        assertThat(client.isRead()).isFalse();
        assertThat(shared.used()).isEqualTo(2);

        client.wantsMore = true;
        client.frames.resume();
        assertThat(client.isRead()).isTrue();
        client.channel.close();
        assertThat(shared.used()).isEqualTo(2);
    }

    @Test
    void shouldRefuseALargeRequestOfAClientWithoutCredentials() {
        Client stranger = new Client();
        stranger.isKnown = false;
        assertThatThrownBy(() -> stranger.begin(70_000)).hasMessageContaining("without credentials");
    }
}
