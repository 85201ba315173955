package io.holdfast.cli.mirror;

import io.holdfast.cli.Progress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Tells the operator each thing once, although each round of a mirror finds it again. Any thread. */
final class Notes {
    /** A problem whose text changes is printed again after this time. */
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Progress line = new Progress();
    private final Set<String> said = new HashSet<>();
    private final Map<String, Problem> problems = new HashMap<>();

    private record Problem(String text, long nanos) {}

    synchronized void once(String text) {
        if (said.add(text)) {
            say(text);
        }
    }

    void say(String text) {
        line.done(text);
    }

    /** @param text empty if the subject has no problem */
    synchronized void problem(String subject, String text) {
        Problem known = problems.get(subject);
        if (text.isEmpty()) {
            if (problems.remove(subject) != null) {
                say(subject + ": the problem has ended");
            }
        } else if (known == null || (!known.text.equals(text) && System.nanoTime() - known.nanos > REPEAT_NANOS)) {
            problems.put(subject, new Problem(text, System.nanoTime()));
            say(subject + ": " + text);
        }
    }

    void progress(String text) {
        line.show(text);
    }

    void clearProgress() {
        line.clear();
    }
}
