package io.holdfast.node.subject.live;

import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.node.peer.GrpcTransport;
import io.holdfast.node.peer.PeerTransport;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a gRPC call to the {@link LivePeer} and the {@link LiveLink} for live messages. Any thread. */
abstract class LinkTransport<S> implements PeerTransport<LinkBatch> {
    private static final Logger LOG = LoggerFactory.getLogger(LinkTransport.class);

    final GrpcTransport<S> transport;
    private final long messageBytesMax;
    private volatile @Nullable Attached attached;

    private record Attached(LivePeer peer, LiveLink link) {}

    LinkTransport(Executor fallback, long messageBytesMax) {
        transport = new GrpcTransport<>(fallback);
        this.messageBytesMax = messageBytesMax;
    }

    final boolean isAttached() {
        return attached != null;
    }

    final void attach(LivePeer peer) {
        attached = new Attached(peer, peer.linked(this, this::execute, messageBytesMax));
    }

    final void received(LinkBatch batch) {
        Attached to = attached;
        if (to == null) {
            return;
        }
        try {
            to.peer.receive(to.link, batch);
        } catch (RuntimeException e) {
            LOG.warn("the link for live messages from node {} restarts after a failure", to.peer.node, e);
            to.peer.unlinked(to.link);
        }
    }

    final void ended() {
        Attached to = attached;
        if (to != null) {
            to.peer.unlinked(to.link);
        }
        close();
    }

    final void execute(Runnable task) {
        EventLoops.afterReads(transport.eventLoop(), () -> transport.execute(task));
    }

    @Override
    public final void close() {
        transport.close();
    }
}
