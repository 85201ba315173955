package io.holdfast.protocols.queues.temporary;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The timer of a temporary AMQP or STOMP queue. It can fire too early, so its task sets it again. Any thread. */
final class QueueTimer {
    private final QueueClock clock;
    private final Runnable task;
    private long time = QueuedMessage.NEVER;
    private @Nullable Future<?> timer;

    QueueTimer(QueueClock clock, Runnable task) {
        this.clock = clock;
        this.task = task;
    }

    synchronized void ringBy(long latest) {
        if (latest < time) {
            cancel();
            time = latest;
            timer = clock.at(latest, this::ring);
        }
    }

    private void ring() {
        cancel();
        task.run();
    }

    synchronized void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = null;
        time = QueuedMessage.NEVER;
    }
}
