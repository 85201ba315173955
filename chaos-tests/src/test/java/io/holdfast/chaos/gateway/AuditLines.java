package io.holdfast.chaos.gateway;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Collects the audit log of the nodes in this JVM until it is closed. A node writes a line before it answers. */
public final class AuditLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Logger audit = (Logger) LoggerFactory.getLogger("holdfast.audit");
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    public AuditLines() {
        start();
        audit.addAppender(this);
        audit.setLevel(Level.INFO);
        audit.setAdditive(false);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
    }

    /** Forgets all lines, and returns those of a user as {@code CALL allowed|refused NEEDS}. */
    public List<String> take(String user) {
        List<String> found = new ArrayList<>();
        for (String text = lines.poll(); text != null; text = lines.poll()) {
            JsonNode line;
            try {
                line = JSON.readTree(text);
            } catch (JacksonException e) {
                throw new IllegalStateException(text, e);
            }
            if (line.get("principal").asString().equals("USER:" + user)
                    && !line.get("from").asString().isEmpty()) {
                found.add(line.get("call").asString()
                        + (line.get("allowed").asBoolean() ? " allowed " : " refused ")
                        + line.get("needs"));
            }
        }
        return found;
    }

    @Override
    public void close() {
        audit.detachAppender(this);
        audit.setLevel(null);
        audit.setAdditive(true);
    }
}
