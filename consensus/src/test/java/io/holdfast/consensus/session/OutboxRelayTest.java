package io.holdfast.consensus.session;

import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_DONE;
import static io.holdfast.internal.v1.SessionVerdict.SESSION_VERDICT_OUTBOX_FULL;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionOperation;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.StoredWill;
import io.holdfast.internal.v1.WriteSessionsResponse;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An outbox while the partition of the subject "a" takes no writes. Each client publishes to its own id. */
class OutboxRelayTest {
    private final SessionWorld world = new SessionWorld(1);
    private final SimulatedTopic topic = new SimulatedTopic(world);
    private StateTables tables;
    private SimulatedShard shard;
    private long owner;
    private long batches;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        world.hasFaults = false;
        topic.downFor = "a";
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        shard = new SimulatedShard(world, topic, tables, 1);
        owner = write(Steps.join(1)).getNumber();
    }

    @AfterEach
    void close() {
        tables.close();
    }

    @Test
    void shouldMakeRoomForOtherPartitionsAndKeepTheOrder() {
        List<String> values =
                IntStream.range(0, 11).mapToObj(i -> i + "x".repeat(100_000)).toList();
        long epoch = connect("a");
        offer(epoch, values);
        assertThat(receive("b", connect("b"), 1, "early")).isEqualTo(SESSION_VERDICT_OUTBOX_FULL);

        pass(12);

        assertThat(receive("b", connect("b"), 1, "other")).isEqualTo(SESSION_VERDICT_DONE);
        pass(1);
        assertThat(topic.stored.get("b")).containsExactly("other");

        topic.downFor = null;
        assertThat(receive("a", epoch, 99, "would overtake")).isEqualTo(SESSION_VERDICT_OUTBOX_FULL);
        pass(2);
        offer(connect("a"), values);
        pass(2);
        assertThat(topic.stored.get("a").equals(values)).isTrue();
    }

    @Test
    void shouldLetAFewMessagesWait() {
        offer(connect("a"), List.of("1", "2", "3"));
        pass(30);

        topic.downFor = null;
        pass(2);

        assertThat(topic.stored.get("a")).containsExactly("1", "2", "3");
    }

    @Test
    void shouldTurnBackWhatFollowsARefusedMessageThatItsClientRepeats() {
        long epoch = run(Steps.of("a", 0).setClaim(Steps.claim(600).setRepeatsRefused(true)))
                .getEpoch();
        offer(epoch, List.of("1", "2!", "3"));

        topic.downFor = null;
        pass(3);

        assertThat(topic.stored.get("a")).containsExactly("1");
        assertThat(receive("a", epoch, 4, "4")).isEqualTo(SESSION_VERDICT_OUTBOX_FULL);
    }

    @Test
    void shouldRetainAWillAtOnceAndOnlyOnceWhileItWaitsForItsTopic() {
        StoredWill.Builder will = Steps.will("a", "gone", 0);
        will.getMessageBuilder().setRetain(true).setRetainOnce(true);
        offer(run(Steps.of("a", 0).setClaim(Steps.claim(600).setWill(will))).getEpoch(), List.of("1"));
        connect("a");
        pass(2);
        assertThat(topic.retained).containsExactly("gone");

        topic.keysVersion++;
        topic.downFor = null;
        pass(5);

        assertThat(topic.stored.get("a")).containsExactly("1", "gone");
        assertThat(topic.retained).containsExactly("gone");
    }

    @Test
    void shouldKeepWillsInOrderUntilTheirTopicHasRoom() {
        topic.isFull = true;
        for (String value : List.of("first", "second")) {
            run(Steps.of("b", 0).setClaim(Steps.claim(600).setForce(true).setWill(Steps.will("b", value, 0))));
        }
        long last =
                run(Steps.of("b", 0).setClaim(Steps.claim(600).setForce(true))).getMessage();
        pass(5);

        CompletableFuture<Map<Long, Optional<Refusal>>> answer = shard.call(leader -> leader.await(List.of(
                AwaitedMessage.newBuilder().setNumber(last).setClientId("b").build())));
        pass(1);
        assertThat(answer.join().get(last)).map(Refusal::reason).contains(ErrorReason.ERROR_REASON_TOPIC_FULL);

        topic.isFull = false;
        pass(3);
        assertThat(topic.stored.get("b")).containsExactly("first", "second");
    }

    @Test
    void shouldLetOtherClientsPassAWillThatWaits() {
        for (String value : List.of("refused!", "taken")) {
            run(Steps.of(value, 0).setClaim(Steps.claim(600).setWill(Steps.will("b", value, 0))));
            connect(value);
        }
        receive("b", connect("b"), 1, "message");
        pass(3);

        assertThat(topic.stored.get("b")).containsExactly("taken", "message");
        assertThat(shard.table().outbox.count()).isEqualTo(1);
    }

    private long connect(String clientId) {
        return run(Steps.of(clientId, 0).setClaim(Steps.claim(600).setForce(true)))
                .getEpoch();
    }

    private void offer(long epoch, List<String> values) {
        for (int i = 0; i < values.size(); i++) {
            assertThat(receive("a", epoch, i + 1, values.get(i))).isEqualTo(SESSION_VERDICT_DONE);
        }
    }

    private SessionVerdict receive(String clientId, long epoch, int packetId, String value) {
        return run(Steps.of(clientId, epoch).setReceive(Steps.receipt(packetId, clientId, value)))
                .getVerdict();
    }

    private SessionAnswer run(SessionOperation.Builder operation) {
        return write(Steps.batch(owner, ++batches, Steps.ROOMY, operation)).getAnswers(0);
    }

    private SessionStepResult write(SessionStep step) {
        CompletableFuture<WriteSessionsResponse> written = shard.call(leader -> leader.write(List.of(step)));
        world.timer.advance(SessionCoordinator.TICK);
        assertThat(written).isCompleted();
        return written.join().getResults(0);
    }

    private void pass(int seconds) {
        for (int tick = 0; tick < 10 * seconds; tick++) {
            shard.call(leader -> leader.confirm(owner, 0));
            shard.tick();
            world.timer.advance(SessionCoordinator.TICK);
        }
    }
}
