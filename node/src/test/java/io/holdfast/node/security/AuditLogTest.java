package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;
import tools.jackson.databind.ObjectMapper;

class AuditLogTest {
    private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
    private final AuditLog log =
            new AuditLog(new EventRecordingLogger(new SubstituteLogger("audit", lines, false), lines), null);

    private String written(String topic) {
        log.record(RequestContext.ofNode(1), "DeleteTopic", List.of(Need.topic(Action.ACTION_DELETE, topic)), "");
        return lines.remove().getArguments().get(0).toString();
    }

    @Test
    void shouldKeepNamesAsText() throws IOException {
        String name = "m\u00fcller\n\"" + new String(new int[] {0x1b, 0x7f, 0x85, 0x9b, 0x2028, 0x202e, 0xe0041}, 0, 7);

        String line = written(name);

        assertThat(line).matches("[ -~\u00fc]*");
        assertThat(new ObjectMapper().readTree(line).get("needs").get(0).asString())
                .isEqualTo("delete topic '" + name + "'");
    }

    @Test
    void shouldNotRepeatAllTopicsOfARequest() {
        log.record(
                RequestContext.ofNode(1),
                "Heartbeat",
                Collections.nCopies(1_000, Need.topic(Action.ACTION_CONSUME, "a")),
                "no");

        assertThat(lines.remove().getArguments().get(0).toString())
                .hasSizeLessThan(1000)
                .contains("\"furtherNeeds\":980");
    }

    @Test
    void shouldShortenNamesThatAreTooLong() {
        assertThat(written("a".repeat(249))).contains("'" + "a".repeat(249) + "'");
        assertThat(written("a".repeat(1 << 20))).hasSizeLessThan(1000);
    }
}
