package io.holdfast.node.security;

import io.holdfast.node.request.Audit;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.Truncation;
import io.holdfast.record.WallClock;
import io.holdfast.text.Printable;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records each refused request and each administrative request, with its sender: one line of JSON each, to the logger
 * {@code holdfast.audit}. Administrative requests are also events of the cluster. Any thread.
 */
public final class AuditLog implements Audit {
    /** A request can name very many topics. */
    private static final int NEEDS_MAX = 20;

    /** Longer than each valid name. Clients can send names of several MiB, which the log must not repeat. */
    private static final int CHARACTERS_MAX = 400;

    private final ObjectMapper json = new ObjectMapper();
    private final Logger log;
    private final @Nullable AuditEvents events;

    /** @param events null if the cluster has no users, so that events could not name them */
    public AuditLog(@Nullable AuditEvents events) {
        this(LoggerFactory.getLogger("holdfast.audit"), events);
    }

    AuditLog(Logger log, @Nullable AuditEvents events) {
        this.log = log;
        this.events = events;
    }

    @Override
    public void record(RequestContext context, String call, List<Need> needs, String refusal) {
        ObjectNode line = json.createObjectNode();
        line.put("time", WallClock.now().toString());
        line.put("principal", shortened(context.principal().toString()));
        line.put("from", context.from());
        line.put("call", call);
        needs.stream().limit(NEEDS_MAX).forEach(need -> line.withArray("needs").add(shortened(need.toString())));
        if (needs.size() > NEEDS_MAX) {
            line.put("furtherNeeds", needs.size() - NEEDS_MAX);
        }
        line.put("allowed", refusal.isEmpty());
        if (!refusal.isEmpty()) {
            line.put("reason", shortened(refusal));
        }
        log.info("{}", Printable.of(line.toString()));
        if (events != null && needs.stream().anyMatch(Need::isAdministrative)) {
            events.add(event(context, call, needs, refusal.isEmpty()), refusal.isEmpty());
        }
    }

    private static String event(RequestContext context, String call, List<Need> needs, boolean isPermitted) {
        Principal principal = context.principal();
        return shortened(Printable.of(
                (principal.isNode() ? "node " + principal.name() : "user '" + principal.name() + "'") + " at "
                        + context.from()
                        + (isPermitted ? " called " : " was refused ") + call + ": "
                        + needs.stream()
                                .limit(NEEDS_MAX)
                                .map(need -> shortened(need.toString()))
                                .collect(Collectors.joining(", "))));
    }

    private static String shortened(String text) {
        return Truncation.abbreviate(text, CHARACTERS_MAX);
    }
}
