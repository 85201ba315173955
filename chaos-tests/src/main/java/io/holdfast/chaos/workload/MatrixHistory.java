package io.holdfast.chaos.workload;

import com.google.common.base.Throwables;
import io.holdfast.chaos.check.MatrixLedger;
import io.holdfast.chaos.check.MatrixLedger.Plan;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.History;
import java.util.List;
import java.util.Map;

/** Writes the history of {@link MatrixWorkload}, and keeps a ledger in the same order, so that clients know what to wait for. Thread-safe. */
final class MatrixHistory {
    private final History history;
    private final MatrixLedger ledger;
    private long nextValue;

    record Publish(long process, String publisher, String prefix, long value) {
        List<Object> asked() {
            return List.of(publisher, prefix, value);
        }
    }

    MatrixHistory(History history, Plan plan) {
        this.history = history;
        ledger = new MatrixLedger(plan);
        note(Type.OK, "matrix-plan", plan, Map.of());
    }

    synchronized void created(String consumer, int node) {
        ledger.created(consumer);
        note(Type.OK, "matrix-create", consumer, Map.of("node", node));
    }

    synchronized void removing(String consumer) {
        ledger.removing(consumer);
        note(Type.OK, "matrix-remove", consumer, Map.of());
    }

    synchronized Publish sending(String publisher, String prefix, int node) {
        Publish publish = new Publish(history.newProcess(), publisher, prefix, nextValue++);
        ledger.sending(publisher, prefix, publish.value());
        history.invoke(publish.process(), "matrix-publish", publish.asked(), Map.of("node", node));
        return publish;
    }

    synchronized void acknowledged(Publish publish) {
        if (history.complete(publish.process(), Type.OK, "matrix-publish", publish.asked())) {
            ledger.acknowledged(publish.value());
        }
    }

    void inDoubt(Publish publish) {
        history.complete(publish.process(), Type.INFO, "matrix-publish", publish.asked());
    }

    synchronized void received(String consumer, long value) {
        ledger.received(consumer, value);
        note(Type.OK, "matrix-receive", List.of(consumer, value), Map.of());
    }

    void failed(String client, int node, Exception failure) {
        note(
                Type.FAIL,
                "matrix-error",
                client,
                Map.of("node", node, "error", Throwables.getRootCause(failure).toString()));
    }

    synchronized boolean hasAll(String consumer) {
        return ledger.missing(consumer).isEmpty();
    }

    synchronized boolean hasEnough() {
        return ledger.hasEnough();
    }

    private void note(Type type, String f, Object value, Map<String, ?> more) {
        long process = history.newProcess();
        history.invoke(process, f, value);
        history.complete(process, type, f, value, more);
    }
}
