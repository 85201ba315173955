package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.RaftTrio;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The thread of the test is the loop. */
class NodeLinkTest {
    private static final GroupId GROUP = GroupId.ofPartition(1, 0);
    private static final int TLS_HANDSHAKE = 22;

    private final List<GroupId> resumed = new ArrayList<>();
    private NodeLinks links;
    private ServerSocket other;

    private NodeLink link(LinkOpener opener) throws IOException {
        links = new NodeLinks(new Peer(1, "i", "127.0.0.1:1"), "cluster", new KnownNodes(), opener);
        links.sockets().belongTo(Thread.currentThread());
        other = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Peer peer = new Peer(2, "i", "127.0.0.1:" + other.getLocalPort());
        links.nodes().know(List.of(peer));
        return links.to(peer.name());
    }

    private interface Scene {
        void play(NodeLink link) throws Exception;
    }

    /** JUnit may call other methods on other threads, which must not close the sockets. */
    private void withLink(LinkOpener opener, Scene scene) throws Exception {
        NodeLink link = link(opener);
        try {
            scene.play(link);
        } finally {
            links.disconnect();
        }
    }

    private void withLink(Scene scene) throws Exception {
        withLink((channel, host, port) -> {}, scene);
    }

    @AfterEach
    void close() throws IOException {
        links.close();
        other.close();
    }

    /** After a long cut, TCP itself would use the dead connection for up to two minutes. */
    @Test
    void shouldReplaceAConnectionThatDoesNotAnswer() throws Exception {
        withLink(link -> {
            try (Socket dead = connection(link)) {
                awaitAccepting(link);
                for (int i = 0; i < 20; i++) {
                    link.putLeaderships(Map.of());
                }
                dead.getInputStream().transferTo(OutputStream.nullOutputStream()); // until the connection ends
            }
            try (Socket next = connection(link)) {
                assertThat(next.isConnected()).isTrue();
            }
        });
    }

    @Test
    void shouldSendNewsOfACommitWithTheNextMessage() throws Exception {
        withLink(link -> {
            try (Socket socket = connection(link)) {
                DataInputStream received = afterPreamble(link, socket);
                Message commit = new Message.Append(1, 5, 1, 5, false, List.of());
                Message probe = new Message.Append(1, 5, 1, 5, true, List.of());

                link.put(GROUP, commit);
                links.flush();
                link.put(GroupId.ofPartition(1, 1), probe);
                links.flush();
                assertThat(nextMessages(received)).containsExactly(commit, probe);

                link.put(GROUP, commit);
                link.putSignOfLife();
                assertThat(nextMessages(received)).containsExactly(commit);
            }
        });
    }

    @Test
    void shouldSendNewsOfACommitAtOnceToAFollowerThatAwaitsIt() throws Exception {
        withLink(link -> {
            try (Socket socket = connection(link)) {
                DataInputStream received = afterPreamble(link, socket);
                Message answer = new Message.Appended(1, 5, 5, 4).awaitingCommits();
                Message commit = new Message.Append(1, 5, 1, 5, false, List.of());

                link.put(GROUP, answer);
                links.flush();
                link.put(GROUP, commit);
                link.expedite();
                links.flush();

                assertThat(nextMessages(received)).containsExactly(answer);
                assertThat(nextMessages(received)).containsExactly(commit);
            }
        });
    }

    /** Groups have entries with the same index and term, and a message may be sent again. */
    @Test
    void shouldSendEntriesOfAllSizesInOneFrame() throws Exception {
        withLink(link -> {
            try (Socket socket = connection(link)) {
                DataInputStream received = afterPreamble(link, socket);
                Entry members = Entry.ofMembers(4, 1, Members.of(Set.of("1-i")));
                Message first = append(entry(1, 5_000), entry(2, 0), entry(3, 10), members, entry(5, 70_000));
                Message second = append(entry(1, 6_000));

                link.put(GROUP, first);
                link.put(GroupId.ofPartition(1, 1), second);
                link.put(GROUP, first);
                links.flush();

                assertThat(whileTurning(() -> nextMessages(received))).containsExactly(first, second, first);
            }
        });
    }

