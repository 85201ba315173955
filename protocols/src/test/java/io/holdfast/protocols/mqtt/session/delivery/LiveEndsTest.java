package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.subject.live.RecordLocation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LiveEndsTest {
    @Test
    void shouldBeginAfterTheMessagesThatArriveDuringALookup() {
        Map<Long, List<Long>> lookedUp = Map.of(7L, List.of(10L, 20L));
        LiveEnds ends = new LiveEnds();
        ends.beginLookup();
        ends.beginLookup();

        ends.arrived(new RecordLocation(7, 0, 12));
        ends.arrived(new RecordLocation(7, 0, 11));
        ends.arrived(new RecordLocation(7, 1, 15));
        ends.endLookup();

        assertThat(ends.after(lookedUp)).isEqualTo(Map.of(7L, List.of(13L, 20L)));
    }
}
