package io.holdfast.consensus.ratis;

import io.holdfast.consensus.InlineApplier;
import io.holdfast.consensus.WakeUps;
import io.holdfast.storage.log.Pause;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The work of an event loop or of the journal's thread that can commit entries. Afterwards, when it holds no lock, the same thread applies
 * them, and Ratis' threads stay asleep.
 */
public final class LoopTurn {
    private static final ThreadLocal<LoopTurn> OF_THREAD = ThreadLocal.withInitial(LoopTurn::new);

    private final InlineApplier applier = new InlineApplier(System::nanoTime, new AtomicInteger());
    private boolean isWorking;

    private LoopTurn() {}

    /** The caller holds no lock, and is in no other turn. */
    public static void run(Runnable work) {
        LoopTurn turn = OF_THREAD.get();
        long began = System.nanoTime();
        turn.isWorking = true;
        try {
            WakeUps.together(work);
        } finally {
            turn.isWorking = false;
            turn.applier.finishTurn();
            Pause.LOOP.since(began);
        }
    }

    static boolean isWorking() {
        return OF_THREAD.get().isWorking;
    }

    /** Only while the calling thread {@link #isWorking}. */
    static void add(InlineApplier.Portion committed) {
        OF_THREAD.get().applier.add(committed);
    }
}
