package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.message.TestSocket;
import io.holdfast.node.queue.feed.Steps;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions that read the same or different messages, on a node with little memory. */
class PageMemoryTest {
    private static final int LARGE = 100 << 10;

    private final Steps steps = new Steps();
    private final MemoryShare share = MemoryShare.of(2 << 20);
    private final ResponseBudget budget = new ResponseBudget(share, steps, steps);
    private final ReadAheadMemory node = new ReadAheadMemory(share, steps::nanoTime);
    private final List<Session> sessions = new ArrayList<>();

    /** Reads a copy of its own, and sends it to a client that does not read yet. */
    private final class Session {
        final TestSocket socket = new TestSocket(budget, MemoryShare.of(0)).stopReading();
        final SessionReadAhead readAhead = new SessionReadAhead(node, socket.connection, steps);
        final List<LiveMessage> sent = new ArrayList<>();

        Session(String subject, int content, int... sizes) {
            sessions.add(this);
            readAhead
                    .read(
                            () -> CompletableFuture.completedFuture(IntStream.of(sizes)
                                    .mapToObj(size -> message(subject, content, size))
                                    .toList()),
                            all -> all,
                            (all, held) -> held)
                    .thenAccept(page -> {
                        sent.addAll(page.content());
                        page.memory().sending();
                        readAhead.polled(page.memory());
                        readAhead.sent();
                    });
            steps.runAll();
        }
    }

    private static LiveMessage message(String subject, int content, int size) {
        byte[] value = new byte[size];
        value[0] = (byte) content;
        return new LiveMessage(Subject.parse(subject), null, new LogRecord(0, null, value, List.of()));
    }

    @AfterEach
    void shouldFreeAllMemory() {
        sessions.forEach(session -> session.readAhead.close());
        readAll();

        assertThat(List.of(share.used(), node.bytes.get())).containsOnly(0L);
    }

    private void readAll() {
        sessions.forEach(session -> session.socket.read());
        steps.runAll();
    }

    private void fillMemory(int bytes) {
        for (int i = 0; i < 2 * share.bytesMax() / bytes; i++) {
            new Session("own." + i, 0, bytes);
        }
    }

    @Test
    void shouldHoldAndCountAMessageOnceForAllSessions() {
        LiveMessage first = new Session("a", 1, LARGE).sent.get(0);

        for (int i = 0; i < 100; i++) {
            assertThat(new Session("a", 1, LARGE).sent).singleElement().isSameAs(first);
        }

        assertThat(share.used()).isBetween((long) LARGE, LARGE + 1_000L);
        assertThat(new Session("a", 2, LARGE).sent.get(0).record().value()).startsWith(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, LARGE})
    void shouldReadAgainWhenThereIsMemoryAndLetSmallMessagesPass(int bytes) {
        fillMemory(bytes);
        assertThat(share.used()).isLessThan(share.bytesMax());
        assertThat(sessions).anyMatch(session -> session.sent.isEmpty());

        assertThat(new Session("small", 0, 100, bytes, 100).sent).hasSize(1);

        readAll();
        assertThat(sessions).allMatch(session -> session.sent.size() == 1);
    }

    @Test
    void shouldEvictTheClientsOfAMessageOnlyIfNoneOfThemReads() {
        List<Session> stalled = List.of(new Session("a", 0, LARGE), new Session("a", 0, LARGE));
        List<Session> mixed = List.of(new Session("b", 0, LARGE), new Session("b", 0, LARGE));
        fillMemory(LARGE);

        for (int second = 0; second < 15; second++) {
            mixed.get(1).socket.sentBytes += 5_000;
            steps.pass(Duration.ofSeconds(1));
            steps.runAll();
        }

        assertThat(stalled).allMatch(session -> session.socket.isEvicted);
        assertThat(mixed).noneMatch(session -> session.socket.isEvicted);
    }
}
