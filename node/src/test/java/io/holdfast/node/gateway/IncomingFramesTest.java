package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.MemoryOwner;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.TestResponses;
import io.holdfast.storage.log.DurableDirectory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncomingFramesTest {
    private static final int MEMORY = 1600;
    /** One owner cannot have two of these. */
    private static final int LARGE = 800;

    private static final int UPLOADS = 16 << 20;
    private static final int PICTURE = 1 << 20;
    private static final int PIECE = 16 << 10;
    /** An upload is the end of these bytes. */
    private static final byte[] CONTENT = new byte[4 * PICTURE];

    static {
        new Random(1).nextBytes(CONTENT);
    }

    private TestInbound inbound;
    private RequestMemory shared;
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
                int count = Math.min(left, PIECE);
                unsent -= count;
                channel.writeInbound(Unpooled.wrappedBuffer(CONTENT, CONTENT.length - unsent - count, count));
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

    @BeforeEach
    void createMemory(@TempDir Path data) {
        inbound = new TestInbound(UPLOADS, MEMORY, data.resolve("uploads"));
        shared = inbound.memory.requests();
    }

    @AfterEach
    void shouldReleaseAllUploads() {
        clients.forEach(client -> client.channel.close());
        assertThat(inbound.memory.uploads().used()).isZero();
        assertThat(inbound.files.used()).isZero();
        assertThat(inbound.folder.toFile().list()).isNullOrEmpty();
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
        inbound.allowFiles(64 * PICTURE);
        List<Client> slow =
                Stream.generate(() -> new Client().begin(PICTURE)).limit(40).toList();

        for (int tick = 0; tick < PICTURE / PIECE; tick++) {
            slow.forEach(client -> client.upload(PIECE));
            passTime();
            assertThat(inbound.used()).isLessThan(UPLOADS);
            if (tick % 20 == 0) {
                assertThat(new Client().begin(PICTURE).upload(PICTURE).requests).hasSize(1);
            }
        }

        assertThat(slow)
                .allMatch(
                        client -> Arrays.equals(client.requests.get(0), 0, PICTURE, CONTENT, 3 * PICTURE, 4 * PICTURE));
    }

    @Test
    void shouldEndUploadsThatOnlyTrickleWhileOthersWaitAndTheDiskIsFull() {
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
        assertThat(trickling.get(0).failure).hasMessageContaining("no memory or disk space");
    }

    @Test
    void shouldEndTheSlowestUploadsWhenTheFilesReachTheirLimit() {
        inbound.allowFiles(16 * PICTURE);
        for (int i = 0; i < 80; i++) {
            new Client().begin(PICTURE).upload(PICTURE / 2);
            passTime();
            assertThat(inbound.files.used()).isLessThanOrEqualTo(16 * PICTURE);
        }

        Client prompt = new Client().begin(4 * PICTURE);
        for (int tick = 0; tick < 10; tick++) {
            prompt.upload(4 * PICTURE);
            passTime();
        }

        assertThat(prompt.requests).hasSize(1);
        assertThat(clients.get(0).failure).hasMessageContaining("no memory or disk space");
        assertThat(clients.get(79).failure).isNull();
    }

    @Test
    void shouldServeAPromptUploadAmongBurstsThatReconnect() {
        inbound.allowFiles(64 * PICTURE);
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
    void shouldEndNoUploadThatMakesProgress() {
        List<Client> bursts = beginMoreThanFit();

        for (int tick = 0; tick < 400; tick++) {
            bursts.forEach(client -> client.upload(1));
            passTime();
        }

        assertThat(bursts).allMatch(Client::isRead);
    }

    @Test
    void shouldStopReadingWhileTheDiskStalls() {
        inbound.allowFiles(64 * PICTURE);
        Queue<Runnable> writes = new ArrayDeque<>();
        inbound.disk = writes::add;
        List<Client> bursts = beginMoreThanFit();

        inbound.pass(Duration.ofMinutes(1));
        assertThat(inbound.used()).isLessThan(UPLOADS / 2);
        assertThat(new Client().begin(PIECE).upload(PIECE).requests).hasSize(1);
        bursts.get(38).channel.close();
        inbound.disk = Runnable::run;
        writes.forEach(Runnable::run);
        passTime();

        assertThat(bursts.get(39).upload(PICTURE).requests).hasSize(1);
    }

    @Test
    void shouldEndAnUploadWhoseFileCannotBeWritten() throws IOException {
        Files.createFile(inbound.folder);

        assertThat(beginMoreThanFit().get(39).failure).hasMessageContaining("cannot store");
    }

    @Test
    void shouldEndAnUploadWhoseFileIsLost() throws IOException {
        Client client = beginMoreThanFit().get(39);
        DurableDirectory.deleteTree(inbound.folder);

        assertThat(client.upload(PICTURE).failure).hasMessageContaining("cannot store");
        assertThat(client.requests).isEmpty();
        assertThat(shared.used()).isZero();
    }

    @Test
    void shouldFreeASpilledRequestWhoseClientLeavesWhileItWaits() {
        Runnable release = inbound.exhaustRequests();

        beginMoreThanFit().get(39).upload(PICTURE).channel.close();
        release.run();

        assertThat(shared.used()).isZero();
    }

    private List<Client> beginMoreThanFit() {
        inbound.allowFiles(64 * PICTURE);
        return Stream.generate(() -> new Client().begin(PICTURE).upload(PICTURE / 2))
                .limit(40)
                .toList();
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
        inbound.allowFiles(64 * PICTURE);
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
