package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.protocols.mqtt.session.client.Qos;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the stored messages that an MQTT subscription must still get after it was replaced by one at QoS 0. It reads the logs until a
 * connection begins without such messages, so that no live message overtakes them.
 *
 * @param former holds for the records before {@code ends}
 */
public record LoweredQos(Qos former, Map<Long, List<Long>> ends) {
    /** Null if a session at these positions is owed nothing. */
    public static @Nullable LoweredQos of(StoredSubscription stored, Map<Long, List<Long>> positions) {
        boolean isOwed = stored.getLoweredAtList().stream()
                .anyMatch(end -> positions.containsKey(end.getTopicId())
                        && SessionOffsets.isBehind(positions.get(end.getTopicId()), end.getOffsetsList()));
        return isOwed
                ? new LoweredQos(Qos.of(stored.getFormerQos()), SessionOffsets.of(stored.getLoweredAtList()))
                : null;
    }

    void addTo(StoredSubscription.Builder stored) {
        stored.setFormerQos(former.level()).addAllLoweredAt(SessionOffsets.toStored(ends));
    }
}
