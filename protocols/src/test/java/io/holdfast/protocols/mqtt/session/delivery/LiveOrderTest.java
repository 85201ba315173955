package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LiveOrderTest {
    private static final Subject A = Subject.parse("a");

    private final FakeConnection connection = new FakeConnection();
    private final LiveOrder order = new LiveOrder(connection, () -> {});

    @Test
    void shouldSendAMessageBetweenTheRecordsOfItsSubjectWhileAnotherPartitionIsStuck() {
        order.expect(Subject.parse("b"), new RecordLocation(1, 1, 0));
        send("b", 0);
        order.expect(A, at(5));
        send("a", 0);

        order.releaseBefore(A, at(5));
        assertThat(connection.take()).isEmpty();
        order.releaseBefore(A, at(6));
        assertThat(connection.take()).containsExactly("a 0 #0");
    }

    @Test
    void shouldLetOtherSubjectsPassOneThatIsStuck() {
        order.expect(A, at(5));
        List.of("b", "a", "c").forEach(subject -> send(subject, 0));

        order.releaseEachSubject(place -> false);

        assertThat(connection.take()).containsExactly("b 0 #0", "c 0 #0");
    }

    @Test
    void shouldWaitForASubjectThatItNoLongerTellsApartAndBoundWhatItHolds() {
        for (int i = 0; i <= LiveOrder.SUBJECTS_MAX; i++) {
            order.expect(Subject.parse("s" + i), at(i));
        }
        IntStream.range(0, 5_000).forEach(i -> send("s0", 0));
        assertThat(connection.take()).isEmpty();

        order.release(place -> true);

        assertThat(connection.backlog().takeDropped())
                .isPositive()
                .isEqualTo(5_000 - connection.take().size());
        assertThat(connection.backlog().pendingBytes()).isZero();
        assertThat(order.isEmpty()).isTrue();
    }

    @Test
    void shouldWaitForAScanUnlessThatLeavesTheSubjectOut() {
        List.of("a", "b").forEach(subject -> send(subject, 1));

        order.stopWaitingForScans(A::equals);
        order.release(place -> true);
        assertThat(connection.take()).containsExactly("a 0 #0");
        order.scannedUntil(2);
        order.release(place -> true);
        assertThat(connection.take()).containsExactly("b 0 #0");
    }

    private static RecordLocation at(long offset) {
        return new RecordLocation(1, 0, offset);
    }

    private void send(String subject, long scan) {
        LiveMessage message = FakeConnection.message(subject, subject, Qos.AT_MOST_ONCE, false);
        order.send(
                new ClientDelivery(message, Qos.AT_MOST_ONCE, 0, false, false, List.of()),
                new SubscriptionMatch(Qos.AT_LEAST_ONCE, false, List.of(), scan, true, true));
    }
}
