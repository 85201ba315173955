package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedScan;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetainedScansTest {
    private final FakeConnection connection = new FakeConnection();
    private final NavigableSet<Subject> subjects = new TreeSet<>();
    private final ReadAheadMemory memory = new ReadAheadMemory(MemoryShare.of(1 << 20), () -> 0);
    private final SessionReadAhead readAhead =
            new SessionReadAhead(memory, connection.connection(), connection.thread());
    private final RetainedScans scans = new RetainedScans(
            (filters, after, max) ->
                    readAhead.read(() -> read(after), RetainedReads::contents, RetainedReads::shortened),
            (messages, subscriptions, inFlight) -> searchLog(),
            readAhead,
            connection.thread(),
            (task, nanos) -> task.run(),
            () -> {});
    private int failures;
    private int logFailures;

    private CompletableFuture<BiPredicate<Subject, ActiveSubscription>> searchLog() {
        return logFailures-- > 0
                ? CompletableFuture.failedFuture(Refusal.stopping())
                : CompletableFuture.completedFuture(
                        (subject, subscribed) -> subject.toString().equals("logged"));
    }

    /** Pages of two. */
    private CompletableFuture<RetainedMessages.Page> read(@Nullable Subject after) {
        if (failures-- > 0) {
            return CompletableFuture.failedFuture(Refusal.stopping());
        }
        List<RetainedMessages.Retained> page = (after == null ? subjects : subjects.tailSet(after, false))
                .stream()
                        .limit(2)
                        .map(subject -> new RetainedMessages.Retained(
                                subject, retained(subject.toString()).record(), 0, RetainWriter.getDefaultInstance()))
                        .toList();
        return CompletableFuture.completedFuture(new RetainedMessages.Page(
                page, page.size() < 2 ? null : page.get(1).subject()));
    }

    private static LiveMessage retained(String subject) {
        return FakeConnection.message(subject, subject, Qos.AT_LEAST_ONCE, true);
    }

    private Runnable subscribe(String... retained) {
        Stream.of(retained).map(Subject::parse).forEach(subjects::add);
        return scans.add(SubscriptionTableTest.subscribed("#", Qos.EXACTLY_ONCE, 0), null);
    }

    private List<String> poll(int messages) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 100 && values.size() < messages; i++) {
            Optional.ofNullable(scans.poll()).ifPresent(next -> values.add(FakeConnection.value(next.message())));
            connection.runTasks();
        }
        return values;
    }

    @Test
    void shouldSendAllPagesAfterTheAnswerAndDespiteFailures() {
        Runnable answered = subscribe("$hidden", "a", "b", "c", "d");
        failures = 2;
        logFailures = 2;

        assertThat(poll(9)).isEmpty();
        answered.run();
        assertThat(poll(9)).containsExactly("a", "b", "c", "d");
        assertThat(scans.isEmpty()).isTrue();
        readAhead.sent();
        assertThat(memory.bytes).hasValue(0);
    }

    @Test
    void shouldNotSendAnOlderValueAfterALiveOne() {
        subscribe("a", "b", "c").run();
        poll(1);

        scans.sent(retained("b"));
        scans.sent(FakeConnection.message("c", "not retained", Qos.AT_MOST_ONCE, false));
        subscribe().run();

        assertThat(poll(9)).containsExactly("c", "a", "b", "c");
    }

    @Test
    void shouldLeaveOutAValueThatComesFromTheLogAfterOlderOnes() {
        subscribe("a", "logged").run();

        assertThat(poll(9)).containsExactly("a");
    }

    @Test
    void shouldStoreTheLastSubjectThatItHasReturned() {
        subscribe("a", "b", "c").run();
        poll(1);
        DeliveryProgress.Builder progress = DeliveryProgress.newBuilder();

        scans.addTo(progress, List.of());

        assertThat(progress.getScansList())
                .containsExactly(RetainedScan.newBuilder()
                        .setSubscription("#")
                        .setAfter("a")
                        .build());
    }
}
