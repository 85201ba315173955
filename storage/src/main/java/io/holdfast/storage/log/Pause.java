package io.holdfast.storage.log;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What can stop the writes of all partitions of this process at once. Remembers the longest recent pause of each kind. Any thread. */
public enum Pause {
    /** The disk writes and flushes a batch of a journal. */
    FLUSH,
    /** A thread that serves all partitions does other work, or waits for a lock. */
    LOOP,
    /** No thread runs: Java collects garbage, or the machine gives the process no time. */
    PROCESS;

    private static final Logger LOG = LoggerFactory.getLogger(Pause.class);
    private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    @SuppressWarnings("ImmutableEnumChecker") // the threads of a process share its pauses
    private final RecentMaximum longestMs = new RecentMaximum(TimeUnit.MINUTES.toNanos(1));

    /** Records a pause that ends now. It counts from 10 ms on. */
    public void since(long beganNanos) {
        long now = System.nanoTime();
        if (now - beganNanos >= NANOS_MIN) {
            long ms = TimeUnit.NANOSECONDS.toMillis(now - beganNanos);
            longestMs.add(ms, now);
            LOG.debug("a pause of {} ms has ended: {}", ms, this);
        }
    }

    /** A pause is shown for one to two minutes. 0 if there is none. */
    public long longestMs() {
        return longestMs.get(System.nanoTime());
    }
}
