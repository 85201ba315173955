package io.holdfast.node.gateway.http;

import java.util.concurrent.Executor;

/** Ends {@link Pages#open} on the event loop. The connection then repeats that call on another thread. */
final class WouldBlock extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Executor executor;

    private WouldBlock(Executor executor) {
        super(null, null, false, false);
        this.executor = executor;
    }

    /** Returns only if the caller may block. */
    static void leaveEventLoop(RequestHead head, Executor executor) {
        if (head.socket().channel().eventLoop().inEventLoop()) {
            throw new WouldBlock(executor);
        }
    }

    Executor executor() {
        return executor;
    }
}
