package io.holdfast.node.subject.live;

import io.holdfast.internal.v1.LinkBatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a gRPC stream between two nodes. gRPC calls it on the event loop of the connection, and the link sends on that loop too. So a
 * message changes its thread once on its way out, and not at all on its way in.
 */
abstract class GrpcWire implements Wire {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcWire.class);

    private final Executor fallback;
    private final long messageBytesMax;
    private volatile @Nullable Executor eventLoop;
    private volatile @Nullable Attached attached;
    /** Guarded by this object, as are the calls of gRPC. */
    private boolean isClosed;

    private record Attached(LivePeer peer, LiveLink link) {}

    GrpcWire(Executor fallback, long messageBytesMax) {
        this.fallback = fallback;
        this.messageBytesMax = messageBytesMax;
    }

    abstract void write(LinkBatch batch);

    abstract void abort();

    final boolean isAttached() {
        return attached != null;
    }

    final void attach(LivePeer peer) {
        attached = new Attached(peer, peer.linked(this, messageBytesMax));
    }

    final void received(LinkBatch batch) {
        if (eventLoop == null) {
            eventLoop = EventLoops.current();
        }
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
    }

    @Override
    public final void execute(Runnable task) {
        Executor loop = eventLoop;
        EventLoops.afterReads(loop, () -> {
            if ((loop == null || !accepts(loop, task)) && !accepts(fallback, task)) {
                LOG.debug("a link sends nothing more, because the node has stopped");
            }
        });
    }

    private static boolean accepts(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    @Override
    public final synchronized void send(LinkBatch batch) {
        if (!isClosed) {
            write(batch);
        }
    }

    @Override
    public final synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            abort();
        }
    }
}
