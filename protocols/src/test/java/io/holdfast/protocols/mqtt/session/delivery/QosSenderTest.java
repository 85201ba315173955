package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.DeliveryAck;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.delivery.InFlightPackets.Packet;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QosSenderTest {
    /** By offset; null where retention has deleted the record. */
    private final List<@Nullable LiveMessage> log = new ArrayList<>();

    private DeliveryProgress stored = DeliveryProgress.getDefaultInstance();
    private int storedOffset;

    /** One connection. Its saves wait for {@link #finishSave}. */
    private final class Connection implements QosSender.Session {
        final FakeConnection client = new FakeConnection();
        final Deque<Runnable> saves = new ArrayDeque<>();
        final InFlightPackets inFlight;
        final QosSender qosSender;
        int offset = storedOffset;

        Connection(int receiveMax) {
            inFlight = new InFlightPackets(receiveMax, stored);
            qosSender = new QosSender(client, inFlight, this, (task, nanos) -> task.run());
            qosSender.start();
        }

        @Override
        public @Nullable OutgoingMessage poll() {
            return offset < log.size() ? at(offset++).orElseThrow() : null;
        }

        private Optional<OutgoingMessage> at(long at) {
            SubscriptionMatch match = new SubscriptionMatch(Qos.EXACTLY_ONCE, false, List.of(), 0, true, true);
            return Optional.ofNullable(log.get((int) at))
                    .map(message -> OutgoingMessage.of(message, match, new OutgoingMessage.InLog(1, 0, at)));
        }

        @Override
        public CompletableFuture<Optional<OutgoingMessage>> find(Packet unacked) {
            return CompletableFuture.completedFuture(at(((OutgoingMessage.InLog) unacked.origin).offset()));
        }

        @Override
        public CompletableFuture<Void> save() {
            DeliveryProgress.Builder progress = DeliveryProgress.newBuilder();
            inFlight.addTo(progress);
            int reached = offset;
            CompletableFuture<Void> saved = new CompletableFuture<>();
            saves.add(() -> {
                stored = progress.build();
                storedOffset = reached;
                saved.complete(null);
            });
            return saved;
        }

        @Override
        public void sending(LiveMessage message) {}

        @Override
        public void sentAll() {}

        @Override
        public CompletableFuture<Void> consumed(int bytes) {
            return CompletableFuture.completedFuture(null);
        }

        List<String> finishSave() {
            client.runTasks();
            saves.remove().run();
            return client.take();
        }

        void close() {
            qosSender.stop();
            save();
            saves.forEach(Runnable::run);
        }
    }

    private void append(Qos qos, String... values) {
        for (String value : values) {
            log.add(FakeConnection.message("s", value, qos, false));
        }
    }

    @Test
    void shouldSendNoMoreThanTheClientTakes() {
        append(Qos.AT_LEAST_ONCE, "a", "b", "c");

        Connection connection = new Connection(2);

        assertThat(connection.client.take()).containsExactly("a 1 #1", "b 1 #2");
        assertThat(connection.qosSender.answered(9, DeliveryAck.ACKNOWLEDGED)).isFalse();
        assertThat(connection.client.take()).isEmpty();
        connection.qosSender.answered(2, DeliveryAck.ACKNOWLEDGED);
        assertThat(connection.client.take()).containsExactly("c 1 #3");
    }

    @Test
    void shouldWaitForRoomInTheConnection() {
        Connection connection = new Connection(10);
        connection.client.room = new CompletableFuture<>();
        append(Qos.AT_LEAST_ONCE, "x".repeat(100_000), "b");

        connection.qosSender.proceed();

        assertThat(connection.client.take()).hasSize(1);
        connection.client.room.complete(null);
        assertThat(connection.client.take()).containsExactly("b 1 #2");
    }

    @Test
    void shouldStoreEachStepOfQos2BeforeTheClientLearnsIt() {
        append(Qos.EXACTLY_ONCE, "a", "b");
        Connection connection = new Connection(1);

        assertThat(connection.client.take()).isEmpty();
        assertThat(connection.finishSave()).containsExactly("a 2 #1");
        connection.qosSender.answered(1, DeliveryAck.RECEIVED);
        assertThat(connection.client.take()).isEmpty();
        assertThat(connection.finishSave()).containsExactly("release #1");
        assertThat(connection.saves)
                .as("the place is taken until the last step")
                .isEmpty();
        connection.qosSender.answered(1, DeliveryAck.COMPLETED);
        assertThat(connection.finishSave()).containsExactly("b 2 #2");
    }

    @Test
    void shouldRepeatWithTheSameIdsWithinTheNewLimit() {
        append(Qos.AT_LEAST_ONCE, "a", "b", "c");
        Connection first = new Connection(3);
        first.qosSender.answered(2, DeliveryAck.ACKNOWLEDGED);
        first.close();
        append(Qos.AT_LEAST_ONCE, "d");

        Connection second = new Connection(1);

        assertThat(second.client.take()).containsExactly("a 1 #1 again");
        second.qosSender.answered(1, DeliveryAck.ACKNOWLEDGED);
        assertThat(second.client.take()).containsExactly("c 1 #3 again");
        second.qosSender.answered(3, DeliveryAck.ACKNOWLEDGED);
        assertThat(second.client.take()).containsExactly("d 1 #4");
    }

    @Test
    void shouldFreeTheIdOfQos2WhenItsRecordIsGone() {
        append(Qos.AT_LEAST_ONCE, "a");
        append(Qos.EXACTLY_ONCE, "b");
        new Connection(2).close();
        Collections.fill(log, null);

        Connection second = new Connection(2);

        assertThat(second.finishSave()).containsExactly("release #2");
        assertThat(second.inFlight.get(1)).isNull();
    }

    @Test
    void shouldFreeTheIdOfQos2WhenItsMessageIsTooLargeForTheNextConnection() {
        append(Qos.EXACTLY_ONCE, "large");
        new Connection(1).close();

        Connection second = new Connection(1);
        second.client.valueBytesMax = 3;

        assertThat(second.finishSave()).containsExactly("release #1");
    }

    @Test
    void shouldPassOverMessagesThatHaveExpiredOrAreTooLarge() {
        Connection connection = new Connection(1);
        connection.client.valueBytesMax = 3;
        LogRecord old =
                new LogRecord(0, null, new byte[1], List.of(new RecordHeader(HeaderNames.TTL_MS, new byte[] {'5'})));
        log.add(PublishHeaders.mark(
                new Publication(new LiveMessage(Subject.parse("s"), null, old), Qos.AT_LEAST_ONCE, false), "p"));
        append(Qos.AT_LEAST_ONCE, "large", "c");

        connection.qosSender.proceed();

        assertThat(connection.client.take()).containsExactly("c 1 #3");
    }

    @Test
    void shouldRefuseAnswersOfTheWrongKind() {
        append(Qos.AT_LEAST_ONCE, "a");
        append(Qos.EXACTLY_ONCE, "b");
        Connection connection = new Connection(2);
        connection.finishSave();

        for (DeliveryAck answer : List.of(DeliveryAck.RECEIVED, DeliveryAck.REFUSED, DeliveryAck.COMPLETED)) {
            assertThatThrownBy(() -> connection.qosSender.answered(1, answer)).isInstanceOf(Refusal.class);
        }
        for (DeliveryAck answer : List.of(DeliveryAck.ACKNOWLEDGED, DeliveryAck.COMPLETED)) {
            assertThatThrownBy(() -> connection.qosSender.answered(2, answer)).isInstanceOf(Refusal.class);
        }
        assertThat(connection.qosSender.answered(2, DeliveryAck.REFUSED)).isTrue();
        assertThat(connection.client.take()).isEmpty();
        assertThat(connection.inFlight.get(2)).isNull();
    }

    @Test
    void shouldSkipIdsInUseWhenTheyBeginAgain() {
        InFlightPackets inFlight = new InFlightPackets(5, DeliveryProgress.getDefaultInstance());
        inFlight.add(Qos.AT_LEAST_ONCE, new OutgoingMessage.InLog(1, 0, 0));

        IntStream.rangeClosed(2, 65_535).forEach(id -> inFlight.nextPacketId());

        assertThat(inFlight.nextPacketId()).isEqualTo(2);
    }

    @Test
    void shouldDeliverQos2OnceAndInOrderOverAnyCrash() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        List<String> values = IntStream.range(0, 2_000).mapToObj(i -> "m" + i).toList();
        append(Qos.EXACTLY_ONCE, values.toArray(String[]::new));
        List<String> got = new ArrayList<>();
        Set<Integer> heldIds = new HashSet<>();

        for (int crashes = 0; got.size() < values.size() && crashes < 100_000; crashes++) {
            Connection connection = new Connection(1 + random.nextInt(8));
            Deque<Runnable> answers = new ArrayDeque<>();
            for (int steps = random.nextInt(80); steps > 0; steps--) {
                switch (random.nextInt(4)) {
                    case 0 -> runFirst(connection.client.tasks);
                    case 1 -> runFirst(connection.saves);
                    case 2 -> runFirst(answers);
                    default -> {
                        if (!connection.client.sent.isEmpty()) {
                            answers.add(receive(connection, connection.client.sent.remove(0), heldIds, got));
                        }
                    }
                }
            }
        }

        assertThat(got).as("with -Dholdfast.seed=%d", seed).isEqualTo(values);
    }

    private static void runFirst(Deque<Runnable> steps) {
        if (!steps.isEmpty()) {
            steps.remove().run();
        }
    }

    /** The client's side of QoS 2. Returns its answer. */
    private static Runnable receive(Connection connection, String packet, Set<Integer> heldIds, List<String> got) {
        int id = Integer.parseInt(packet.replaceAll(".*#(\\d+).*", "$1"));
        if (packet.startsWith("release")) {
            heldIds.remove(id);
            return () -> connection.qosSender.answered(id, DeliveryAck.COMPLETED);
        }
        if (heldIds.add(id)) {
            got.add(packet.substring(0, packet.indexOf(' ')));
        }
        return () -> connection.qosSender.answered(id, DeliveryAck.RECEIVED);
    }
}
