package io.holdfast.protocols.mqtt.session.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.StoredFlight;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.internal.v1.TopicOffsets;
import io.holdfast.v1.ExportedSession;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExportedRowsTest {
    private static final Map<Long, String> NAMES = Map.of(1L, "kept", 2L, "missing");
    private static final StoredSubscription SUBSCRIPTION =
            StoredSubscription.newBuilder().setName("a/+").addFilters("a.*").build();

    @Test
    void shouldMoveOffsetsToTheRestoredTopicsAndDropTheRest() {
        SessionRow row = row(SUBSCRIPTION.toBuilder()
                        .addStarts(offsets(1, 4, 30))
                        .addStarts(offsets(3, 1)))
                .setProgress(DeliveryProgress.newBuilder()
                        .addPositions(offsets(1, 5, 25, 7))
                        .addPositions(offsets(2, 9))
                        .addFlights(unacked(1, 1, 4))
                        .addFlights(unacked(2, 1, 10))
                        .addFlights(unacked(3, 2, 0).setReleased(true))
                        .addFlights(unacked(4, 2, 0))
                        .build()
                        .toByteString())
                .build();

        SessionRow restored = ExportedRows.restored(
                ExportedRows.checked(exported(row), 1000),
                Map.of("kept", new ExportedRows.Topic(8, List.of(10L, 20L))));

        assertThat(SessionParts.subscriptions(restored).getSubscriptions(0).getStartsList())
                .containsExactly(offsets(8, 4, 20));
        assertThat(SessionParts.progress(restored).getPositionsList()).containsExactly(offsets(8, 5, 20));
        assertThat(SessionParts.progress(restored).getFlightsList())
                .containsExactly(
                        unacked(1, 8, 4).build(),
                        unacked(3, 0, 0).setReleased(true).build());
    }

    @Test
    void shouldRefuseWhatNoExportReturns() {
        ExportedSession good = exported(row(SUBSCRIPTION.toBuilder()).build());
        List<ExportedSession> bad = List.of(
                good.toBuilder().setClientId("other").build(),
                good.toBuilder().setState(ByteString.copyFromUtf8("text")).build(),
                exported(row(SUBSCRIPTION.toBuilder().setQos(3)).build()),
                exported(row(SUBSCRIPTION.toBuilder().addFilters("a..b")).build()),
                exported(row(SUBSCRIPTION.toBuilder()).setExpirySeconds(-1).build()),
                exported(row(SUBSCRIPTION.toBuilder())
                        .setConnectMs(Long.MAX_VALUE)
                        .build()));

        assertThat(bad)
                .allSatisfy(session -> assertThatThrownBy(() -> ExportedRows.checked(session, 1000))
                        .isInstanceOf(Refusal.class)
                        .hasMessageContaining("as ExportSessions has returned it"));
        assertThatThrownBy(() -> ExportedRows.checked(good, 10)).hasMessageContaining("limits.batch-size");
    }

    private static ExportedSession exported(SessionRow row) {
        return ExportedSession.newBuilder()
                .setClientId(row.getClientId())
                .setState(ExportedRows.of(row, NAMES::get).toByteString())
                .build();
    }

    private static SessionRow.Builder row(StoredSubscription.Builder subscription) {
        return SessionRow.newBuilder()
                .setClientId("a")
                .setExpirySeconds(60)
                .setSubscriptions(StoredSubscriptions.newBuilder()
                        .addSubscriptions(subscription)
                        .build()
                        .toByteString());
    }

    private static TopicOffsets offsets(long topicId, long... offsets) {
        return TopicOffsets.newBuilder()
                .setTopicId(topicId)
                .addAllOffsets(Longs.asList(offsets))
                .build();
    }

    private static StoredFlight.Builder unacked(int packetId, long topicId, long offset) {
        return StoredFlight.newBuilder()
                .setPacketId(packetId)
                .setQos(2)
                .setTopicId(topicId)
                .setOffset(offset);
    }
}
