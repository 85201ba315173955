package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** The body of a message that arrives in several commands. It is discarded when its connection closes. On the event loop. */
public interface PartialBody {
    /**
     * Copies the readable bytes.
     *
     * @throws Refusal OVERLOADED if the connection sends several bodies at once, and the node cannot hold them
     */
    void add(ByteBuf bytes);

    /** Passes the body on, as soon as the heap has room for it. No command is read until then. */
    void finish(Consumer<byte[]> then);
}
