package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link Units}, {@link Times} and {@link Numbers}. */
class ValueReadersTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200MS | PT0.2S
            7D | PT168H
            7\u00a0Days | PT168H
            1w | PT168H
            1h30m | PT90M
            1 hour, 30 min | PT90M
            1.5h | PT90M
            1m30.5s | PT90.5S
            1.500s | PT1.5S
            PT6M | PT6M
            010s | PT10S
            0 | PT0S
            """)
    void shouldReadDurations(String text, Duration meant) {
        assertThat(Units.duration(text)).isEqualTo(meant);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            6M | ambiguous
            1.000 days | ambiguous
            6 months | no fixed length
            1y | no fixed length
            P6M | not a duration
            PT-1S | not a duration
            7 | not a duration
            '' | not a duration
            1h30 | not a duration
            1,5h | not a duration
            -1s | not a duration
            1m1h | largest first
            0.5ms | milliseconds
            99999999999999999999w | 36500d
            """)
    void shouldNotGuessDurations(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Units.duration(text))
                .withMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            512 | 512
            1_048_576 | 1048576
            0x400 | 1024
            512 B | 512
            512 bytes | 512
            10MB | 10000000
            10 mb | 10000000
            2kB | 2000
            64kib | 65536
            1Gi | 1073741824
            1.5GiB | 1610612736
            1TiB | 1099511627776
            """)
    void shouldReadSizes(String text, long meant) {
        assertThat(Units.bytes(text)).isEqualTo(meant);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10M | 10MiB
            10Mb | ambiguous
            1.024MB | ambiguous
            1,024MB | not a size
            1.000 | not a size
            -1 | from 0
            0.0001KB | less than a byte
            9000PiB | too large
            """)
    void shouldNotGuessSizes(String text, String cause) {
        assertThatIllegalArgumentException().isThrownBy(() -> Units.bytes(text)).withMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-26 | 2026-12-25T23:00:00Z | false
            2026/7/1 9:05 | 2026-07-01T07:05:00Z | false
            2026-12-26 10:00 | 2026-12-26T09:00:00Z | false
            2026-12-26 utc | 2026-12-26T00:00:00Z | true
            2026-12-26t10:00:00.25z | 2026-12-26T10:00:00.250Z | true
            2026-12-26 10:00:00 -0500 | 2026-12-26T15:00:00Z | true
            2026-12-26T10:00+05:30 | 2026-12-26T04:30:00Z | true
            2026-12-26 10:00 asia/tokyo | 2026-12-26T01:00:00Z | true
            2026-12-26T24:00:00Z | 2026-12-27T00:00:00Z | true
            2016-12-31T23:59:60Z | 2016-12-31T23:59:59Z | true
            """)
    void shouldReadTimes(String text, Instant meant, boolean hasZone) {
        assertThat(Times.parse(text, BERLIN)).isEqualTo(meant);
        assertThat(Times.hasZone(text)).isEqualTo(hasZone);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            01/02/2026 | not a time such as
            2026-12-26-05 | not a time such as
            1790000000 | not a time such as
            2026-02-30 | FEBRUARY 30
            2026-12-26 25:00 | 25
            2026-12-26 10:00 CST | not a time zone
            2026-12-26 10:00 PM | not a time zone
            2026-03-29 02:30 | does not exist in Europe/Berlin
            2026-10-25 02:30 | exists twice in Europe/Berlin
            """)
    void shouldNotGuessTimes(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Times.parse(text, BERLIN))
                .withMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1,000 | only digits
            1.000 | only digits
            1.5 | whole number
            -1 | from 0 to 5000
            18446744073709551617 | from 0 to 5000
            """)
    void shouldNotGuessNumbers(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Numbers.whole(text, 0, 5000))
                .withMessageContaining(cause);
    }
}
