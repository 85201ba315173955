package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Rollback;
import java.util.Set;

/** Checks one kind of operation in a history, event by event. One thread. */
public abstract class Checker {
    final Findings findings = new Findings();

    public abstract String name();

    /** The values of {@code f} that this checker gets. */
    public abstract Set<String> operations();

    /** Called in the order of the history. */
    public abstract void accept(Event event);

    /** Called at the place of a rollback in the history. */
    public void rollBack(Rollback rollback) {}

    /** For a history that was cut short: the counts, and the anomalies that were found without the final reads. */
    public final Verdict soFar() {
        return findings.verdict(name());
    }

    /** Called once, after the last event. */
    public abstract Verdict finish();
}
