package io.holdfast.node.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.metadata.NodeDisk;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffloaderTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"0, 1000", "64, 1000", "128, 250", "1024, 3"})
    void shouldPauseLessWhenMoreWaits(long waitingMib, long pauseMs) {
        assertThat(Offloader.pauseNanos(64 << 20, waitingMib * MIB) / 1_000_000).isEqualTo(pauseMs);
    }

    @ParameterizedTest
    @CsvSource({"4160, 1024", "256, 48", "64, 1", "0, 1"})
    void shouldLeaveTheRoomForRecordsButNeverStop(long freeMib, long fileMib) {
        NodeDisk disk = new NodeDisk(10_000 * MIB, freeMib * MIB, 256 * MIB, Map.of(), Set.of());

        assertThat(Offloader.fileBytesMax(disk)).isEqualTo(fileMib * MIB);
    }
}
