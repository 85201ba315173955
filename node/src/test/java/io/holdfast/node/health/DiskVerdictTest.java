package io.holdfast.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.DiskReport;
import io.holdfast.node.health.DiskVerdict.Delay;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class DiskVerdictTest {
    private static final Path DISK = Path.of("/data");

    private final DiskVerdict verdict = new DiskVerdict();
    private long nowMs;

    @Test
    void shouldFindADiskThatHangs() {
        DiskReport report = after(6_000, hangs(), true);

        assertThat(report.getIsSick()).isTrue();
        assertThat(report.getIsHung()).isTrue();
        assertThat(report.getTrouble()).isEqualTo("the disk of /data hangs: a flush has not returned for 6 s");
    }

    @Test
    void shouldFindADiskThatCrawls() {
        DiskReport report = after(5_000, takes(1_000), true);

        assertThat(report.getIsSick()).isTrue();
        assertThat(report.getIsHung()).isFalse();
        assertThat(report.getTrouble()).contains("is slow", "1000 ms");
    }

    @Test
    void shouldIgnoreHiccups() {
        for (int i = 0; i < 10; i++) {
            assertThat(after(3_000, hangs(), true).getTrouble()).isEmpty();
            after(500, takes(1), true);
        }
    }

    @Test
    void shouldOnlyReportTheDiskUnlessFasterReplicasCouldTakeOver() {
        List<DiskReport> reports = List.of(after(60_000, takes(2_000), false), after(60_000, hangs(), false));

        assertThat(reports)
                .noneMatch(DiskReport::getIsSick)
                .noneMatch(report -> report.getTrouble().isEmpty());
    }

    @Test
    void shouldReturnOnlyAfterTheDiskHasWorkedForAWhile() {
        after(6_000, hangs(), true);

        DiskReport soon = after(9_000, takes(1), true);
        after(250, takes(1_000), true);
        DiskReport afterRelapse = after(9_000, takes(1), true);
        DiskReport later = after(1_000, takes(1), true);

        assertThat(soon.getIsSick()).isTrue();
        assertThat(soon.getIsHung()).isFalse();
        assertThat(afterRelapse.getIsSick()).isTrue();
        assertThat(later).isEqualTo(DiskReport.newBuilder().setDelayMs(1).build());
    }

    private static LongFunction<Delay> hangs() {
        return sinceMs -> new Delay(DISK, 1, sinceMs);
    }

    private static LongFunction<Delay> takes(long millis) {
        return sinceMs -> new Delay(DISK, millis, 0);
    }

    private DiskReport after(long millis, LongFunction<Delay> own, boolean isOutpaced) {
        DiskReport report = DiskReport.getDefaultInstance();
        for (long sinceMs = 250; sinceMs <= millis; sinceMs += 250) {
            nowMs += 250;
            report = verdict.next(nowMs, own.apply(sinceMs), isOutpaced);
        }
        return report;
    }
}
