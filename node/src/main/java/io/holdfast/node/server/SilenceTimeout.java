package io.holdfast.node.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Closes the connection of a gRPC client that answers no ping. It replaces gRPC's timeout, which is the same for all connections, and so
 * cannot wait for a client whose handler occupies its only thread.
 */
final class SilenceTimeout extends IdleStateHandler {
    static final Duration PING_AFTER = Duration.ofSeconds(30);
    static final Duration PING_TIMEOUT = Duration.ofSeconds(10);

    private final BooleanSupplier mayBeSilent;

    SilenceTimeout(BooleanSupplier mayBeSilent) {
        super(PING_AFTER.plus(PING_TIMEOUT).toSeconds(), 0, 0, TimeUnit.SECONDS);
        this.mayBeSilent = mayBeSilent;
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (!mayBeSilent.getAsBoolean()) {
            BoundedServerChannel.closeAtOnce(context.channel());
        }
    }
}
