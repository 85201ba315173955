package io.holdfast.node.subject.live;

import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The filters of another node whose subscribers are far behind. Only the publishers of their subjects pause; if the link itself paused, one
 * slow subscriber would delay all others. The other node repeats each request while it applies. One writer at a time, any reader.
 */
final class RemotePauses {
    private static final int FILTERS_MAX = 8;
    private static final long SLACK_MS = 20;

    private final LongSupplier nanos;
    private volatile List<Pause> pauses = List.of();

    private record Pause(SubjectFilter filter, int millis, long untilNanos) {}

    RemotePauses(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void add(SubjectFilter filter, int millis) {
        int pauseMs = Math.max(0, Math.min(millis, SubscriberBacklog.PAUSE_MS_MAX));
        List<Pause> next = new ArrayList<>();
        next.add(
                new Pause(filter, pauseMs, nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(2L * pauseMs + SLACK_MS)));
        pauses.stream()
                .filter(pause -> !pause.filter.equals(filter))
                .limit(FILTERS_MAX - 1)
                .forEach(next::add);
        pauses = next;
    }

    void expire() {
        pauses = pauses.stream().filter(this::applies).toList();
    }

    private boolean applies(Pause pause) {
        return pause.untilNanos - nanos.getAsLong() > 0;
    }

    /** The pause for a publisher of the subject in milliseconds, or 0. */
    int of(Subject subject) {
        List<Pause> known = pauses;
        int millis = 0;
        for (int i = 0; i < known.size(); i++) {
            Pause pause = known.get(i);
            if (pause.millis > millis && pause.filter.matches(subject) && applies(pause)) {
                millis = pause.millis;
            }
        }
        return millis;
    }
}
