package io.holdfast.chaos.workload;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.History;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A client that reads a stream of {@code RecordService}. It opens another one after a failure or silence, and at random. One thread. */
abstract class RecordStream<C extends BlockingClientCall<?, R>, R> implements Workload.Step {
    static final int RARE_ONE_IN = 300;

    /** A node responds at least every 5 s. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private static final long READ_MS = 500;

    private final History history;
    private final String f;
    private @Nullable C call;
    private long heardNanos;
    private boolean hasEnded;

    /** @param f the operation under which the history has the failures */
    RecordStream(History history, String f) {
        this.history = history;
        this.f = f;
    }

    abstract C open(Random random) throws StatusException, InterruptedException;

    abstract void receive(C from, R response, Random random) throws StatusException, InterruptedException;

    @Override
    public final void take(Random random) {
        try {
            C from = call;
            if (from == null) {
                heardNanos = System.nanoTime();
                from = open(random);
                call = from;
            }
            R response = from.read(READ_MS, TimeUnit.MILLISECONDS);
            heardNanos = System.nanoTime();
            if (response == null) {
                hasEnded = true;
                close();
                return;
            }
            receive(from, response, random);
            if (random.nextInt(RARE_ONE_IN) == 0) {
                close();
            }
        } catch (TimeoutException e) {
            if (System.nanoTime() - heardNanos > SILENCE_MAX.toNanos()) {
                fail(Map.of("error", "the node is silent"));
            }
        } catch (StatusException e) {
            fail(Workload.error(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void fail(Map<String, String> error) {
        close();
        long process = history.newProcess();
        history.invoke(process, f, null);
        history.complete(process, Event.Type.FAIL, f, null, error);
        Workload.pause(RecordWorkload.PAUSE_MS);
    }

    /** Whether a node has ended a stream without an error. */
    final boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public final boolean isBehind() {
        return call != null;
    }

    /** The next step opens a new stream. */
    @Override
    public final void close() {
        if (call != null) {
            call.cancel("closed", null);
            call = null;
        }
    }
}
