package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.MemoryOwner;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.TestResponses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IncomingFramesTest {
    private static final int MEMORY = 1600;
    /** One owner cannot have two of these. */
    private static final int LARGE = 800;

    private static final int UPLOADS = 16 << 20;
    private static final int PICTURE = 1 << 20;
    private static final int PIECE = 16 << 10;

    private final TestInbound inbound = new TestInbound(UPLOADS, MEMORY);
    private final RequestMemory shared = inbound.memory.requests();
    private final List<Client> clients = new ArrayList<>();

    private final class Client implements IncomingFrames.Receiver {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final IncomingFrames frames = new IncomingFrames(
                new ClientSocket(channel, new UserConnections(), inbound.memory, TestResponses.ample()), this);
        final List<byte[]> requests = new ArrayList<>();
        final List<RequestMemory.Request> held = new ArrayList<>();
        Principal user = Principal.ANONYMOUS;
        boolean isKnown = true;
        boolean wantsMore = true;
        int unsent;
        Throwable failure;

        Client() {
            channel.freezeTime();
            channel.pipeline().addLast(frames, new ChannelInboundHandlerAdapter() {
                @Override
                public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                    failure = cause;
                    context.close();
                }
            });
            clients.add(this);
        }

        /** Sends up to so many bytes of the request, as far as they are read. A complete request is answered. */
        Client upload(int bytes) {
            for (int left = Math.min(bytes, unsent); left > 0 && isRead(); left -= PIECE) {
                unsent -= Math.min(left, PIECE);
                channel.writeInbound(Unpooled.wrappedBuffer(new byte[Math.min(left, PIECE)]));
            }
            held.forEach(RequestMemory.Request::end);
            return this;
        }

        Client begin(int bytes) {
            unsent = bytes;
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
            return channel.isOpen() && channel.config().isAutoRead();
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
        public CompletableFuture<RequestMemory.Request> reserve(int bytes) {
            return shared.reserve(MemoryOwner.of(user, 0), bytes);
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

    @AfterEach
    void shouldReleaseAllUploads() {
        clients.forEach(client -> client.channel.close());
        assertThat(inbound.memory.uploads().used()).isZero();
    }

    private void passTime() {
        inbound.tick();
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
        Runnable release = inbound.exhaustRequests();
        Client client = new Client().send(10);
        passTime();
        assertThat(client.requests).isEmpty();
        assertThat(client.isRead()).isFalse();

        release.run();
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
    void shouldHoldOnlyWhatHasArrivedAndEndAnUploadOnlyWhenItStalls() {
        Client slow = new Client().begin(PICTURE);
        for (int i = 0; i < 20; i++) {
            slow.upload(100);
            inbound.pass(Duration.ofSeconds(29));
            passTime();
        }
        assertThat(slow.failure).isNull();
        assertThat(inbound.used()).isBetween(2_000L, 3_000L);

        inbound.pass(Duration.ofSeconds(1));
        passTime();

        assertThat(slow.failure).hasMessageContaining("for 30 s");
        assertThat(inbound.used()).isZero();
    }

    @Test
    void shouldFinishSlowUploadsThatExceedTheMemoryAndServePromptOnesMeanwhile() {
        List<Client> slow =
                Stream.generate(() -> new Client().begin(PICTURE)).limit(40).toList();

        for (int tick = 0; tick < 3_000; tick++) {
            slow.forEach(client -> client.upload(PIECE));
            passTime();
            assertThat(inbound.used()).isLessThan(UPLOADS);
            if (tick % 500 == 20) {
                assertThat(new Client().begin(PICTURE).upload(PICTURE).requests).hasSize(1);
            }
        }

        assertThat(slow).allMatch(client -> client.requests.size() == 1);
    }

    @Test
    void shouldEndUploadsThatOnlyTrickleWhileOthersWait() {
        List<Client> trickling =
                Stream.generate(() -> new Client().begin(PICTURE)).limit(60).toList();
        Client prompt = new Client().begin(PICTURE);

        for (int tick = 0; tick < 60; tick++) {
            trickling.forEach(client -> client.upload(Math.max(1, client.unsent - PIECE)));
            prompt.upload(PICTURE);
            passTime();
            assertThat(inbound.used()).isLessThan(UPLOADS);
        }
        assertThat(prompt.requests).hasSize(1);

        for (int tick = 0; tick < 30; tick++) {
            trickling.forEach(client -> client.upload(1));
            passTime();
        }
        assertThat(trickling.get(0).failure).hasMessageContaining("others need its memory");
    }

    @Test
    void shouldServeAPromptUploadAmongBurstsThatReconnect() {
        int large = 4 * PICTURE;
        List<Client> bursts = new ArrayList<>();
        Stream.generate(() -> new Client().begin(large)).limit(80).forEach(bursts::add);
        Client prompt = new Client().begin(large);

        for (int tick = 0; tick < 160 && prompt.requests.isEmpty(); tick++) {
            for (Client client : bursts) {
                client.upload(Math.max(500, client.unsent - large + PICTURE / 4));
                if (bursts.indexOf(client) == 55) {
                    prompt.upload(large);
                }
            }
            passTime();
            bursts.replaceAll(client -> client.failure == null ? client : new Client().begin(large));
        }

        assertThat(prompt.requests).hasSize(1);
    }

    @Test
    void shouldNotBlameAClientForTheTimeThatItWaits() {
        Runnable release = inbound.exhaustRequests();
        Client client = new Client().begin(PICTURE).upload(PICTURE);

        inbound.pass(Duration.ofMinutes(5));
        release.run();
        passTime();

        assertThat(client.requests).hasSize(1);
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
        assertThat(stranger.begin(70_000).failure).hasMessageContaining("without credentials");
    }

    @Test
    void shouldKeepACrawlingUploadWhilePromptOnesFillTheMemory() {
        Client crawling = new Client().begin(PICTURE).upload(PICTURE / 2);
        List<Client> prompt = new ArrayList<>();

        for (int tick = 0; tick < 40; tick++) {
            if (tick == 20) {
                Stream.generate(() -> new Client().begin(PICTURE)).limit(40).forEach(prompt::add);
            }
            crawling.upload(2_000);
            prompt.forEach(client -> client.upload(PICTURE / 2));
            passTime();
        }

        assertThat(crawling.failure).isNull();
    }
}
