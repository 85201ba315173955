package io.holdfast.node.message;

import io.holdfast.record.Truncation;
import io.holdfast.text.Printable;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each argument or header that has no effect, once for the process. Values stay out of the log. Any thread. */
public final class IgnoredArguments {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredArguments.class);
    private static final int NAMES_MAX = 1_000;
    private static final int CHARACTERS_MAX = 300;

    /** Guarded by itself. */
    private static final Set<String> LOGGED = new HashSet<>();

    private IgnoredArguments() {}

    /**
     * @param kind such as "queue". A name is logged once for each kind
     * @param owner the name of the queue, exchange or destination
     */
    public static void log(String name, String kind, String owner) {
        String argument = "'" + shown(name) + "' for " + kind;
        synchronized (LOGGED) {
            if (LOGGED.size() == NAMES_MAX || !LOGGED.add(argument)) {
                return;
            }
        }
        LOG.warn("ignoring {} '{}', as RabbitMQ does. Further uses are not logged", argument, shown(owner));
    }

    private static String shown(String text) {
        return Truncation.abbreviate(Printable.of(text), CHARACTERS_MAX);
    }
}
