package io.holdfast.node.subject.live;

import io.holdfast.internal.v1.LinkBatch;

/** An ordered stream to another node, as a {@link LiveLink} uses it. Its owner passes what arrives to {@link LivePeer#receive}. */
interface Wire {
    /** Runs the task later, if possible on the thread that writes to the connection. Any thread. */
    void execute(Runnable task);

    /** Never blocks. Does nothing if the stream has ended. */
    void send(LinkBatch batch);

    void close();
}
