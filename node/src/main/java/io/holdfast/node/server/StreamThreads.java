package io.holdfast.node.server;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.holdfast.node.task.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread for the events of one call of a client: the pool, unless its operation asks for the event loop. The call begins on the
 * pool, because a password takes long. gRPC keeps the events in order. Any thread.
 */
final class StreamThreads extends ServerStreamTracer implements Executor {
    private static final Context.Key<StreamThreads> KEY = Context.key("threads");

    private final Executor pool;
    private final boolean isCompressed;
    private volatile BooleanSupplier isQuick = () -> false;

    private StreamThreads(Executor pool, boolean isCompressed) {
        this.pool = pool;
        this.isCompressed = isCompressed;
    }

    static Factory factory(Executor pool) {
        return new Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new StreamThreads(pool, CallMemory.isCompressed(headers));
            }
        };
    }

    /** While gRPC starts a call. Null on the port for other nodes. */
    static @Nullable StreamThreads ofCurrentCall() {
        return KEY.get();
    }

    void useEventLoopWhile(BooleanSupplier condition) {
        if (!isCompressed) {
            isQuick = condition;
        }
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void execute(Runnable events) {
        if (isQuick.getAsBoolean() && EventLoop.isCurrent()) {
            events.run();
        } else {
            pool.execute(events);
        }
    }
}
