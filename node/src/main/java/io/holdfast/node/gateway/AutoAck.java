package io.holdfast.node.gateway;

import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;

/** Settles messages for AMQP and STOMP consumers that do not acknowledge them. */
public final class AutoAck {
    /** Smaller messages are accepted at once, which is cheaper. The buffers of the socket can lose as many of them as wait in the node. */
    private static final int LARGE_BYTES = 32 << 10;

    private AutoAck() {}

    /** A large message returns to its queue if the connection ends before the socket has taken it. On the event loop, after its frames. */
    public static void settle(HeldMessage sent, int bodyBytes, OutgoingBytes output) {
        if (output.hasEnded()) {
            sent.settle(Verdict.RELEASE);
        } else if (bodyBytes < LARGE_BYTES) {
            sent.settle(Verdict.ACCEPT);
        } else {
            sent.settleWhen(output.whenWritten().thenApply(isWritten -> isWritten ? Verdict.ACCEPT : Verdict.RELEASE));
        }
    }
}
