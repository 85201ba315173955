package io.holdfast.chaos.check;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Rollback;
import java.util.Set;

/** Checks one kind of operation in a history, event by event. One thread. */
public interface Checker {
    String name();

    /** The values of {@code f} that this checker gets. */
    Set<String> operations();

    /** Called in the order of the history. */
    void accept(Event event);

    /** Called at the place of a rollback in the history. */
    default void rollBack(Rollback rollback) {}

    /** For a history that was cut short: the counts, and the anomalies that were found without the final reads. */
    Verdict soFar();

    /** Called once, after the last event. */
    Verdict finish();
}
