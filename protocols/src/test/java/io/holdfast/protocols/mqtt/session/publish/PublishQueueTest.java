package io.holdfast.protocols.mqtt.session.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PublishQueueTest {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private static final Subject A = Subject.parse("a");
    private static final Subject OF_WILL = Subject.parse("will");

    private final CompletableFuture<Void> will = new CompletableFuture<>();
    private final CompletableFuture<Void> delivered = new CompletableFuture<>();
    private final SubjectOrder subjectOrder = new SubjectOrder(Map.of(OF_WILL, () -> will), () -> delivered);
    private PublishQueue queue = new PublishQueue(Runnable::run, subjectOrder, false);
    private final List<String> taken = new ArrayList<>();

    @Test
    void shouldKeepTheOrderWhateverIsReadyFirst() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> third = new CompletableFuture<>();
        add("0", 1, DONE);
        add("1", 1, first);
        add("2", 1, DONE);
        CompletableFuture<Void> last = add("3", 1, third);

        third.complete(null);
        assertThat(taken).containsExactly("0");
        first.complete(null);

        assertThat(taken).containsExactly("0", "1", "2", "3");
        assertThat(last).isCompleted();
    }

    @Test
    void shouldGoOnAfterAMessageThatIsRefusedAndPauseUntilThen() {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        CompletableFuture<Void> refused = add("1", 1, ready);
        assertThat(queue.room()).isNull();
        add("2", PublishQueue.BYTES_MAX, DONE);
        CompletableFuture<Void> room = queue.room();
        assertThat(room).isNotDone();

        ready.completeExceptionally(Refusal.invalid("no"));

        assertThat(refused).isCompletedExceptionally();
        assertThat(taken).containsExactly("2");
        assertThat(room).isCompleted();
    }

    @Test
    void shouldLetNoMessageOvertakeOneThatTheClientSendsAgain() {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        addRepeatable("given up", CompletableFuture.failedFuture(Refusal.invalid("no")));
        addRepeatable("1", DONE);
        addRepeatable("2", ready);
        CompletableFuture<Void> waiting = addRepeatable("3", DONE);

        ready.completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_OVERLOADED, "later"));

        assertThat(waiting).isCompletedExceptionally();
        assertThat(addRepeatable("4", DONE)).isCompletedExceptionally();
        assertThat(add("at most once", 1, DONE)).isCompletedExceptionally();
        assertThat(taken).containsExactly("1");
    }

    @Test
    void shouldStopAfterAnyRefusalOfWhichTheClientCannotLearn() {
        queue = new PublishQueue(Runnable::run, subjectOrder, true);

        addRepeatable("1", CompletableFuture.failedFuture(Refusal.of(ErrorReason.ERROR_REASON_TOPIC_FULL, "full")));

        assertThat(addRepeatable("2", DONE)).isCompletedExceptionally();
        assertThat(queue.tryPass(A)).isFalse();
    }

    @Test
    void shouldHoldOnlyTheSubjectOfAnEarlierWill() {
        assertThat(List.of(queue.tryPass(A), queue.tryPass(OF_WILL))).containsExactly(true, false);
        CompletableFuture<Void> online = queue.add(OF_WILL, Qos.AT_LEAST_ONCE, 1, DONE, () -> DONE);
        assertThat(online).isNotDone();

        will.complete(null);

        assertThat(online).isCompleted();
    }

    @Test
    void shouldRefuseEachNewMessageBehindARefusedWillButNoDuplicate() {
        will.completeExceptionally(Refusal.of(ErrorReason.ERROR_REASON_TOPIC_FULL, "full"));

        for (int i = 0; i < 2; i++) {
            assertThat(queue.add(OF_WILL, Qos.AT_LEAST_ONCE, 1, DONE, () -> DONE))
                    .isCompletedExceptionally();
        }
        assertThat(queue.addResult(OF_WILL, Qos.EXACTLY_ONCE, DONE)).isCompletedWithValue(null);
        assertThat(addRepeatable("other", DONE)).isCompletedWithValue(null);
    }

    @Test
    void shouldStoreAMessageWhenOtherNodesHaveTheLiveOneBeforeIt() {
        queue.tryPass(A);
        addRepeatable("stored", DONE);
        assertThat(taken).isEmpty();

        delivered.complete(null);

        assertThat(taken).containsExactly("stored");
    }

    private CompletableFuture<Void> addRepeatable(String name, CompletableFuture<Void> ready) {
        return queue.add(A, Qos.AT_LEAST_ONCE, 1, ready, () -> DONE.thenRun(() -> taken.add(name)));
    }

    private CompletableFuture<Void> add(String name, int bytes, CompletableFuture<Void> ready) {
        return queue.add(A, Qos.AT_MOST_ONCE, bytes, ready, () -> DONE.thenRun(() -> taken.add(name)));
    }
}
