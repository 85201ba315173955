package io.holdfast.chaos.workload;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of {@link MatrixWorkload}. It receives for some seconds at a random node, and is away in between. A changing consumer also
 * unbinds its destination, takes what it is owed, deletes the destination, and creates the next one. One thread at a time.
 */
final class MatrixConsumer implements Workload.Step {
    private static final int AWAY_MS_MAX = 1_500;
    private static final int STAY_MS_MIN = 2_000;
    private static final int STAY_MS_MAX = 6_000;

    /** A busy node can need longer than a usual stay for the first delivery of a connection. */
    private static final int DRAIN_MS_MAX = 20_000;

    final String name;
    final List<String> prefixes;

    private final MatrixWorkload workload;
    private final boolean changes;
    private final IntFunction<MatrixDestination> destinations;
    /** Taken during a step, and while the consumer is suspended. */
    private final Semaphore turn = new Semaphore(1, true);

    private volatile boolean isSuspended;
    private int generation;
    private volatile Phase phase = Phase.CREATE;

    private enum Phase {
        CREATE,
        RECEIVE,
        UNBIND,
        DRAIN,
        DELETE
    }

    /** @param destinations by generation. They must differ, because a removal that has timed out can still take effect */
    MatrixConsumer(
            MatrixWorkload workload,
            String name,
            List<String> prefixes,
            boolean changes,
            IntFunction<MatrixDestination> destinations) {
        this.workload = workload;
        this.name = name;
        this.prefixes = prefixes;
        this.changes = changes;
        this.destinations = destinations;
    }

    boolean isCreated() {
        return phase != Phase.CREATE;
    }

    boolean isReceiving() {
        return phase == Phase.RECEIVE;
    }

    boolean hasAll() {
        return workload.events().hasAll(name);
    }

    /** Returns when the consumer is away. Any thread. */
    void suspend() {
        turn.acquireUninterruptibly();
        isSuspended = true;
    }

    void resume() {
        if (isSuspended) {
            isSuspended = false;
            turn.release();
        }
    }

    @Override
    public void take(Random random) {
        if (Uninterruptibles.tryAcquireUninterruptibly(turn, MatrixWorkload.POLL)) {
            try {
                workload.atAnyNode(name, random, node -> phase = advance(destinations.apply(generation), node, random));
            } finally {
                turn.release();
            }
        }
    }

    private Phase advance(MatrixDestination destination, int node, Random random) throws Exception {
        return switch (phase) {
            case CREATE -> {
                destination.create(node);
                workload.events().created(name, node);
                yield Phase.RECEIVE;
            }
            case RECEIVE -> {
                Workload.pause(random.nextInt(AWAY_MS_MAX));
                destination.receive(node, new TimedInbox(random));
                yield changes && !workload.isAfterFaults() ? Phase.UNBIND : Phase.RECEIVE;
            }
            case UNBIND -> {
                workload.events().removing(name);
                destination.unbind(node);
                yield Phase.DRAIN;
            }
            case DRAIN -> {
                destination.receive(node, new TimedInbox(random));
                yield hasAll() ? Phase.DELETE : Phase.DRAIN;
            }
            case DELETE -> {
                destination.delete(node);
                generation++;
                Workload.pause(random.nextInt(AWAY_MS_MAX));
                yield Phase.CREATE;
            }
        };
    }

    private final class TimedInbox implements MatrixDestination.Inbox {
        private final Duration stay;
        private @Nullable Long beganNanos;

        TimedInbox(Random random) {
            stay = Duration.ofMillis(phase == Phase.DRAIN ? DRAIN_MS_MAX : random.nextInt(STAY_MS_MIN, STAY_MS_MAX));
        }

        @Override
        public boolean wantsMore() {
            if (beganNanos == null) {
                beganNanos = System.nanoTime();
            }
            boolean isDone = (phase == Phase.DRAIN || workload.isStopping()) && hasAll();
            return !isDone && System.nanoTime() - beganNanos < stay.toNanos();
        }

        @Override
        public void add(long value) {
            workload.events().received(name, value);
        }
    }
}
