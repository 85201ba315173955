package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.raft.GroupId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection on which this node sends to one other node. It is opened when there is something to send. Loop thread. */
final class NodeLink {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);
    private static final long RETRY_MS = 200;
    /** A frame that has reached this size is sent at once. */
    private static final int FRAME_BYTES = 1 << 20;

    /** Entries wait while so much has not left this node. */
    private static final long ENTRIES_WAITING_BYTES_MAX = 8L << 20;
    /** Entries also wait after so much in one turn. Otherwise a follower that catches up quickly could hold the loop. */
    private static final long BYTES_PER_TURN_MAX = 8L << 20;
    /** Messages other than entries are sent in any case. A node that does not take them any more is cut off. */
    private static final long WAITING_BYTES_MAX = 64L << 20;
    /**
     * A connection on which so many leaderships had no answer is replaced. They are sent once a second. A busy node may need some seconds
     * to encrypt a new connection.
     */
    private static final int UNANSWERED_MAX = 10;

    private final String name;
    private final Supplier<String> address;
    private final LinkConnector connector;
    private final DirectCommands directCommands;
    /** The groups whose entries wait until this link accepts them. */
    private final Set<GroupId> heldUp = new LinkedHashSet<>();

    private CompletableFuture<?> connecting = CompletableFuture.completedFuture(null);
    /** Null while there is no connection. */
    private @Nullable Channel channel;

    private long waitingBytes;
    private long turnBytes;
    private int unanswered;
    private long retryAtMs;
    private long usedMs;
    private @Nullable OutgoingFrame frame;
    /** Whether the frame has a message that must leave in this turn. */
    private boolean isUrgent;

    /** @param address host:port; empty while it is unknown */
    NodeLink(String name, Supplier<String> address, LinkConnector connector, DirectCommands directCommands) {
        this.name = name;
        this.address = address;
        this.connector = connector;
        this.directCommands = directCommands;
    }

    String name() {
        return name;
    }

    /** Whether the connection takes entries now. */
    boolean accepts() {
        return channel != null && waitingBytes < ENTRIES_WAITING_BYTES_MAX && turnBytes < BYTES_PER_TURN_MAX;
    }

    /** As {@link #accepts()}. If it does not, {@link #beginTurn} names the group once it does. */
    boolean accepts(GroupId group) {
        boolean accepts = accepts();
        if (!accepts) {
            heldUp.add(group);
        }
        return accepts;
    }

    /** @param resume receives the groups that may send their entries now */
    void beginTurn(Consumer<GroupId> resume) {
        turnBytes = 0;
        if (!heldUp.isEmpty() && accepts()) {
            heldUp.forEach(resume);
            heldUp.clear();
        }
    }

    /** Time at which this link was last used for a message. */
    long usedMs() {
        return usedMs;
    }

    /** Adds a message to the next frame. */
    void put(GroupId group, Message message) {
        usedMs = System.nanoTime() / 1_000_000;
        OutgoingFrame open = frame(Frames.MESSAGES);
        if (open != null) {
            MessageFormat.write(group, message, open);
            isUrgent |= !(message instanceof Message.Append append && append.isOnlyCommit());
            if (open.bytes() >= FRAME_BYTES) {
                flush();
            }
        }
    }

    /** Lets the next frame leave in this turn, because a reader waits for a commit in it. */
    void expedite() {
        isUrgent = true;
    }

    /** Tells the node that this one lives, and that it leads these groups. */
    void putLeaderships(Map<GroupId, Message.Leading> led) {
        flush();
        OutgoingFrame open = frame(Frames.LEADERSHIPS);
        if (open != null) {
            Frames.writeLeaderships(led, open.fields());
            flush();
            if (unanswered++ >= UNANSWERED_MAX) {
                LOG.info("closing the connection to {}: it does not answer", name);
                close();
            }
        }
    }

    /** Tells the node that this one lives. */
    void putSignOfLife() {
        frame(Frames.MESSAGES);
        flush();
    }

    private @Nullable OutgoingFrame frame(int kind) {
        if (channel == null) {
            connect();
            return null;
        }
        OutgoingFrame open = frame;
        if (open == null) {
            open = new OutgoingFrame(kind, directCommands);
            frame = open;
        }
        return open;
    }

    /**
     * Sends the frame, unless it only tells followers what is committed. No write waits for that, and a frame wakes the
     * receiver. Such a frame leaves with the next message or sign of life.
     */
    void flushIfUrgent() {
        if (isUrgent) {
            flush();
        }
    }

    private void flush() {
        isUrgent = false;
        if (frame == null) {
            return;
        }
        ByteBuf full = frame.finish();
        frame = null;
        Channel open = channel;
        if (open == null) {
            full.release();
            return;
        }
        int bytes = full.readableBytes();
        turnBytes += bytes;
        waitingBytes += bytes;
        if (waitingBytes > WAITING_BYTES_MAX) {
            LOG.warn("closing the connection to {}: it does not take messages any more", name);
            open.close();
        }
        open.writeAndFlush(full).addListener(done -> waitingBytes -= bytes);
    }

    void close() {
        flush();
        Channel open = channel;
        if (open != null) {
            open.close();
        }
    }

    private void connect() {
        long nowMs = System.nanoTime() / 1_000_000;
        String to = address.get();
        if (!connecting.isDone() || nowMs < retryAtMs || to.isEmpty()) {
            return;
        }
        retryAtMs = nowMs + RETRY_MS;
        connecting = connector.connect(name, to, this::connected);
    }

    private void connected(Channel opened) {
        unanswered = 0;
        channel = opened;
        opened.pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf answers) {
                unanswered = 0;
            }
        });
        opened.closeFuture()
                .addListener(
                        closed -> { // at once if the connection is closed already
                            channel = null;
                            LOG.debug("lost the connection to {}", name);
                        });
    }
}
