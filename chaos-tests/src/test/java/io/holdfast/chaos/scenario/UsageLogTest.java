package io.holdfast.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.environment.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageLogTest {
    @TempDir
    Path folder;

    @Test
    void shouldReportSteadyGrowthButNeitherWarmUpNorPeaks() throws IOException {
        UsageLog log = new UsageLog(folder.resolve("usage.csv"));
        for (int minute = 0; minute < 60; minute++) {
            log.add(
                    Duration.ofMinutes(minute),
                    new ProcessUsage(Math.min(minute, 15), 50 + minute, minute == 55 ? 900 : 100),
                    7);
            if (minute < 30) {
                assertThat(log.growing()).isEmpty();
            }
        }
        assertThat(log.growing()).containsExactly("threads grew from 72 to 102");
        assertThat(Files.readAllLines(folder.resolve("usage.csv")))
                .hasSize(61)
                .startsWith("seconds,heap_bytes,threads,open_files,disk_bytes", "0,0,50,100,7");
    }
}