    @Test
    void shouldHoldEntriesBackUntilAPausedNodeReadsAgain() throws Exception {
        withLink(link -> {
            try (Socket socket = connection(link)) {
                DataInputStream received = afterPreamble(link, socket);
                Message large = append(entry(1, 1 << 20));
                int sent = 0;
                for (; link.accepts(GROUP); sent++) {
                    assertThat(sent).as("MiB in this node and in the sockets").isLessThan(100);
                    link.put(GROUP, large);
                    links.flush();
                    turn();
                }
                assertThat(resumed).isEmpty();

                for (int i = 0; i < sent; i++) {
                    assertThat(whileTurning(() -> nextMessages(received))).containsExactly(large);
                }
                turn();

                assertThat(resumed).containsExactly(GROUP);
            }
        });
    }

    @Test
    void shouldSendOnlySomeMegabytesInOneTurnToANodeThatReadsQuickly() throws Exception {
        withLink(link -> {
            try (Socket socket = connection(link)) {
                DataInputStream received = afterPreamble(link, socket);
                Message large = append(entry(1, 1 << 20));
                for (int i = 0; i < 8; i++) {
                    assertThat(link.accepts(GROUP)).isTrue();
                    link.put(GROUP, large);
                    whileTurning(() -> nextMessages(received));
                }
                assertThat(link.accepts(GROUP)).isFalse();

                turn();

                assertThat(resumed).containsExactly(GROUP);
            }
        });
    }

    @Test
    void shouldShakeHandsWithoutTheLoop() throws Exception {
        SslContext tls = SslContextBuilder.forClient().build();
        withLink((channel, host, port) -> channel.pipeline().addLast(tls.newHandler(channel.alloc())), link -> {
            try (Socket silent = connection(link)) {
                assertThat(silent.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
                turn();
                assertThat(link.accepts()).isFalse();
            }
            try (Socket next = connection(link)) {
                assertThat(next.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
            }
        });
    }

    private static Message append(Entry... entries) {
        return new Message.Append(1, 0, 0, 0, false, List.of(entries));
    }

    private static Entry entry(long index, int bytes) {
        byte[] command = new byte[bytes];
        new Random(bytes).nextBytes(command);
        return new Entry(index, 1, null, ByteBuffer.wrap(command));
    }

    private void turn() {
        links.sockets().poll(0, () -> true);
        links.beginTurn(resumed::add);
    }

    /** Lets another thread read, while this one writes what the socket takes. */
    private <T> T whileTurning(Callable<T> reading) throws Exception {
        FutureTask<T> result = new FutureTask<>(reading);
        new Thread(result).start();
        while (!result.isDone()) {
            links.sockets().poll(1, () -> true);
        }
        return result.get();
    }

    private void awaitAccepting(NodeLink link) throws InterruptedException {
        RaftTrio.await(() -> {
            turn();
            return link.accepts();
        });
    }

    private DataInputStream afterPreamble(NodeLink link, Socket socket) throws Exception {
        awaitAccepting(link);
        DataInputStream received = new DataInputStream(socket.getInputStream());
        assertThat(received.readLong()).isEqualTo(Frames.PREAMBLE);
        return received;
    }

    /** The messages of the next frame that has any. */
    private static List<Message> nextMessages(DataInputStream received) throws IOException {
        List<Message> messages = new ArrayList<>();
        while (messages.isEmpty()) {
            ByteBuf frame = Unpooled.wrappedBuffer(received.readNBytes(received.readInt()));
            boolean hasMessages = frame.readByte() == Frames.MESSAGES;
            while (hasMessages && frame.isReadable()) {
                messages.add(MessageFormat.read(frame).message());
            }
        }
        return messages;
    }

    /** Uses the link until it has opened a new connection. */
    private Socket connection(NodeLink link) throws IOException {
        other.setSoTimeout(50);
        for (int i = 0; i < 1000; i++) {
            turn();
            link.putSignOfLife();
            try {
                Socket accepted = other.accept();
                accepted.setSoTimeout(60_000);
                return accepted;
            } catch (SocketTimeoutException e) {
                continue; // the link may still have to notice that the previous connection has ended
            }
        }
        throw new AssertionError("the link has opened no connection");
    }
}
