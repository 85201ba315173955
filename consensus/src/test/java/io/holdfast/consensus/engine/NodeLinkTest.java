package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.RaftTrio;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeLinkTest {
    /** After a long cut, TCP itself would use the dead connection for up to two minutes. */
    @Test
    void shouldReplaceAConnectionThatDoesNotAnswer() throws Exception {
        NodeLinks links = new NodeLinks(new Peer(1, "i", "127.0.0.1:1"), "cluster", (channel, host, port) -> {});
        try (ServerSocket other = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Peer peer = new Peer(2, "i", "127.0.0.1:" + other.getLocalPort());
            links.know(List.of(peer));
            NodeLink link = links.to(peer.name());
            try (Socket dead = connection(link, other);
                    InputStream received = dead.getInputStream()) {
                RaftTrio.await(link::accepts);
                for (int i = 0; i < 20; i++) {
                    link.putLeaderships(Map.of());
                }
                dead.setSoTimeout(60_000);
                received.transferTo(OutputStream.nullOutputStream()); // until the connection ends
            }
            try (Socket next = connection(link, other)) {
                assertThat(next.isConnected()).isTrue();
            }
        } finally {
            links.close();
        }
    }

    @Test
    void shouldSendNewsOfACommitWithTheNextMessage() throws Exception {
        NodeLinks links = new NodeLinks(new Peer(1, "i", "127.0.0.1:1"), "cluster", (channel, host, port) -> {});
        try (ServerSocket other = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Peer peer = new Peer(2, "i", "127.0.0.1:" + other.getLocalPort());
            links.know(List.of(peer));
            NodeLink link = links.to(peer.name());
            try (Socket socket = connection(link, other)) {
                RaftTrio.await(link::accepts);
                socket.setSoTimeout(60_000);
                DataInputStream received = new DataInputStream(socket.getInputStream());
                received.readLong(); // the preamble
                Message commit = new Message.Append(1, 5, 1, 5, false, List.of());
                Message probe = new Message.Append(1, 5, 1, 5, true, List.of());

                link.put(GroupId.ofPartition(1, 0), commit);
                links.flush();
                link.put(GroupId.ofPartition(1, 1), probe);
                links.flush();
                assertThat(nextMessages(received)).containsExactly(commit, probe);

                link.put(GroupId.ofPartition(1, 0), commit);
                link.putSignOfLife();
                assertThat(nextMessages(received)).containsExactly(commit);
            }
        } finally {
            links.close();
        }
    }

    /** The messages of the next frame that has any. */
    private static List<Message> nextMessages(DataInputStream received) throws IOException {
        List<Message> messages = new ArrayList<>();
        while (messages.isEmpty()) {
            ByteBuffer frame = ByteBuffer.wrap(received.readNBytes(received.readInt()));
            boolean hasMessages = frame.get() == Frames.MESSAGES;
            while (hasMessages && frame.hasRemaining()) {
                messages.add(MessageFormat.read(frame).message());
            }
        }
        return messages;
    }

    /** Uses the link until it has opened a new connection. */
    private static Socket connection(NodeLink link, ServerSocket other) throws IOException {
        other.setSoTimeout(50);
        for (int i = 0; i < 1000; i++) {
            link.putSignOfLife();
            try {
                return other.accept();
            } catch (SocketTimeoutException e) {
                continue; // the link may still have to notice that the previous connection has ended
            }
        }
        throw new AssertionError("the link has opened no connection");
    }
}
