package io.holdfast.node.server;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports of a node, the connections that they accept, and the connections of Raft to other nodes. {@link #cut} ends them as the kernel
 * ends the sockets of a killed process. Any thread.
 */
public final class NodeSockets {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSockets.class);
    private static final long LOOP_WAIT_SECONDS = 10;

    private final Set<Channel> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCut;

    /** Call it before the port is bound, or the connection is made. The connections that a port accepts are added too. */
    public <C extends Channel> C add(C socket) {
        open.add(socket); // before the check, so that either this call or the cut sees the other
        socket.closeFuture().addListener(closed -> open.remove(socket));
        if (socket instanceof ServerChannel) {
            socket.pipeline().addFirst(new Accepted());
        } else if (isCut && socket.parent() != null) {
            shutDown(socket);
        } else if (isCut) {
            socket.pipeline().addFirst(new Unreachable());
        }
        return socket;
    }

    /**
     * Ends all present and future connections without a further byte, and closes the ports.
     *
     * @param whileUnnoticed runs before the node can react to the loss of its clients, for example by ending their sessions
     */
    public void cut(Runnable whileUnnoticed) {
        CountDownLatch resume = new CountDownLatch(1);
        try {
            suspendLoopsOfAccepted(resume);
            isCut = true;
            open.forEach(NodeSockets::shutDown);
            open.stream().filter(ServerChannel.class::isInstance).forEach(Channel::close);
            whileUnnoticed.run();
        } finally {
            resume.countDown();
        }
    }

    private void suspendLoopsOfAccepted(CountDownLatch resume) {
        List<EventLoop> loops = open.stream()
                .filter(socket -> socket.parent() != null && socket.isRegistered())
                .map(Channel::eventLoop)
                .distinct()
                .toList();
        CountDownLatch suspended = new CountDownLatch(loops.size());
        for (EventLoop loop : loops) {
            try {
                loop.execute(() -> {
                    suspended.countDown();
                    Uninterruptibles.awaitUninterruptibly(resume);
                });
            } catch (RejectedExecutionException hasEnded) {
                suspended.countDown();
            }
        }
        if (!Uninterruptibles.awaitUninterruptibly(suspended, LOOP_WAIT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("an event loop is busy, and may notice that its connections are cut");
        }
    }

    /** Bypasses Netty, whose handlers would say goodbye. Netty closes the socket when it reads the end of the input. */
    private static void shutDown(Channel socket) {
        if (((AbstractNioChannel) socket).unsafe().ch() instanceof SocketChannel connection) {
            try {
                if (connection.isConnected()) {
                    connection.shutdownOutput().shutdownInput();
                } else {
                    connection.close();
                }
            } catch (IOException e) {
                LOG.debug("{} has ended already: {}", socket, e.toString());
            }
        }
    }

    private final class Accepted extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object connection) {
            context.fireChannelRead(add((Channel) connection));
        }
    }

    private static final class Unreachable extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise connected) {
            connected.setFailure(new ConnectException("the node is halted"));
        }
    }
}
