package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.MessageFormat.Addressed;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.raft.Peer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection on which another node sends. The thread that accepted it checks the greeting. From the first message on, the loop of that
 * message's group reads it. Each frame becomes a task of the loops that it concerns. The link stops reading while too many wait.
 */
final class AcceptedLink extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedLink.class);
    private static final long WAITING_BYTES_MAX = 16 << 20;
    /** The other node sends several frames a second. After this time without any, it has lost the connection. */
    private static final int SILENCE_SECONDS_MAX = 60;

    /** A read takes up to 64 KiB, so a turn takes about as much from a link as it may flush. */
    private static final int READS_PER_TURN_MAX = 128;

    private static final Pattern ADDRESS = Pattern.compile(".+:([0-9]{1,5})");
    private static final int PORT_MAX = 65_535;

    private final Peer self;
    private final String clusterId;
    private final Predicate<String> removedPeers;
    private final NodeLoops loops;
    private final AtomicLong waitingBytes = new AtomicLong();
    /** Name of the other node; empty until it has greeted. */
    private String from = "";

    private boolean isRefused;
    private boolean hasMessages;
    private boolean isOnLoop;

    private AcceptedLink(Peer self, String clusterId, Predicate<String> removedPeers, NodeLoops loops) {
        this.self = self;
        this.clusterId = clusterId;
        this.removedPeers = removedPeers;
        this.loops = loops;
    }

    /** Continues a connection after its preamble. */
    static void accept(Channel channel, Peer self, String clusterId, Predicate<String> removedPeers, NodeLoops loops) {
        channel.pipeline()
                .addLast(new ReadTimeoutHandler(SILENCE_SECONDS_MAX))
                .addLast(new LengthFieldBasedFrameDecoder(
                        Frames.BYTES_MAX, 0, Frames.LENGTH_BYTES, 0, Frames.LENGTH_BYTES))
                .addLast(new AcceptedLink(self, clusterId, removedPeers, loops));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
        if (isRefused) { // frames that arrived together with the bad one
            return;
        }
        int kind = frame.readByte();
        if (from.isEmpty()) {
            greet(kind, frame.nioBuffer());
        }
        if (removedPeers.test(from)) {
            throw new IOException(from + " was removed from the cluster");
        }
        loops.nodes().heard(from);
        if (kind == Frames.LEADERSHIPS) {
            loops.receiveLeaderships(from, Frames.readLeaderships(frame.nioBuffer()));
            context.writeAndFlush(context.alloc().buffer(1).writeByte(0));
        } else if (kind == Frames.MESSAGES && frame.isReadable()) {
            receive(context.channel(), frame);
        }
    }

    private void greet(int kind, ByteBuffer hello) throws IOException {
        if (kind != Frames.HELLO) {
            throw new IOException("the node has not said who it is");
        }
        String sender = Frames.readText(hello);
        String receiver = Frames.readText(hello);
        if (!receiver.equals(self.name())) { // it means an earlier incarnation, whose votes are lost
            throw new IOException(sender + " wants to talk to " + receiver + ", but this is " + self.name());
        }
        String address = Frames.readText(hello);
        Matcher port = ADDRESS.matcher(address);
        if (!port.matches() || Integer.parseInt(port.group(1)) > PORT_MAX) { // the loop would fail when it answers
            throw new IOException("the address of " + sender + " is not host:port");
        }
        String cluster = Frames.readText(hello);
        if (ClusterIds.differ(clusterId, cluster)) {
            throw new IOException(ClusterIds.refusal(clusterId, cluster));
        }
        loops.nodes().know(List.of(Peer.of(sender, address)));
        from = sender;
    }

    private void moveTo(GroupLoop loop, Channel channel) {
        ChannelPipeline pipeline = channel.pipeline();
        // A frame stays in the buffers of its reads until its entries are copied.
        pipeline.get(LengthFieldBasedFrameDecoder.class).setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        channel.config()
                .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
                .maxMessagesPerRead(READS_PER_TURN_MAX);
        pipeline.remove(ReadTimeoutHandler.class); // its timer belongs to this thread
        loop.links().sockets().adopt(channel, () -> {
            isOnLoop = true;
            pipeline.addFirst(new ReadTimeoutHandler(SILENCE_SECONDS_MAX));
        });
    }

    private void receive(Channel channel, ByteBuf content) throws IOException {
        int bytes = content.readableBytes();
        List<Addressed> messages = new ArrayList<>();
        while (content.isReadable()) {
            messages.add(MessageFormat.read(content));
        }
        if (!hasMessages) {
            hasMessages = true;
            moveTo(loops.of(messages.get(0).group()), channel);
        }
        if (waitingBytes.addAndGet(bytes) > WAITING_BYTES_MAX && isOnLoop) {
            channel.config().setAutoRead(false);
        }
        Map<GroupLoop, List<Addressed>> sorted = loops.sort(messages);
        AtomicInteger loopsLeft = new AtomicInteger(sorted.size());
        sorted.forEach((loop, its) -> loop.execute(() -> {
            its.forEach(one -> loop.receive(from, one.group(), one.message()));
            if (loopsLeft.decrementAndGet() == 0) {
                received(channel, bytes);
            }
        }));
    }

    /** Any loop. The task of the frame that stops the reading runs later, so the reading always continues. */
    private void received(Channel channel, int bytes) {
        if (waitingBytes.addAndGet(-bytes) <= WAITING_BYTES_MAX / 2
                && !channel.config().isAutoRead()) {
            try {
                channel.config().setAutoRead(true);
            } catch (RejectedExecutionException e) {
                LOG.debug("the loop that read from {} has ended", from);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        boolean isHostile = cause instanceof BufferUnderflowException || cause instanceof IndexOutOfBoundsException;
        if (context.channel().isActive()) {
            LOG.info(
                    "closing the connection with {}: {}",
                    context.channel().remoteAddress(),
                    isHostile ? "a frame is incomplete" : cause.toString());
        }
        isRefused = true;
        context.close();
    }
}
