package io.holdfast.node.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class JournalEventsTest {
    private final List<String> sent = new ArrayList<>();
    private long damagedFiles;
    private CompletableFuture<String> reply = new CompletableFuture<>();
    private final JournalEvents events = new JournalEvents(2, () -> damagedFiles, text -> {
        sent.add(text);
        return reply;
    });

    @Test
    void shouldReportNewDamageUntilItIsRecorded() {
        events.report();
        assertThat(sent).isEmpty();

        damagedFiles = 1;
        events.report();
        events.report();
        assertThat(sent).singleElement().asString().contains("journal of node 2");

        reply.completeExceptionally(new IOException("no majority"));
        reply = CompletableFuture.completedFuture("recorded");
        events.report();
        events.report();
        assertThat(sent).hasSize(2);

        damagedFiles = 2;
        events.report();
        assertThat(sent).hasSize(3);
    }
}
