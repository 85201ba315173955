package io.holdfast.consensus.engine;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The connections that the loop reads and writes itself, without blocking. Other threads establish them, because a name lookup or a
 * handshake of TLS can take long. {@link #wake} and {@link #adopt} are for any thread, everything else for the loop.
 */
final class LoopSockets {
    private final AtomicBoolean mayWait = new AtomicBoolean();
    private final ManualIoEventLoop events = new ManualIoEventLoop(null, NioIoHandler.newFactory()) {
        @Override
        protected boolean canBlock() {
            return mayWait.get();
        }
    };
    private boolean isClosed;

    /** Names the thread of the loop. Call it once, before {@link #poll}. */
    void belongTo(Thread loop) {
        events.setOwningThread(loop);
    }

    /**
     * Reads what has arrived, and writes what the sockets did not take before. If there is nothing to do, it waits for some time.
     *
     * @param isIdle whether the loop has no other work. A thread that changes the answer calls {@link #wake} afterwards
     */
    void poll(long waitMs, BooleanSupplier isIdle) {
        mayWait.set(true);
        if (waitMs > 0 && isIdle.getAsBoolean()) {
            events.run(TimeUnit.MILLISECONDS.toNanos(waitMs));
        } else {
            mayWait.set(false);
            events.runNow();
        }
        mayWait.set(false);
    }

    /** Ends the wait of {@link #poll}. It makes no system call while the loop works or flushes. */
    void wake() {
        if (mayWait.get() && mayWait.compareAndSet(true, false)) {
            events.wakeup();
        }
    }

    /**
     * Takes a connection from its present thread, or closes it if that fails.
     *
     * @param onAdopted runs on the loop
     */
    void adopt(Channel channel, Runnable onAdopted) {
        channel.deregister().addListener(released -> {
            if (!released.isSuccess() || !channel.isActive() || !register(channel, onAdopted)) {
                channel.close();
            }
        });
    }

    private synchronized boolean register(Channel channel, Runnable onAdopted) {
        if (!isClosed) {
            EventLoop loop = events;
            loop.register(channel).addListener(registered -> {
                if (registered.isSuccess()) { // otherwise Netty has closed it
                    onAdopted.run();
                }
            });
        }
        return !isClosed;
    }

    /** Closes all connections. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        while (!events.isTerminated()) {
            events.runNow();
        }
    }
}
