package io.holdfast.protocols.pubsub.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.grpc.Status;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.v1.QueuePartition;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotFieldsTest {
    @Test
    void shouldShortenTheLifetimeByTheAgeOfTheBacklog() {
        assertThat(SnapshotFields.expireTime(List.of(aged(1), aged(72)), 0).getSeconds())
                .isEqualTo(4 * 24 * 3600);
        assertThat(SnapshotFields.expireTime(List.of(aged(167)), 0).getSeconds())
                .isEqualTo(3600);
        assertThatThrownBy(() -> SnapshotFields.expireTime(List.of(aged(168)), 0))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(PubSubErrors.code(refusal)).isEqualTo(Status.Code.FAILED_PRECONDITION));
    }

    @Test
    void shouldShowOnlyNamesThatLeadBackToTheSnapshot() {
        assertThat(SnapshotFields.name("1").orElseThrow()).hasToString("projects/holdfast/snapshots/1");
        assertThat(SnapshotFields.name("a~b@x.com~p").orElseThrow()).hasToString("projects/x.com:p/snapshots/a~b");
        assertThat(List.of("abc@holdfast", "abc@", "abc@p@q", "1@p"))
                .allMatch(name -> SnapshotFields.name(name).isEmpty());
    }

    private static QueuePartition aged(int hours) {
        return QueuePartition.newBuilder()
                .setOldestAge(Durations.fromHours(hours))
                .build();
    }
}
